package io.fci.guard.executor;

import io.fci.guard.executor.ownership.CleanupRecords;
import io.fci.guard.executor.ownership.Deeds;
import io.fci.guard.executor.ownership.Ledger;
import io.fci.guard.host.Check;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.RefusedException;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.Kept;
import io.fci.guard.protocol.ToGuard;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
    private static final Comparator<Claim> BY_NAME = Comparator.comparing(Claim::group).thenComparing(Claim::epoch);

    private final Ledger ledger;
    private final Deeds deeds;
    private final CleanupRecords records;
    private final Log log;

    public DaemonChange(Ledger ledger, Deeds deeds, CleanupRecords records, Log log) {
        this.ledger = ledger;
        this.deeds = deeds;
        this.records = records;
        this.log = log;
    }

    public void keep(ToGuard.Keep word) {
        ledger.find(of(word.claim())).filter(open -> open.incarnation() == word.claim().incarnation())
                .ifPresent(open -> word.memo().ifPresentOrElse(memo -> open.memos().put(word.resource(), memo),
                        () -> open.memos().remove(word.resource())));
    }

    /// Called before the request waits for its turn: a daemon that ends now has begun to stop the resource.
    public void begins(HandsRequest.Claimed request) {
        var stopped = switch (request) {
            case HandsRequest.Signal signal -> Optional.of(signal.resource());
            case HandsRequest.Kill kill -> Optional.of(kill.resource());
            case HandsRequest.Undo undo -> Optional.of(undo.resource());
            case HandsRequest.RemoveAddress remove -> Optional.of(remove.resource());
            case HandsRequest.Open _,HandsRequest.Close _,HandsRequest.Spawn _,HandsRequest.Examine _,HandsRequest.Listen _,HandsRequest.Hide _,HandsRequest.AddAddress _,HandsRequest.SetRoutes _,HandsRequest.CheckAddress _,HandsRequest.Fence _,HandsRequest.ConfirmAddress _,HandsRequest.Announce _,HandsRequest.Tickle _,HandsRequest.OpenTunnel _ ->
                Optional.<String>empty();
        };
        stopped.ifPresent(
                resource -> ledger.find(of(request.claim())).ifPresent(open -> open.memos().remove(resource)));
    }

    private static GroupEpoch of(Claim claim) {
        return new GroupEpoch(claim.group(), claim.epoch());
    }

    private Map<Claim, Ledger.Open> open(long incarnation) {
        var all = new TreeMap<Claim, Ledger.Open>(BY_NAME);
        ledger.all().forEach((of, open) -> {
            if (open.incarnation() == incarnation) {
                all.put(new Claim(incarnation, of.group(), of.epoch()), open);
            }
        });
        return all;
    }

    /// One pass over all groups. The caller is the current daemon, so queued requests of earlier ones cannot start.
    ///
    /// @param last the time is up: whatever is still there is handed to the daemon
    /// @return whether the daemon can be answered; otherwise the caller repeats it
    public boolean settle(long incarnation, boolean last, Check check) throws IOException, RefusedException {
        boolean settled = true;
        for (var each : open(incarnation).entrySet()) {
            check.now();
            settled &= settle(of(each.getKey()), each.getValue(), last);
        }
        return settled;
    }

    private boolean settle(GroupEpoch of, Ledger.Open open, boolean last) throws IOException {
        // A request in progress holds the read lock.
        var lock = open.lock().writeLock();
        boolean idle = lock.tryLock();
        if (!idle && !last) {
            return false;
        }
        try {
            var owed = records.of(of).stream().map(CleanupRecords.Entry::resource).toList();
            if (idle) {
                // Not killed: a database may be in the middle of a clean shutdown.
                owed.forEach(resource -> open.memos().putIfAbsent(resource, Kept.UNFINISHED));
            }
            var left = new ArrayList<String>();
            for (var resource : deeds.unfinished(of, open)) {
                if (!discard(of, open, resource, last) || !idle) {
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

    private boolean discard(GroupEpoch of, Ledger.Open open, String resource, boolean last) {
        try {
            return deeds.discard(of, open, resource);
        } catch (IOException | RefusedException e) {
            if (last) {
                log.warn("Cannot stop a resource, leaving it to the new daemon", "group", of.group(),
                        "epoch", of.epoch(), "resource", resource, "error", e.getMessage());
            }
            return false;
        }
    }

    /// What runs here, after [#settle].
    public HandsAnswer.TakenOver page(HandsRequest.TakeOver request) {
        var all = open(request.incarnation());
        int from = request.from();
        var kept = new ArrayList<Kept>();
        int skipped = 0;
        int characters = 0;
        for (var each : all.entrySet()) {
            for (var memo : new TreeMap<>(each.getValue().memos()).entrySet()) {
                if (skipped < from) {
                    skipped++;
                    continue;
                }
                if (characters > MOST_CHARACTERS || kept.size() == MOST) {
                    return new HandsAnswer.TakenOver(claims(all, from), kept, true);
                }
                characters += memo.getValue().length();
                kept.add(new Kept(each.getKey(), memo.getKey(), memo.getValue(),
                        Optional.ofNullable(each.getValue().last().get(memo.getKey()))));
            }
        }
        return new HandsAnswer.TakenOver(claims(all, from), kept, false);
    }

    private static List<Claim> claims(Map<Claim, Ledger.Open> all, int from) {
        return from == 0 ? List.copyOf(all.keySet()) : List.of();
    }
}
