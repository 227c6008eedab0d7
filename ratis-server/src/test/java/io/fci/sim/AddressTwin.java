package io.fci.sim;

import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.reconcile.Result;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.guard.protocol.HandsReason;
import io.fci.resource.AddressCare;
import io.fci.resource.AddressCare.Next;
import io.fci.sim.AgentTwin.Asking;
import io.fci.sim.AgentTwin.Doing;
import io.fci.transport.guard.HandsRefused.Reason;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Makes the requests of the real [AddressCare].
final class AddressTwin {
    private final DaemonTwin daemon;
    private final long incarnation;
    private final EpochKey key;
    private final ResourceName name;
    private final String ip;
    private final AddressCare care;

    AddressTwin(DaemonTwin daemon, long incarnation, EpochKey key, ResourceName name, ResourceKind.Address kind,
            boolean vacated) {
        this.daemon = daemon;
        this.incarnation = incarnation;
        this.key = key;
        this.name = name;
        this.ip = kind.ip();
        this.care = new AddressCare(kind, vacated);
    }

    Doing start() {
        return new Requests(care::start, care.leavesDoubt());
    }

    BiConsumer<HandsTwin.Arrival, HandsTwin.Reply> prepareStart(HandsTwin hands) {
        boolean asks = care.start().asks();
        return (arrival, reply) -> hands.addAddress(arrival, ip, asks, reply);
    }

    Result started() {
        return new Result.Done(care.leavesDoubt(), Optional.empty());
    }

    Doing check() {
        return new Requests(care::check, false);
    }

    Doing stop() {
        return Doing.of(daemon, (hands, reply) -> hands.removeAddress(incarnation, key, name, ip, reply));
    }

    private final class Requests extends Doing {
        private final Supplier<Next> first;
        private final boolean doubt;

        /// @param doubt what is left to be settled when all is well
        Requests(Supplier<Next> first, boolean doubt) {
            this.first = first;
            this.doubt = doubt;
        }

        @Override
        void run() {
            take(first.get());
        }

        private void take(Next next) {
            switch (next) {
                case Next.Add(var asks) ->
                    request((hands, reply) -> hands.addAddress(incarnation, key, name, ip, asks, reply));
                case Next.Look() -> look();
                case Next.Confirm() ->
                    request((hands, reply) -> hands.confirmAddress(incarnation, key, name, ip, reply));
                case Next.Pause(var millis) ->
                    daemon.alive.after(this, millis * Timeline.MILLI, () -> then(care::again));
                case Next.Done() -> end(new Result.Done(doubt, care.mended()));
                case Next.Failed(var why, _) -> end(new Result.Failed(why));
            }
        }

        private void look() {
            AgentTwin.call(daemon, (hands, reply) -> hands.checkAddress(incarnation, key, name, ip, reply),
                    (refused, _) -> {
                        // That is how the modelled hands say that it is not here.
                        boolean missing = refused.equals(Optional.of(HandsReason.INVALID));
                        if (missing || refused.isEmpty()) {
                            then(() -> care.seen(!missing, now()));
                        } else {
                            refused(refused.get());
                        }
                    }, () -> end(AgentTwin.UNREACHABLE));
        }

        private void request(Asking asking) {
            AgentTwin.call(daemon, asking, (refused, _) -> refused.ifPresentOrElse(this::refused,
                    () -> then(() -> care.done(now()))), () -> end(AgentTwin.UNREACHABLE));
        }

        private void refused(HandsReason why) {
            if (goesOn()) {
                care.refused(Reason.valueOf(why.name()), why.name(), false)
                        .ifPresentOrElse(this::take, () -> end(AgentTwin.result(Optional.of(why))));
            }
        }

        /// What was given up makes no more requests.
        private void then(Supplier<Next> next) {
            if (goesOn()) {
                take(next.get());
            }
        }

        private long now() {
            return daemon.replica.clock.now();
        }
    }
}
