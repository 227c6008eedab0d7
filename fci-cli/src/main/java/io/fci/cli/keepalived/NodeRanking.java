package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.CHANGED;
import static io.fci.cli.keepalived.ImportNote.Result.LOST;

import com.google.protobuf.util.Durations;
import io.fci.v1.FailbackPolicy;
import io.fci.v1.GroupSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The nodes of one group in the order of their priorities, and the placement and failback that follow from it.
final class NodeRanking {
    private final List<VrrpUnit> units;
    private final List<Integer> priorities;
    private final List<Optional<Double>> preemptions;

    NodeRanking(List<VrrpUnit> unsorted) {
        units = unsorted.stream().sorted(Comparator.comparingInt(VrrpUnit::priority).reversed()).toList();
        priorities = units.stream().map(VrrpUnit::priority).toList();
        preemptions = units.stream().map(VrrpUnit::preemption).toList();
    }

    List<VrrpUnit> units() {
        return units;
    }

    /// @param nodes how many nodes are being imported
    void place(GroupSpec.Builder spec, int nodes) {
        var head = units.getFirst().head();
        var names = units.stream().map(unit -> unit.node().name()).toList();
        boolean ranked = !priorities.getFirst().equals(priorities.getLast());
        if (nodes == 1) {
            head.report(CHANGED,
                    "one file does not rank the nodes, so the group may run on any node and has none to fail back to;"
                            + " import every node's file, or set preferred_nodes");
        } else {
            spec.getPlacementBuilder().addAllPossibleNodes(names).addAllPreferredNodes(ranked ? names : List.of());
            if (units.size() == 1) {
                head.report(CHANGED, "no other file has this instance, so the group cannot fail over");
            } else if (ranked && Set.copyOf(priorities).size() < units.size()) {
                head.report(CHANGED, "nodes of equal priority are preferred in the order of the files");
            }
        }
        if (ranked || nodes == 1) {
            preemptions.getFirst()
                    .ifPresent(delay -> spec.getFailbackBuilder().setMode(FailbackPolicy.Mode.MODE_IMMEDIATE)
                            .setStableFor(Durations.fromMillis(Math.round(delay * 1000))));
        }
        for (int i = 0; i < units.size(); i++) {
            var unit = units.get(i);
            if (priorities.get(i) > priorities.getLast() && !preemptions.get(i).equals(preemptions.getFirst())) {
                unit.head().report(LOST, "preemption differs from node " + names.getFirst()
                        + ", whose setting applies to the whole group");
            }
            if (unit.instances().stream().map(VrrpUnit::priorityOf).distinct().count() > 1) {
                unit.head().report(CHANGED,
                        "the instances have different priorities; that of the first ranks the node");
            }
        }
    }

    /// Why a failed check of this weight may not move the address in keepalived, as it does in FCI.
    Optional<String> caveat(int weight) {
        var moves = "; FCI moves the group when the check fails";
        int highest = priorities.getFirst();
        int lowest = priorities.getLast();
        if (highest == VrrpUnit.ADDRESS_OWNER) {
            return Optional.of("keepalived skips weighted checks at priority 255" + moves);
        }
        if (preemptions.stream().anyMatch(Optional::isEmpty)) {
            return Optional.of("a node with nopreempt never takes over because of a weight" + moves);
        }
        if (units.size() == 1) {
            return Optional.of(
                    "whether weight " + weight + " changes the master depends on the other nodes' priorities" + moves);
        }
        boolean decisive = weight > 0
                ? Math.min(lowest + weight, VrrpUnit.ADDRESS_OWNER - 1) > highest
                : Math.max(highest + weight, 1) < lowest;
        return decisive
                ? Optional.empty()
                : Optional
                        .of("weight " + weight + " alone does not let priority " + lowest + " beat " + highest + moves);
    }
}
