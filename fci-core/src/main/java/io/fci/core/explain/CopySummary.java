package io.fci.core.explain;

import io.fci.core.placement.CopyEligibility;
import io.fci.core.placement.Switchover;
import io.fci.core.replication.SetChoice;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.CopyReport;
import io.fci.core.state.FinalPosition;
import io.fci.core.state.Group;
import io.fci.core.state.State;
import io.fci.core.status.CopyFaults;
import io.fci.core.status.CopyStates;
import io.fci.core.status.GroupStates;
import io.fci.core.status.ObservedStates;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Says in a sentence how safe a group's data is, or where a group on every node runs.
public final class CopySummary {
    private CopySummary() {}

    /// Empty for a group without children, and usually for replicated data without a primary that reports.
    public static Optional<String> of(State state, Group group) {
        if (group.spec().everyNode()) {
            var copies = CopyView.of(state, group);
            return Optional.of("it is online on " + copies.stream().filter(CopyView::isComplete).count() + " of "
                    + copies.size() + " nodes");
        }
        if (group.spec().role().isEmpty()) {
            return Optional.empty();
        }
        if (group.owner().isEmpty()) {
            return missingWrites(state, group);
        }
        if (ObservedStates.exit(state, group, group.spec().role().orElseThrow().name()).isPresent()) {
            return Optional.of("nothing is committed, because the primary has exited");
        }
        if (CopyStates.policy(group).asynchronous()) {
            return Optional.of("replication is asynchronous, so a failover may lose commits");
        }
        int copies = group.replication().inSync().size();
        return waitingCommits(state, group)
                .or(() -> Optional.of("every commit is on " + (copies == 1 ? "1 copy" : copies + " copies")
                        + (copies > 1 && copies <= CopyStates.minCopies(state, group)
                                ? ", and commits would wait if one were lost"
                                : ""))
                        .filter(_ -> GroupStates.unknown(state, group).isEmpty()));
    }

    /// An operator who may force a promotion has to know whether that costs seconds or hours of writes.
    private static Optional<String> missingWrites(State state, Group group) {
        var end = Switchover.required(state, group).filter(FinalPosition::isKnown);
        // The positions of a driver program need not be bytes.
        if (end.isEmpty() || group.spec().replicated().orElseThrow().hasDriverProgram()
                || CopyEligibility.anyComplete(state, group)) {
            return Optional.empty();
        }
        return Optional.of(group.replication().copies().keySet().stream()
                .flatMap(node -> CopyStates.offer(state, group, node)
                        .flatMap(offer -> gap(offer.position(), end.get().position()))
                        .map(size -> size + " on " + node).stream())
                .collect(Collectors.joining(", "))).filter(gaps -> !gaps.isEmpty())
                .map(gaps -> "a forced promotion would lose writes: " + gaps);
    }

    /// A copy of an earlier term may have diverged, and one without a term may be of another history.
    private static Optional<String> gap(CopyPosition copy, CopyPosition end) {
        long megabytes = (end.offset() - copy.offset()) >> 20;
        if (copy.term() > 0 && megabytes > 0) {
            return Optional.of("at least " + megabytes + " MB");
        }
        return Optional.of("less than 1 MB").filter(_ -> copy.term() == end.term() && copy.offset() < end.offset());
    }

    /// Why no commit returns; empty if they do.
    public static Optional<String> waitingCommits(State state, Group group) {
        if (group.spec().role().isEmpty() || group.owner().isEmpty() || !group.replication().isPromoted()) {
            return Optional.empty();
        }
        var owner = group.owner().orElseThrow().node();
        if (hasStalledPrimary(state, group)) {
            return Optional.of("commits wait, because the primary's data volume on " + owner + " does not respond");
        }
        boolean absent = SetChoice.needsAbsentMember(state, group);
        if (!absent
                && CopyStates.report(state, group, owner).filter(report -> report.details().commitsWait()).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("commits wait, because they need " + CopyStates.minCopies(state, group) + " copies: "
                + CopyView.of(state, group).stream()
                        .filter(copy -> !copy.node().equals(owner) && !(absent && copy.isComplete()))
                        .map(copy -> copy.isComplete() ? copy.node() + " does not acknowledge them" : copy.sentence())
                        .collect(Collectors.joining("; ")));
    }

    /// An asynchronous server may answer from its memory, so its stall proves nothing about its commits.
    public static boolean hasStalledPrimary(State state, Group group) {
        return !CopyStates.policy(group).asynchronous()
                && group.owner().flatMap(owner -> CopyFaults.current(state, group, owner.node()))
                        .filter(report -> report.details().volume() == CopyReport.Volume.STALLED).isPresent();
    }

    /// The copies that are not as they should be.
    public static List<String> incomplete(State state, Group group) {
        return CopyView.of(state, group).stream().filter(copy -> !copy.isComplete()).map(CopyView::sentence).toList();
    }
}
