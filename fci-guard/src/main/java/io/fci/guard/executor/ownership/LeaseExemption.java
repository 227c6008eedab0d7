package io.fci.guard.executor.ownership;

import io.fci.guard.host.Authorizer;
import io.fci.guard.host.RefusedException;
import java.io.IOException;

/// The programs that run without a lease. Both kinds run outside the cgroups of groups, and start no resource.
public enum LeaseExemption implements Authorizer {
    /// A recorded stop command, after the processes of its group were killed.
    STOP_ACTION,
    /// A program that checks a prerequisite, or whether a resource is active outside FCI's control.
    PROBE;

    @Override
    public void perform(Step step) throws IOException, RefusedException {
        step.run();
    }
}
