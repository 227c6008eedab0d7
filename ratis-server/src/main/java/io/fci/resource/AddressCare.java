package io.fci.resource;

import io.fci.core.state.ResourceKind;
import io.fci.transport.guard.HandsRefused.Reason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// What an address needs of the hands, one request after the other: it says what is next, and hears what came of it. The simulator
/// asks it too.
///
/// What the last owner had until it proved that it gave it up nobody else can have had: it is added at once, and its clients
/// do not wait for the wire. Somebody may have taken it in between, so the first check asks the wire after all.
///
/// Somebody who answers may be the last owner's kernel: its guard is frozen, its processes are cut off, and the address goes
/// away by itself within seconds. So a conflict counts only when it lasts. So does an interface without a carrier: its node is about
/// to tell that it is cut off, and the group goes elsewhere without having failed here.
///
/// A network service that starts anew takes away what it does not know, and some take the interface and its own addresses away first. What it
/// removed is put back in the same moment, since packets of clients that find no address are lost for a second, and the wire is asked then.
public final class AddressCare {
    /// Longer than any address outlives the lease it was added under (a guard gives it the lease in whole seconds and one
    /// more, and the kernel may be a second late).
    private static final int TRIES = 20;

    private static final long AGAIN_MILLIS = 200;

    /// For so long an interface or its network may be away before that counts.
    private static final int RELOAD_TRIES = 40;
    private static final long RELOAD_MILLIS = 50;

    /// A network service that starts anew, or a new lease of DHCP, takes an address away once or a few times; whoever does it more often
    /// within this time means it, or is broken.
    private static final int MOST_MENDS = 10;
    private static final long MENDS_NANOS = Duration.ofMinutes(5).toNanos();

    private final ResourceKind.Address kind;
    private final boolean askLater;
    /// When it was put back, the latest last.
    private final Deque<Long> mends = new ArrayDeque<>();
    private Phase phase = Phase.START;
    private int tries;
    /// It was added without asking the wire.
    private boolean unasked;
    private Optional<String> mended = Optional.empty();

    private enum Phase {
        START, LOOK, PUT_BACK, CONFIRM
    }

    public sealed interface Next {
        /// @param asks the wire first, whether somebody else has it
        record Add(boolean asks) implements Next {}

        /// Is it here? Answered with [#seen].
        record Look() implements Next {}

        /// Does anybody else answer for it?
        record Confirm() implements Next {}

        record Pause(long millis) implements Next {}

        /// All is well.
        record Done() implements Next {}

        /// It does not serve.
        record Failed(String why, Optional<Reason> reason) implements Next {}
    }

    /// @param vacated the last owner had it until it handed over, or a probe during the lease wait found it unused
    public AddressCare(ResourceKind.Address kind, boolean vacated) {
        this.kind = kind;
        this.askLater = vacated && kind.conflictCheck();
    }

    /// Whether the start leaves a question to the first check.
    public boolean leavesDoubt() {
        return askLater;
    }

    public Next.Add start() {
        mends.clear();
        phase = Phase.START;
        tries = 1;
        unasked = askLater;
        return new Next.Add(!askLater);
    }

    public Next check() {
        phase = Phase.LOOK;
        tries = 1;
        return new Next.Look();
    }

    /// @param here whether the kernel has it
    public Next seen(boolean here, long nowNanos) {
        return here ? settle() : putBack(nowNanos);
    }

    /// What was to be done is done.
    public Next done(long nowNanos) {
        return switch (phase) {
            case START, LOOK -> new Next.Done();
            case PUT_BACK -> {
                mends.add(nowNanos);
                mended = Optional.of(gone());
                yield settle();
            }
            case CONFIRM -> {
                unasked = false;
                yield new Next.Done();
            }
        };
    }

    /// The pause is over.
    public Next again() {
        tries++;
        return switch (phase) {
            case START -> new Next.Add(!askLater);
            case LOOK -> new Next.Look();
            case PUT_BACK -> new Next.Add(false);
            case CONFIRM -> new Next.Confirm();
        };
    }

    /// The guard did not do it.
    ///
    /// @param givenUp nobody wants it any more, which is no failure
    /// @return empty: nothing follows but that
    public Optional<Next> refused(Reason reason, String why, boolean givenUp) {
        boolean told = reason == Reason.NO_INTERFACE && nodeTellsOfIt();
        return switch (phase) {
            case START -> (told || reason == Reason.ADDRESS_IN_USE) && tries < TRIES
                    ? Optional.of(new Next.Pause(AGAIN_MILLIS))
                    : Optional.empty();
            // Also on an interface that is down it is here, if the cluster knows.
            case LOOK -> told
                    ? Optional.of(settle())
                    : reload(reason).or(() -> failedFor(Reason.NO_INTERFACE, reason, why));
            case PUT_BACK -> reason.saysNothing() || givenUp
                    ? Optional.empty()
                    : reload(reason).or(() -> told
                            ? Optional.empty()
                            : failedFor(reason, reason, gone() + ", and " + why));
            case CONFIRM -> failedFor(Reason.ADDRESS_IN_USE, reason, mended.map(gone -> gone + ", and " + why)
                    .orElse(why));
        };
    }

    private Optional<Next> reload(Reason reason) {
        return reason == Reason.NO_INTERFACE && tries < RELOAD_TRIES
                ? Optional.of(new Next.Pause(RELOAD_MILLIS))
                : Optional.empty();
    }

    private static Optional<Next> failedFor(Reason failure, Reason reason, String why) {
        return reason == failure ? Optional.of(new Next.Failed(why, Optional.of(reason))) : Optional.empty();
    }

    /// Of networks that it is cut off from, a node tells. Then the group goes where it can be reached, and where there is no such place
    /// it stays until the network is back: to start anew here would only use up its budgets. Of an interface by its name nobody knows.
    boolean nodeTellsOfIt() {
        return kind.iface().isEmpty() || kind.ifaceNetwork().isPresent();
    }

    private Next settle() {
        if (!unasked) {
            return new Next.Done();
        }
        phase = Phase.CONFIRM;
        return new Next.Confirm();
    }

    /// What somebody removed is put back, so that what stands on it need not be restarted; whoever does it again and again is
    /// not fought for ever.
    private Next putBack(long nowNanos) {
        mends.removeIf(then -> nowNanos - then > MENDS_NANOS);
        if (mends.size() == MOST_MENDS) {
            return new Next.Failed(gone() + ", for the " + (MOST_MENDS + 1) + "th time within "
                    + Duration.ofNanos(MENDS_NANOS).toMinutes() + " minutes", Optional.empty());
        }
        phase = Phase.PUT_BACK;
        tries = 1;
        unasked = kind.conflictCheck();
        return new Next.Add(false);
    }

    private String gone() {
        return "address " + kind.ip() + " was not on this node any more: something else removed it";
    }

    /// What was put back since the last question, in words.
    public Optional<String> mended() {
        var told = mended;
        mended = Optional.empty();
        return told;
    }
}
