package io.fci.guard.executor;

import io.fci.guard.executor.ownership.CleanupRecords;
import io.fci.guard.executor.ownership.EpochTable;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.ownership.StopResult;
import io.fci.guard.executor.ownership.StopSteps;
import io.fci.guard.host.Authorizer;
import io.fci.guard.host.RefusedException;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.Kept;
import io.fci.guard.protocol.ToGuard;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// What one daemon leaves to the next while this guard goes on: what it called online stays, and everything else that
/// it had begun is killed. A resource that needs its stop command, or survives the kill, is handed to the next daemon
/// as [Kept#UNFINISHED], so that it holds up its own group only. Nothing here waits; the simulator runs it too.
public final class DaemonChange {
    /// How long [#settle] is repeated. Well below the time that a new daemon has to take over.
    public static final long SETTLE_NANOS = 2_000_000_000L;

    /// Half of a message.
    private static final int MOST_CHARACTERS = 64 * 1_024;
    private static final int MOST = 1_000;

    private final EpochTable epochs;
    private final StopSteps stops;
    private final CleanupRecords records;
    private final Log log;

    public DaemonChange(EpochTable epochs, StopSteps stops, CleanupRecords records, Log log) {
        this.epochs = epochs;
        this.stops = stops;
        this.records = records;
        this.log = log;
    }

    public void keep(ToGuard.Keep word) {
        epochs.find(OpenEpoch.id(word.claim())).filter(open -> open.incarnation() == word.claim().incarnation())
                .ifPresent(open -> word.memo().ifPresentOrElse(memo -> open.memos().put(word.resource(), memo),
                        () -> open.memos().remove(word.resource())));
    }

    /// Called before the request waits for its turn: a daemon that exits now has begun to stop the resource.
    public void stopRequested(Claim claim, String resource) {
        epochs.find(OpenEpoch.id(claim)).ifPresent(open -> open.memos().remove(resource));
    }

    private List<OpenEpoch> open(long incarnation) {
        return epochs.all().stream().filter(open -> open.incarnation() == incarnation).toList();
    }

    /// One pass over all groups. The caller is the current daemon, so queued requests of earlier ones cannot start.
    /// A group that the guard is stopping by itself is left to that stop.
    ///
    /// @param last the time is up: whatever is still there is handed to the daemon
    /// @return whether the daemon can be answered; otherwise the caller repeats it
    public boolean settle(long incarnation, boolean last, Authorizer authorizer) throws IOException, RefusedException {
        boolean settled = true;
        for (var open : open(incarnation)) {
            settled &= authorizer.call(() -> open.isStopping() || settle(open, last));
        }
        return settled;
    }

    private boolean settle(OpenEpoch open, boolean last) throws IOException {
        // A request in progress holds the read lock.
        var lock = open.lock().writeLock();
        boolean idle = lock.tryLock();
        if (!idle && !last) {
            return false;
        }
        try {
            var owed = records.of(open.id()).stream().map(CleanupRecords.Entry::resource).toList();
            if (idle) {
                // Not killed: a database may be in the middle of a clean shutdown.
                owed.forEach(resource -> open.memos().putIfAbsent(resource, Kept.UNFINISHED));
            }
            var left = new ArrayList<String>();
            for (var resource : stops.unfinished(open)) {
                if (!discard(open, resource, last) || !idle) {
                    left.add(resource);
                }
            }
            if (last) {
                left.addAll(owed);
                left.forEach(resource -> open.memos().putIfAbsent(resource, Kept.UNFINISHED));
            }
            return last || left.isEmpty();
        } finally {
            if (idle) {
                lock.unlock();
            }
        }
    }

    private boolean discard(OpenEpoch open, String resource, boolean last) {
        var result = stops.discard(open, resource);
        if (last && result instanceof StopResult.NotStopped(var reason)) {
            log.warn("Cannot stop a resource, leaving it to the new daemon", "group", open.id().group(),
                    "epoch", open.id().epoch(), "resource", resource, "error", reason);
        }
        return result.isStopped();
    }

    /// What runs here, after [#settle].
    public HandsAnswer.TakenOver page(HandsRequest.TakeOver request) {
        var all = open(request.incarnation());
        int from = request.from();
        var kept = new ArrayList<Kept>();
        int skipped = 0;
        int characters = 0;
        for (var each : all) {
            for (var memo : new TreeMap<>(each.memos()).entrySet()) {
                if (skipped < from) {
                    skipped++;
                    continue;
                }
                if (characters > MOST_CHARACTERS || kept.size() == MOST) {
                    return new HandsAnswer.TakenOver(claims(all, from), kept, true);
                }
                characters += memo.getValue().length();
                kept.add(new Kept(each.claim(), memo.getKey(), memo.getValue(),
                        Optional.ofNullable(each.last().get(memo.getKey()))));
            }
        }
        return new HandsAnswer.TakenOver(claims(all, from), kept, false);
    }

    private static List<Claim> claims(List<OpenEpoch> all, int from) {
        return from == 0 ? all.stream().map(OpenEpoch::claim).toList() : List.of();
    }
}
