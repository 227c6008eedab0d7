package io.fci.guard.lease;

import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.Datagram;
import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.LeaseLossReason;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Tracks whether a working daemon manages this node's groups, and which of them the leader has asked for without one.
///
/// No guarantee needs a daemon, so the groups keep running. But nothing restarts or moves them, so the node is
/// *unattended* once the next daemon has had its time, or a daemon has reported that it cannot work.
final class DaemonWatch {
    static final long GRACE_NANOS = 10_000_000_000L;
    private static final long REPORT_NANOS = 500_000_000;

    /// @param declared the daemon has reported the fault itself, so there is no point in waiting for the next one
    record Fault(long sinceNanos, LeaseLossReason reason, String why, boolean declared) {}

    private Optional<Fault> fault = Optional.empty();
    /// Both are bounded by the groups of this node, which gets no new ones without a daemon.
    private final Set<Claim> requested = new HashSet<>();
    private final Map<Claim, GroupStopReason> stopped = new LinkedHashMap<>();
    /// Whether the connected daemon has taken over, so that its word ends a fault.
    private boolean takenOver = true;
    private long nextReport = Long.MIN_VALUE;

    /// Of several daemons that come and go without taking over, the first one gives the reason.
    void missing(long now, String why) {
        takenOver = false;
        if (fault.isEmpty()) {
            fault = Optional.of(new Fault(now, LeaseLossReason.DAEMON_FAILED,
                    why + ", and no new daemon took over within " + GRACE_NANOS / 1_000_000_000L + " s", false));
        }
    }

    void unavailable(long now, LeaseLossReason reason, String why) {
        fault = Optional.of(new Fault(fault.map(Fault::sinceNanos).orElse(now), reason, why, true));
    }

    void available() {
        if (takenOver) {
            clear();
        }
    }

    /// A daemon has taken over, or nothing is left to manage.
    void clear() {
        fault = Optional.empty();
        takenOver = true;
        requested.clear();
        stopped.clear();
    }

    /// For how long the groups have lacked a daemon that knows them; 0: they do not.
    long awaitedMillis(long now) {
        return takenOver ? 0 : Math.max(1, (now - fault.orElseThrow().sinceNanos()) / 1_000_000);
    }

    /// @param countFrom the end of the last suspension or pause
    Optional<Fault> unattended(long now, long countFrom) {
        return fault.isEmpty() || fault.get().declared() || graceIsOver(now, countFrom) ? fault : Optional.empty();
    }

    boolean graceIsOver(long now, long countFrom) {
        return fault.isPresent() && now - Math.max(countFrom, fault.get().sinceNanos()) >= GRACE_NANOS;
    }

    /// The datagrams that are due for all voters. The leader repeats its own requests, but knows nothing of a group that
    /// a suspension has killed.
    List<Datagram> reports(long now, long incarnation) {
        if (now < nextReport || fault.isEmpty()) {
            return List.of();
        }
        nextReport = now + REPORT_NANOS;
        var reports = new ArrayList<Datagram>();
        reports.add(new Datagram.Unattended(incarnation, fault.get().reason(), fault.get().why()));
        stopped.keySet().stream().filter(group -> !requested.contains(group))
                .forEach(group -> reports.add(released(group).orElseThrow()));
        return reports;
    }

    /// Returns whether this is the first request for the group.
    boolean request(Claim group) {
        return requested.add(group);
    }

    /// Returns the answer, if the leader has asked for the group.
    Optional<Datagram> stopped(Claim group, GroupStopReason reason) {
        if (fault.isPresent()) {
            stopped.putIfAbsent(group, reason);
        }
        return requested.contains(group) ? released(group) : Optional.empty();
    }

    Optional<Datagram> released(Claim group) {
        return Optional.ofNullable(stopped.get(group)).map(reason -> new Datagram.Released(group, reason));
    }
}
