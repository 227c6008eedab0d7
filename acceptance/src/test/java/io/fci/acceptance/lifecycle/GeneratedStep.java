package io.fci.acceptance.lifecycle;

import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Tuple;

/// An operator's command, a fault or a repair for [GeneratedOperationsIT].
record GeneratedStep(Kind kind, String node) {
    enum Kind {
        MOVE, OFFLINE_AND_ONLINE, DRAIN_AND_RESUME, PROMOTE, DEMOTE, POWER_OFF, PARTITION, KILL_DAEMON, KILL_SERVICE,
        /// The machine that has the disk mounted, or else the step's node.
        HANG_DISK_OWNER, GIVE_DISK_TO_OTHER_GROUP, REPAIR
    }

    /// Short sequences. Repairs are frequent, so that the cluster has a quorum most of the time.
    static Arbitrary<List<GeneratedStep>> episodes(List<String> nodes) {
        var node = Arbitraries.of(nodes);
        var any = Combinators.combine(Arbitraries.of(Kind.class), node).as(GeneratedStep::new).list().ofMinSize(1)
                .ofMaxSize(4);
        return Arbitraries.frequencyOf(Tuple.of(6, any), Tuple.of(2, Arbitraries.just(repairs(nodes))),
                Tuple.of(1, Arbitraries.shuffle(nodes).map(GeneratedStep::missedVoterChange)),
                Tuple.of(1, Arbitraries.shuffle(nodes).map(GeneratedStep::diskOfHangingOwner)));
    }

    private static List<GeneratedStep> diskOfHangingOwner(List<String> nodes) {
        return Stream.concat(repairs(nodes).stream(), Stream.of(Kind.HANG_DISK_OWNER, Kind.GIVE_DISK_TO_OTHER_GROUP)
                .map(kind -> new GeneratedStep(kind, nodes.getFirst()))).toList();
    }

    private static List<GeneratedStep> repairs(List<String> nodes) {
        return nodes.stream().map(node -> new GeneratedStep(Kind.REPAIR, node)).toList();
    }

    /// Single steps would rarely make the quorum depend on a voter that was away during a change.
    private static List<GeneratedStep> missedVoterChange(List<String> nodes) {
        var lost = nodes.get(0);
        var replaced = nodes.get(1);
        var absent = nodes.get(2);
        var promoted = nodes.get(3);
        return Stream.concat(repairs(nodes).stream(), Stream.of(
                new GeneratedStep(Kind.PROMOTE, lost), new GeneratedStep(Kind.PROMOTE, replaced),
                new GeneratedStep(Kind.PROMOTE, absent), new GeneratedStep(Kind.DEMOTE, promoted),
                new GeneratedStep(Kind.POWER_OFF, absent), new GeneratedStep(Kind.PROMOTE, promoted),
                new GeneratedStep(Kind.DEMOTE, replaced), new GeneratedStep(Kind.POWER_OFF, lost),
                new GeneratedStep(Kind.REPAIR, absent))).toList();
    }
}
