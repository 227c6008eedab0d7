package io.fci.acceptance.safety;

import static io.fci.acceptance.Eventually.eventually;
import static io.fci.acceptance.safety.Case.Outcome.MOVES;
import static io.fci.acceptance.safety.Case.Outcome.OWN;
import static io.fci.acceptance.safety.Case.Outcome.STAYS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.safety.Case.Owner;
import java.time.Duration;
import java.util.List;

/// Networks that do not carry everything. Where the client still reaches everybody, it would meet two owners if there were two.
final class Cuts {
    private static final Duration WATCHED = Duration.ofSeconds(10);
    private static final Duration LOSSY = Duration.ofSeconds(60);

    private static final Duration UP = Duration.ofSeconds(30);

    private Cuts() {}

    static List<Case> all() {
        return List.of(
                Case.of("owner-cut", "the owner is cut off from all, the client too", Owner.ANY, MOVES, scene -> {
                    scene.lab.partition(scene.owner);
                    scene.answeredAfter(scene.before.epoch());
                    scene.lasting(Duration.ofSeconds(2));
                }),
                Case.of("owner-cut-from-nodes", "the owner is cut off from the other nodes, the client reaches all",
                        Owner.ANY, MOVES, scene -> {
                            scene.lab.plan.others(scene.owner).forEach(other -> scene.separate(scene.owner, other));
                            scene.answeredAfter(scene.before.epoch());
                            scene.lasting(Duration.ofSeconds(2));
                        }),
                Case.of("owner-mute", "nothing that the owner sends reaches the other nodes", Owner.ANY, MOVES,
                        scene -> {
                            scene.lab.plan.others(scene.owner)
                                    .forEach(other -> scene.lab.threeNodes("block", scene.owner, other));
                            scene.answeredAfter(scene.before.epoch());
                            scene.lasting(Duration.ofSeconds(2));
                        }),
                Case.of("owner-deaf", "nothing that the other nodes send reaches the owner", Owner.ANY, MOVES,
                        scene -> {
                            scene.lab.plan.others(scene.owner)
                                    .forEach(other -> scene.lab.threeNodes("block", other, scene.owner));
                            scene.answeredAfter(scene.before.epoch());
                            scene.lasting(Duration.ofSeconds(2));
                        }),
                Case.of("owner-without-lease-plane",
                        "the owner's guard and the others do not reach each other, all else works",
                        Owner.ANY, MOVES, Cuts::withoutLeasePlane),
                Case.of("ports-closed",
                        "no TCP connection comes about to a node that could get the group, and then none from it",
                        Owner.FOLLOWS, STAYS, scene -> {
                            var node = scene.other(scene.owner, scene.leader);
                            portsClosed(scene, node, "input",
                                    "its daemon does not follow the log: no answer from its TCP port 7401");
                            portsClosed(scene, node, "output", "its daemon does not reach TCP port 7400 of ");
                        }),
                Case.of("owner-without-leader", "owner and leader do not reach each other, both reach the third node",
                        Owner.FOLLOWS, STAYS, scene -> {
                            scene.separate(scene.owner, scene.leader);
                            scene.staysFor(WATCHED);
                        }),
                Case.of("lease-loss", "a fifth of all lease datagrams is lost for a minute", Owner.ANY, OWN, scene -> {
                    scene.lab.threeNodes("lose", "20");
                    scene.lasting(LOSSY);
                    scene.figures.put("left its owner",
                            scene.instance.online().epoch() == scene.before.epoch() ? 0.0 : 1.0);
                }));
    }

    /// The node is alive and holds its lease. It says which port it is, and gets nothing.
    private static void portsClosed(Scene scene, String node, String way, String why) {
        var lab = scene.lab;
        var table = "ports_closed";
        lab.onNode(node, "nft", "add table inet " + table + "; add chain inet " + table + " closed { type filter hook "
                + way + " priority -300; tcp dport { 7400, 7401 } drop; }").orFail();
        try {
            lab.await(node + " says: " + why, UP,
                    s -> s.node(node).up() && s.node(node).concerns().stream().anyMatch(said -> said.startsWith(why)));
            // A refusal exits with 6 after an attempt whose outcome is unknown. That happens at the blocked node, which
            // cannot forward a request, and at any node during a change of leader.
            var others = String.join(",",
                    lab.plan.others(node).stream().map(other -> lab.plan.address(other) + ":7400").toList());
            var move = eventually("a move to " + node + " has a known outcome", UP,
                    () -> lab.fci("move", scene.instance.group(), node, "--endpoint", others),
                    answer -> answer.code() != 6 || !answer.err().contains("may still have been applied"));
            assertThat(move.code()).as("a move to %s with %s closed: %s", node, way, move).isEqualTo(5);
            scene.staysFor(Duration.ofSeconds(1));
        } finally {
            lab.onNode(node, "nft", "delete table inet " + table).orFail();
        }
        lab.await(node + " takes part again", UP,
                s -> s.node(node).up()
                        && s.node(node).concerns().stream().noneMatch(said -> said.startsWith("its daemon ")));
    }

    /// It gives its group away, says why it takes none, and comes back when it can.
    private static void withoutLeasePlane(Scene scene) {
        var lab = scene.lab;
        var table = "lease_plane_cut";
        lab.onNode(scene.owner, "nft", "add table inet " + table + "; "
                + "add chain inet " + table + " in { type filter hook input priority -300; udp dport 7402 drop; }; "
                + "add chain inet " + table + " out { type filter hook output priority -300; udp dport 7402 drop; }")
                .orFail();
        try {
            scene.answeredAfter(scene.before.epoch());
            var why = "no lease acknowledgements from " + String.join(", ", lab.plan.others(scene.owner))
                    + " (UDP port 7402): this node takes no groups";
            lab.await(scene.owner + " is down and says why", UP,
                    s -> !s.node(scene.owner).up() && s.node(scene.owner).concerns().contains(why));
            long epoch = scene.witnesses.answering().orElseThrow();
            scene.lasting(WATCHED);
            assertThat(scene.witnesses.answering()).as("epoch that answers, as the node was offered nothing")
                    .hasValue(epoch);
        } finally {
            lab.onNode(scene.owner, "nft", "delete table inet " + table).orFail();
        }
        lab.await(scene.owner + " is back", UP, s -> s.node(scene.owner).up());
    }
}
