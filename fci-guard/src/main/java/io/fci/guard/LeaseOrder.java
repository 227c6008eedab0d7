package io.fci.guard;

import io.fci.guard.executor.TeardownWorker;
import io.fci.guard.lease.MachineEvent;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GuardRoster;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.ToGuard;
import java.util.function.Consumer;

/// What other threads tell the lease thread, in order, through its one inbox.
sealed interface LeaseOrder {
    /// A daemon said hello: from now on this line commands, and no older one.
    record Connected(DaemonLine line) implements LeaseOrder {}

    /// The line ended.
    record Disconnected(DaemonLine line, String why) implements LeaseOrder {}

    /// It has heard what runs here.
    record TookOver(DaemonLine line) implements LeaseOrder {}

    /// It ends, and none can follow it soon.
    record GiveUp(DaemonLine line, LeaseLossReason reason, String why) implements LeaseOrder {}

    record Unavailable(DaemonLine line, LeaseLossReason reason, String why) implements LeaseOrder {}

    record Available(DaemonLine line) implements LeaseOrder {}

    record Unpark(DaemonLine line, ToGuard.Unpark confirmation) implements LeaseOrder {}

    record HandOver(DaemonLine line, String node, Claim group) implements LeaseOrder {}

    record FromMachine(MachineEvent event) implements LeaseOrder {}

    record Adopt(DaemonLine line, HandsRequest.Adopt request, Consumer<HandsAnswer> reply) implements LeaseOrder {}

    record View(DaemonLine line, GuardRoster view) implements LeaseOrder {}

    record Ask(DaemonLine line, String node, long incarnation) implements LeaseOrder {}

    /// The hands verified that nothing is left.
    record TornDown(TeardownWorker.Report report) implements LeaseOrder {}

    /// The guard is to stop: give up the lease, say so, and run `stopped`.
    record Stop(Runnable stopped) implements LeaseOrder {}
}
