package io.fci.consistency;

import io.fci.consistency.ApiReply.Rejected;
import io.fci.consistency.ApiReply.Written;
import io.fci.consistency.ApiRequest.Write;
import io.fci.consistency.ConsistencyRun.Recording;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// How often each fault and outcome occurred, so that a run which exercised nothing fails.
final class RunCounts {
    /// What the fault schedule waits for, and what hundreds of generated calls cannot miss.
    private static final List<String> REQUIRED = List.of("Create Written", "Replace Written", "Replace+etag Written",
            "Label Written", "Rename Written", "Delete Written", "Get Found", "ListAll Found", "GROUP_EXISTS",
            "GROUP_NOT_FOUND", "ETAG_MISMATCH", "write MaybeDone", "write NotDone", "repeat of an acknowledged write",
            "success after MaybeDone", "lost response", "cache state", "watch change",
            "watch snapshot after the first", "delayed attempt");

    private final Map<String, Long> counts = new TreeMap<>();

    void add(Recording recording) {
        recording.faults().forEach(fault -> count(fault.kind().name(), 1));
        count("lost response", recording.lostResponses());
        count("delayed attempt", recording.delayedAttempts());
        count("cache state", recording.cache().deliveries().stream().filter(WatchLog.Synced.class::isInstance).count());
        var earlier = new HashMap<String, ApiReply>();
        for (var call : recording.calls()) {
            count(outcome(call), 1);
            if (call.reply() instanceof Written && earlier.get(call.id()) instanceof Written) {
                count("repeat of an acknowledged write", 1);
            } else if (call.reply() instanceof Written && earlier.get(call.id()) instanceof ApiReply.MaybeDone) {
                count("success after MaybeDone", 1);
            }
            earlier.merge(call.id(), call.reply(), (first, next) -> first instanceof Written ? first : next);
        }
        for (var watch : recording.watches()) {
            long snapshots = watch.deliveries().stream().filter(WatchLog.Synced.class::isInstance).count();
            count("watch snapshot after the first", snapshots - 1);
            count("watch change", watch.deliveries().size() - snapshots);
        }
    }

    private static String outcome(RecordedCall call) {
        var reply = call.reply().getClass().getSimpleName();
        if (call.reply() instanceof Rejected(var reason)) {
            return reason;
        }
        if (!call.reply().isAnswer()) {
            return (call.request() instanceof Write ? "write " : "read ") + reply;
        }
        boolean conditional = call.request() instanceof Write write && write.etag().isPresent();
        return call.request().getClass().getSimpleName() + (conditional ? "+etag " : " ") + reply;
    }

    private void count(String what, long times) {
        counts.merge(what, times, Long::sum);
    }

    /// The faults and outcomes that never occurred.
    List<String> missing() {
        return Stream.concat(Arrays.stream(RunPlan.FaultKind.values()).map(Enum::name), REQUIRED.stream())
                .filter(what -> counts.getOrDefault(what, 0L) <= 0).toList();
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
