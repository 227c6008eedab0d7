package io.fci.core.reconcile;

import io.fci.core.command.Command;
import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.reconcile.Orders.GroupOrder;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.LossReason;
import io.fci.core.state.NodeName;
import io.fci.core.state.StopReason;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// What the guard has reported about single epochs, until the log has ended them. A report may arrive before the
/// daemon has taken over the lease, so it is kept apart from the [Picture].
final class GuardNotices {
    /// A killed group must not be shown as online for longer than this.
    private static final long SLOW_STOP_MILLIS = 5_000;

    private final SortedMap<EpochKey, Stopping> stopping = new TreeMap<>();
    private final SortedMap<EpochKey, StopReason> stops = new TreeMap<>();
    private final SortedMap<EpochKey, Optional<StopReason>> obstacles = new TreeMap<>();
    /// Of the latest suspension, which is the one that any stop follows from.
    private LossReason suspensionReason = LossReason.UNKNOWN;
    private long suspendedMillis;

    /// @param told the last sentence that the log was told about it
    private record Stopping(StopReason reason, long since, Optional<String> blocked, Optional<String> told) {}

    void stopping(EpochKey key, StopReason reason, Optional<String> blocked, long now) {
        stopping.merge(key, new Stopping(reason, now, blocked, Optional.empty()),
                (known, _) -> new Stopping(reason, known.since(), blocked, known.told()));
    }

    boolean isStopping(EpochKey key) {
        return stopping.containsKey(key);
    }

    /// Why the guard has not finished stopping the group, once per sentence. A graceful handover may take its time.
    Optional<String> takeStopTrouble(EpochKey key, long now) {
        var stop = Optional.ofNullable(stopping.get(key)).orElseThrow();
        boolean slow = stop.reason() != StopReason.HANDED_OVER && now - stop.since() >= SLOW_STOP_MILLIS;
        var sentence = stop.blocked().map(why -> "the guard cannot finish stopping the group: " + why)
                .or(() -> Optional.of("the guard has killed the group and has not finished stopping it")
                        .filter(_ -> slow));
        if (sentence.isEmpty() || sentence.equals(stop.told())) {
            return Optional.empty();
        }
        stopping.put(key, new Stopping(stop.reason(), stop.since(), stop.blocked(), sentence));
        return sentence;
    }

    void suspension(LossReason reason, long millis) {
        suspensionReason = reason;
        suspendedMillis = millis;
    }

    /// A refusal can overtake the guard's report, so a known reason replaces an unknown one.
    void stopped(EpochKey key, StopReason reason) {
        stopping.remove(key);
        stops.merge(key, reason, (known, next) -> known == StopReason.UNKNOWN ? next : known);
    }

    boolean isStopped(EpochKey key) {
        return stops.containsKey(key);
    }

    Optional<Command.GuardStop> stop(EpochKey key) {
        return Optional.ofNullable(stops.get(key))
                .map(reason -> reason == StopReason.UNKNOWN || reason == StopReason.HANDED_OVER
                        ? new Command.GuardStop(reason, LossReason.UNKNOWN, 0)
                        : new Command.GuardStop(reason, suspensionReason, suspendedMillis));
    }

    void obstacle(EpochKey key, Optional<StopReason> obstacle) {
        obstacles.put(key, obstacle);
    }

    /// Whether the guard and the log disagree about work that outlives the lease.
    boolean outsideWorkDiffers(EpochKey key, Group group) {
        return !obstacles.getOrDefault(key, Optional.empty()).filter(StopReason::outlivesLease)
                .equals(group.epochState().obstacle().filter(StopReason::outlivesLease));
    }

    /// Empty if the log agrees with the guard.
    Optional<Command> obstacleReport(NodeName self, GroupOrder order, Group group) {
        return Optional.ofNullable(obstacles.get(order.key()))
                .filter(obstacle -> !group.hasUntrackedWork() && !obstacle.equals(group.epochState().obstacle()))
                .map(obstacle -> new Command.ReportSuspensionObstacle(self, order.incarnation(), order.group(),
                        order.epoch(), obstacle));
    }

    /// Forgets the group's other epochs.
    void retain(GroupName group, List<EpochKey> ordered) {
        var first = new EpochKey(group, Long.MIN_VALUE);
        var last = new EpochKey(group, Long.MAX_VALUE);
        stopping.subMap(first, last).keySet().retainAll(ordered);
        stops.subMap(first, last).keySet().retainAll(ordered);
        obstacles.subMap(first, last).keySet().retainAll(ordered);
    }

    void clear() {
        stopping.clear();
        stops.clear();
        obstacles.clear();
        suspension(LossReason.UNKNOWN, 0);
    }
}
