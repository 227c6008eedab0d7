package io.fci.testkit;

/// Starts your service in place of a group's process. See [TestCluster#register(String, InstanceFactory)].
@FunctionalInterface
public interface InstanceFactory {
    /// Starts one instance, and returns once it serves. The resource is online from then on. The kit interrupts this
    /// call if the resource has to stop first.
    ///
    /// @param context what FCI would pass to the process
    /// @return stops the instance; the kit closes it once, and starts no successor until `close` has returned
    /// @throws Exception to fail the start, after which the resource's failure policy applies
    AutoCloseable start(InstanceContext context) throws Exception;
}
