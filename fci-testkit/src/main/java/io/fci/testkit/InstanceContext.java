package io.fci.testkit;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/// What one instance of your service knows about itself. Thread-safe.
public final class InstanceContext {
    private final Owner owner;
    private final Map<String, String> environment;
    private final IntFunction<InetSocketAddress> addresses;
    private final IntConsumer exit;

    InstanceContext(Owner owner, Map<String, String> environment, IntFunction<InetSocketAddress> addresses,
            IntConsumer exit) {
        this.owner = owner;
        this.environment = Map.copyOf(environment);
        this.addresses = addresses;
        this.exit = exit;
    }

    /// The node that runs this instance, such as `n1`.
    public String node() {
        return owner.node();
    }

    /// The fencing token, as in `FCI_EPOCH`.
    public long epoch() {
        return owner.epoch();
    }

    /// The variables of the resource's specification, and `FCI_GROUP`, `FCI_EPOCH`, `FCI_LEASE_FILE` and the other
    /// variables that FCI sets. `FCI_ADDRESSES` holds the loopback address instead of the virtual IPs. Pass the map to
    /// [io.fci.client.lease.Lease#fromEnvironment(Map)].
    public Map<String, String> environment() {
        return environment;
    }

    /// The loopback address to bind in place of `port` on the group's virtual IP. Each epoch gets another one, and
    /// `fci:///` channels connect to it.
    ///
    /// @param port the port that the service uses in production, and clients name in their target
    /// @throws IllegalArgumentException if `port` is not between 1 and 65535
    public InetSocketAddress address(int port) {
        return addresses.apply(port);
    }

    /// Simulates the exit of the process, for code that would call `System.exit` in production. Returns at once; the
    /// kit then closes the instance and reports the exit. Does nothing if the instance is already stopping.
    ///
    /// @param status the exit status
    /// @throws IllegalArgumentException if `status` is not between 0 and 255
    public void exit(int status) {
        if (status < 0 || status > 255) {
            throw new IllegalArgumentException("an exit status is between 0 and 255, not " + status);
        }
        exit.accept(status);
    }
}
