package io.fci.guard.lease;

import io.fci.guard.protocol.Datagram;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.ToDaemon;
import java.util.Optional;
import java.util.function.Consumer;

/// What the lease thread does when [LeaseKeeper] says so: in the order in which it was said, and without waiting for any of it.
public sealed interface Effect
        permits MachineEffect, Effect.Send, Effect.EndAt, Effect.Permit, Effect.OpenUntil, Effect.PetUntil,
        Effect.TearDown, Effect.Reply, Effect.Tell, Effect.Welcome, Effect.SignOfLife, Effect.Supersede, Effect.HangUp,
        Effect.Log, Effect.Plain {
    /// To the guard of another node.
    record Send(String to, Datagram message) implements Effect {}

    /// The launcher freezes or kills the groups then, unless it gets another deadline first. Until then it thaws them.
    record EndAt(long nanos) implements Effect {}

    /// The hands may act for the incarnation until then.
    record Permit(long incarnation, long untilNanos) implements Effect {}

    /// The kernel lets the addresses of groups answer until then.
    record OpenUntil(long nanos) implements Effect {}

    /// The watchdog may be petted until then.
    record PetUntil(long nanos) implements Effect {}

    /// The hands end everything of the incarnation, verify it, and say so to [LeaseKeeper#tornDown].
    ///
    /// @param lostNanos when the lease ended
    record TearDown(long incarnation, LeaseLossReason reason, String why, long lostNanos) implements Effect {}

    /// The answer to an order of a daemon.
    record Reply(Consumer<HandsAnswer> to, HandsAnswer answer) implements Effect {}

    record Tell(Daemon daemon, ToDaemon message) implements Effect {}

    /// @param untold the last teardown, if no daemon was told of it
    /// @param holds the incarnation whose lease is held; 0: none
    record Welcome(Daemon daemon, Optional<ToDaemon.TornDown> untold, long holds) implements Effect {}

    record SignOfLife(Daemon daemon) implements Effect {}

    /// Another daemon commands from now on.
    record Supersede(Daemon daemon) implements Effect {}

    record HangUp(Daemon daemon, String why) implements Effect {}

    /// A warning in the guard's log.
    record Log(String message, long incarnation, String reason) implements Effect {}

    enum Plain implements Effect {
        /// The hands may not act any more.
        WITHDRAW,
        /// The watchdog is not to be petted.
        STARVE,
        /// Every process of every group.
        KILL_ALL,
        /// No address of a group answers any more.
        CLOSE_GATE,
        /// The launcher escalates a little later, so that the guard can first kill just the groups that fail to freeze.
        VERIFYING_FREEZE,
        /// The launcher need not kill the unfenced groups until it gets another deadline.
        FREEZE_VERIFIED,
        /// The launcher has nothing to end.
        NOTHING_HELD,
        /// The daemon hangs: it is ended and replaced.
        REPLACE_DAEMON,
        /// Nobody watches this guard: it ends.
        UNWATCHED,
        /// Everything is over and was said; whoever asked for the end is told.
        STOPPED
    }
}
