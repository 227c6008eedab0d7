package io.fci.guard.executor.ownership;

import io.fci.guard.host.Authorizer;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.protocol.HandsRequest;
import java.util.function.Consumer;

/// Runs stop commands. No method waits; `done` is called once, on any thread. A recorded command that succeeds loses
/// its record.
public interface StopCommands {
    /// Under the lease, while the rest of the group still runs.
    void stopGracefully(OpenEpoch open, CleanupRecords.Entry entry, int limitMillis, Authorizer authorizer,
            Consumer<StopResult> done);

    /// Runs the stop command of an ordinary process in the cgroup of its resource, so that it is frozen and killed with
    /// the group. Success does not prove that the process has exited.
    void requestExit(OpenEpoch open, HandsRequest.Examine command, Authorizer authorizer, Consumer<StopResult> done);

    /// After the group's processes were killed. Needs no lease.
    void cleanUp(CleanupRecords.Entry entry, Consumer<StopResult> done);

    /// How much longer a program of the resource has asked to run.
    long extensionMillis(GroupEpoch of, String resource);
}
