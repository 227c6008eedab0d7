package io.fci.core.state;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;

/// The probe results of a group, and the starts that wait for them.
///
/// @param requests nodes that owe a result, each with the revision of the request
/// @param findings by node; nodes without findings are omitted
/// @param startHeld the owner has started nothing in this epoch, and waits for the results
/// @param heldResources resources that were added to or changed in the running group, and wait for the results
/// @param uncleanNodes former owners that were lost before they ran the stop actions, until their probes pass
public record ProbeState(SortedMap<NodeName, Long> requests, SortedMap<NodeName, List<ProbeFinding>> findings,
        boolean startHeld, SortedSet<ResourceName> heldResources, SortedSet<NodeName> uncleanNodes) {
    public static final ProbeState NONE = new ProbeState(Sorted.empty(), Sorted.empty(), false, Sorted.emptySet(),
            Sorted.emptySet());

    public ProbeState {
        requests = Sorted.copyOf(requests);
        findings = Sorted.copyOf(findings);
        heldResources = Sorted.copyOf(heldResources);
        uncleanNodes = Sorted.copyOf(uncleanNodes);
    }

    public List<ProbeFinding> findingsOf(NodeName node) {
        return findings.getOrDefault(node, List.of());
    }

    public boolean holds(ResourceName resource) {
        return startHeld || heldResources.contains(resource);
    }

    public boolean holdsAny() {
        return startHeld || !heldResources.isEmpty();
    }

    public ProbeState withRequests(List<NodeName> nodes, long revision) {
        var next = requests;
        for (var node : nodes) {
            next = Sorted.with(next, node, revision);
        }
        return new ProbeState(next, findings, startHeld, heldResources, uncleanNodes);
    }

    public ProbeState withResult(NodeName node, List<ProbeFinding> result) {
        return new ProbeState(Sorted.without(requests, node), Sorted.withList(findings, node, result), startHeld,
                heldResources, result.stream().anyMatch(ProbeFinding::blocksStart)
                        ? uncleanNodes
                        : Sorted.without(uncleanNodes, node));
    }

    public ProbeState withUncleanNode(NodeName node) {
        return new ProbeState(requests, findings, startHeld, heldResources, Sorted.with(uncleanNodes, node));
    }

    public ProbeState retainFindings(Predicate<ProbeFinding> keep) {
        var next = findings;
        for (var node : findings.keySet()) {
            next = Sorted.withList(next, node, findingsOf(node).stream().filter(keep).toList());
        }
        return new ProbeState(requests, next, startHeld, heldResources, uncleanNodes);
    }

    public ProbeState withStartHeld(boolean held) {
        return new ProbeState(requests, findings, held, Sorted.emptySet(), uncleanNodes);
    }

    public ProbeState withHeldResources(SortedSet<ResourceName> held) {
        return new ProbeState(requests, findings, startHeld, held, uncleanNodes);
    }
}
