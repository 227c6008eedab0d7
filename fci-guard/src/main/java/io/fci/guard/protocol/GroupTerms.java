package io.fci.guard.protocol;

import java.util.List;

/// How the guard treats a group when it cannot ask the daemon.
///
/// @param suspendLimitMillis how long the group may stay suspended; 0: it is killed when the lease expires
/// @param fenced a successor waits for fencing or an operator, or there is none, so requesting the freeze is enough
/// @param stopOrder the steps of a graceful stop, dependants first
/// @param serviceRecorded the Raft log knows that the group has requested a service from systemd or Docker
/// @param mustExit an exiting process may still write to storage that a successor uses
/// @param unlimited it stays frozen beyond its limit, which must not be 0 (B1)
public record GroupTerms(long suspendLimitMillis, boolean fenced, List<StopStep> stopOrder, boolean serviceRecorded,
        boolean mustExit, boolean unlimited) {
    /// A century, which can still be added to any time in nanoseconds.
    private static final long NO_LIMIT_MILLIS = 100 * 365 * 86_400_000L;
    public static final GroupTerms KILL_AT_EXPIRY = new GroupTerms(0, false, List.of(), false, true, false);

    /// @param signal for the resource's main process; 0: none
    /// @param timeoutMillis until the resource is killed
    public record StopStep(String resource, int signal, int timeoutMillis) {
        public StopStep {
            NameShape.check("resource", resource);
            if (signal < 0 || signal > 64 || timeoutMillis < 0) {
                throw new IllegalArgumentException("signal " + signal + " with a timeout of " + timeoutMillis + " ms");
            }
        }
    }

    public GroupTerms {
        stopOrder = List.copyOf(stopOrder);
        if (suspendLimitMillis < 0) {
            throw new IllegalArgumentException("a suspension limit of " + suspendLimitMillis + " ms");
        }
    }

    public GroupTerms(long suspendLimitMillis, boolean fenced, List<StopStep> stopOrder) {
        this(suspendLimitMillis, fenced, stopOrder, false, false, false);
    }

    /// How long after the lease's deadline the group is killed.
    public long killAfterMillis() {
        return unlimited && suspendLimitMillis > 0 ? NO_LIMIT_MILLIS : suspendLimitMillis;
    }

    /// Whether a successor waits only for the lease, and is safe once every thread is frozen or exiting.
    public boolean needsOnlyQuiet() {
        return !fenced && !mustExit;
    }

    Packer write(Packer out) {
        return out.i64(suspendLimitMillis).flag(fenced).list(stopOrder,
                (p, step) -> p.text(step.resource()).i32(step.signal()).i32(step.timeoutMillis()))
                .flag(serviceRecorded).flag(mustExit).flag(unlimited);
    }

    static GroupTerms read(Unpacker in) throws WireException {
        return new GroupTerms(in.i64(), in.flag(), in.list(each -> new StopStep(each.text(), each.i32(), each.i32())),
                in.flag(), in.flag(), in.flag());
    }
}
