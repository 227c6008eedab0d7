package io.fci.acceptance.safety;

import static io.fci.acceptance.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.Lab;
import io.fci.acceptance.safety.Case.Outcome;
import io.fci.acceptance.safety.Case.Owner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// What becomes of the machines themselves: their ends, their clocks, their processors.
final class Machines {
    private static final Duration WATCHED = Duration.ofSeconds(10);

    private Machines() {}

    static List<Case> all() {
        return List.of(
                Case.of("orderly-end", "the owner's machine is shut down and starts again, then all are at once",
                        Owner.ANY,
                        Outcome.OWN, Machines::orderlyEnd),
                Case.of("wall-clock", "the leader's wall clock steps by an hour, forwards and back", Owner.ANY,
                        Outcome.OWN,
                        Machines::wallClock),
                SteeredClocks.slewed());
    }

    /// The service is asked, its group goes elsewhere for that reason, and nobody has to resume the node.
    private static void orderlyEnd(Scene scene) {
        var lab = scene.lab;
        var group = scene.instance.group();
        lab.shutDown(scene.owner);
        scene.answeredAfter(scene.before.epoch());
        assertThat(asked(scene, scene.before.epoch())).as("asked to end").isTrue();
        assertThat(lab.fci("explain", group).orFail().out()).contains(scene.owner + " is shutting down");
        lab.start(scene.owner);
        scene.up(scene.owner);
        lab.fci("move", group, scene.owner).orFail();

        long last = scene.instance.online().epoch();
        scene.answeredAfter(last - 1);
        scene.strike();
        scene.all("shutdown");
        assertThat(scene.instance.diary().latest().orElseThrow().epoch())
                .as("nothing is started on a machine that is about to end").isEqualTo(last);
        assertThat(asked(scene, last)).as("asked to end").isTrue();
        scene.all("start");
        scene.answeredAfter(last);
    }

    private static boolean asked(Scene scene, long epoch) {
        return scene.instance.diary().lives().stream().filter(life -> life.epoch() == epoch)
                .allMatch(io.fci.acceptance.Diary.Life::asked);
    }

    /// Not among all the others: it takes as long as it is asked to.
    static Case idleLoad(Duration time) {
        return Case.of("idle-load",
                "every processor busy with others' work for " + time.toMinutes() + " min, and nothing else",
                Owner.ANY, Outcome.STAYS, scene -> {
                    var load = new ProcessBuilder("stress-ng", "--cpu", "" + Runtime.getRuntime().availableProcessors(),
                            "--timeout", (time.toSeconds() + 60) + "s", "--quiet").inheritIO().start();
                    try {
                        scene.staysFor(time);
                    } finally {
                        load.descendants().forEach(ProcessHandle::destroyForcibly);
                        load.destroyForcibly().waitFor();
                    }
                });
    }

    /// Time namespaces do not cover the wall clock, so the daemons are started with a library that answers for it and leaves the
    /// other clocks alone; a file per node says how far it is off.
    private static void wallClock(Scene scene) throws Exception {
        var lab = scene.lab;
        var clocks = Lab.directory().resolve("wall-clocks");
        Files.createDirectories(clocks);
        for (var node : lab.plan.nodes()) {
            step(clocks, node, "+0");
        }
        var fcid = Lab.program("fcid");
        var real = clocks.resolve("fcid");
        if (!Files.exists(real)) {
            // Called by its name, wherever it is: a link to the program that all are.
            Files.createSymbolicLink(real, fcid.resolveSibling("fci"));
            Files.copy(lab.bring("fcid-with-wall-clock"), fcid, StandardCopyOption.REPLACE_EXISTING);
            Files.setPosixFilePermissions(fcid, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        for (var node : lab.plan.nodes()) {
            scene.restart(node);
        }
        var leader = leaderWithoutTheGroup(scene);
        for (var hour : List.of("+1h", "-1h")) {
            long epoch = scene.instance.online().epoch();
            scene.answeredAfter(epoch - 1);
            scene.strike();
            step(clocks, leader, hour);
            scene.staysFor(WATCHED, epoch);
            var seen = lab.seen();
            assertThat(seen.leader()).as("leader after the step").isEqualTo(leader);
            assertThat(seen.nodes()).as("nodes after the step").allMatch(io.fci.acceptance.Seen.Node::up);
            lab.fci("move", scene.instance.group(), scene.other(scene.instance.online().owner(), leader)).orFail();
            assertThat(stampedApart(lab)).as("the leader really has another time")
                    .isGreaterThan(Duration.ofMinutes(50));
        }
        step(clocks, leader, "+0");
    }

    /// A leader that owns the group transfers leadership, and may choose the very node to which the group is moving.
    private static String leaderWithoutTheGroup(Scene scene) {
        var group = scene.instance.group();
        return eventually("a follower owns the group", Scene.FAILOVER, () -> {
            if (scene.instance.online().owner().equals(scene.lab.seen().leader())) {
                scene.lab.fci("move", group).orFail();
            }
            return scene.lab.seen();
        }, seen -> seen.online(group) && !seen.leader().isEmpty()
                && !seen.group(group).orElseThrow().owner().equals(seen.leader())).leader();
    }

    /// How far the time of the latest operation is from the time here.
    private static Duration stampedApart(Lab lab) {
        var operations = lab.fci("get", "operations", "-o", "json").orFail().json().getAsJsonArray("operations");
        return operations.asList().stream()
                .map(operation -> operation.getAsJsonObject().get("createTime").getAsString())
                .map(time -> Duration.between(Instant.parse(time), Instant.now()).abs())
                .max(Duration::compareTo).orElseThrow();
    }

    private static void step(Path clocks, String node, String offset) throws IOException {
        var next = clocks.resolve("next");
        Files.writeString(next, offset + "\n");
        Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rw-r--r--"));
        Files.move(next, clocks.resolve("clock-of-" + node), StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.ATOMIC_MOVE);
    }
}
