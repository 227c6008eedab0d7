package io.fci.guard.host;

import io.fci.guard.linux.Descriptor;
import io.fci.guard.protocol.Tunnelled;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;

/// IPv6 tunnels that a process carries.
public interface Tunnels {
    /// Whether one can be made here: tries it, and leaves nothing behind.
    boolean possible();

    /// Makes one that begins at an IPv4 address of this node: a device that is in service and has no address.
    Ends open(InetAddress local) throws IOException, RefusedException;

    /// What is left of them when nobody has them is nothing.
    interface Ends extends AutoCloseable {
        /// The device, for its address.
        Addresses.Target target();

        /// Sends what comes from the address that was put on the device, and no other, through it. Can be repeated, also
        /// after [#close], as long as the device exists.
        ///
        /// @param beyond also what goes to no other end of such a tunnel
        void route(InetAddress address, Tunnelled how, boolean beyond) throws IOException;

        /// What whoever carries the packets has to have.
        List<Descriptor> descriptors();

        @Override
        void close();
    }
}
