package io.fci.core.replication;

import io.fci.core.command.Command;
import io.fci.core.state.CopyReport;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides, on the owner, when copies join the set, are confirmed and are dropped. One instance serves one epoch. Its
/// memory only times things, so a new daemon can begin with a new one. Times are milliseconds of a clock that stands
/// still while the node is suspended.
public final class SetPlanner {
    private static final long MAX_JOIN_LAG_BYTES = 1 << 20;
    private static final long MIN_HOLD_DOWN_MILLIS = 1_000;
    private static final long MAX_HOLD_DOWN_MILLIS = 60_000;

    /// By data ID, the oldest position of the primary that the member has not flushed.
    private final SortedMap<String, Mark> pending = new TreeMap<>();
    private final SortedMap<NodeName, HoldDown> holdDowns = new TreeMap<>();
    private final SortedSet<NodeName> slow = new TreeSet<>();
    private Optional<CopyStatus> status = Optional.empty();
    /// Every commit beyond this position has waited for the set of this version.
    private long markedVersion;
    private long markedOffset;
    private Optional<Mark> stalled = Optional.empty();
    private long stalledMillis;

    private record Mark(long offset, long since) {}

    /// @param offset that the copy has to reach first: one that hangs is not far behind on a quiet database
    private record HoldDown(long until, long millis, String dataId, long offset) {}

    /// Takes a status that has just arrived. Time alone judges no copy, because an old status says nothing about it.
    ///
    /// @param group owned by this node
    public void observe(Group group, CopyStatus next, long now) {
        status = Optional.of(next).filter(each -> each.primary()
                .filter(primary -> primary.epoch() == group.owner().orElseThrow().epoch()).isPresent());
        slow.clear();
        if (status.isEmpty()) {
            return;
        }
        var primary = next.primary().orElseThrow();
        long offset = next.position().offset();
        if (primary.version() != markedVersion) {
            markedVersion = primary.version();
            markedOffset = offset;
        }
        var standbys = Sorted.without(group.replication().members(), group.owner().orElseThrow().node());
        pending.entrySet().removeIf(
                each -> !standbys.containsValue(each.getKey()) || flushed(each.getKey()) >= each.getValue().offset());
        standbys.forEach((node, id) -> {
            if (flushed(id) < offset
                    && now - pending.computeIfAbsent(id, _ -> new Mark(offset, now)).since() >= CopyStates.policy(group)
                            .standbyTimeoutMillis()
                    && next.details().commitsWait()) {
                slow.add(node);
                holdDown(node, id, offset, now);
            }
        });
        long least = standbys.values().stream().mapToLong(this::flushed).min().orElse(offset);
        stalled = Optional.of(stalled.filter(mark -> least <= mark.offset()).orElse(new Mark(least, now)))
                .filter(_ -> next.details().commitsWait() && least < offset);
        stalledMillis = stalled.map(mark -> now - mark.since()).orElse(0L);
    }

    /// Connections need time to recover from a pause, so each copy gets its whole timeout again.
    public void paused() {
        pending.clear();
        slow.clear();
        stalled = Optional.empty();
        stalledMillis = 0;
    }

    /// For how long commits have waited without any progress.
    public long stalledMillis() {
        return stalledMillis;
    }

    /// Each relapse doubles the time until the copy may join again, because it stalls every client.
    private void holdDown(NodeName node, String dataId, long offset, long now) {
        var last = holdDowns.get(node);
        long millis = last == null || now - last.until() > MAX_HOLD_DOWN_MILLIS
                ? MIN_HOLD_DOWN_MILLIS
                : Math.min(MAX_HOLD_DOWN_MILLIS, last.millis() * (now < last.until() ? 1 : 2));
        holdDowns.put(node, new HoldDown(now + millis, millis, dataId, offset));
    }

    /// Up to where the copy has released commits.
    private long flushed(String dataId) {
        return status.flatMap(CopyStatus::primary)
                .flatMap(primary -> Optional.ofNullable(primary.followers().get(dataId))
                        .map(follower -> primary.waitsForReplay() ? follower.applied() : follower.flushed()))
                .orElse(-1L);
    }

    /// The next proposal; the same one again until the state has it.
    public Optional<Command.OfCopies> next(State state, Group group, long now) {
        var primary = status.flatMap(CopyStatus::primary);
        if (primary.isEmpty()) {
            return Optional.empty();
        }
        var replication = group.replication();
        boolean inForce = primary.get().version() == replication.version();
        boolean tampered = primary.get().tampered();
        if (tampered && !inForce) {
            return Optional.empty();
        }
        boolean blocked = SetChoice.needsAbsentMember(state, group)
                || stalledMillis >= CopyStates.policy(group).standbyTimeoutMillis();
        var members = SetChoice.of(state, group, slow::contains, node -> mayJoin(state, group, node, blocked, now));
        if (tampered || !replication.isPromoted() || !members.equals(replication.members())) {
            return Optional
                    .of(new Command.SetCopies(group.name(), group.owner().orElseThrow().node(), replication.version(),
                            primary.get().fork(), members, tampered));
        }
        return members.keySet().stream()
                .filter(node -> inForce && !replication.copy(node).isInSync()
                        && flushed(members.get(node)) >= markedOffset)
                .findFirst().map(node -> new Command.ConfirmCopy(group.name(), node, replication.version()));
    }

    private boolean mayJoin(State state, Group group, NodeName node, boolean blocked, long now) {
        var dataId = CopyStates.report(state, group, node).map(CopyReport::dataId);
        long flushed = dataId.map(this::flushed).orElse(-1L);
        var holdDown = holdDowns.get(node);
        // Even waiting commits gain nothing from a copy that is still where it was dropped.
        if (flushed < 0 || (holdDown != null && holdDown.dataId().equals(dataId.orElseThrow())
                && flushed < holdDown.offset())) {
            return false;
        }
        return blocked || (status.orElseThrow().position().offset() - flushed < MAX_JOIN_LAG_BYTES
                && (holdDown == null || now >= holdDown.until()));
    }
}
