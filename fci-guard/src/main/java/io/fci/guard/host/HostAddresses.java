package io.fci.guard.host;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.OptionalInt;

/// The addresses that guards put on this machine.
public interface HostAddresses {
    /// Where an address would go.
    ///
    /// @param neighbours length of its network, where this machine has no other address in it: its neighbours are on the link all the same
    record Target(int linkIndex, String link, OptionalInt neighbours) {
        public Target(int linkIndex, String link) {
            this(linkIndex, link, OptionalInt.empty());
        }
    }

    /// Adds it as a host address with the guard's mark. Where the kernel can, it takes the address away by itself after so
    /// many seconds, so that a guard that hangs does not hold it for ever.
    void add(Target target, InetAddress address, int seconds) throws IOException, RefusedException;

    /// Lets an address that was added live for so many seconds from now.
    void keep(Target target, InetAddress address, int seconds) throws IOException;

    /// Removes it from wherever a guard put it; one that is not there is a success.
    void remove(InetAddress address) throws IOException;

    /// Removes all of them.
    void removeMarked() throws IOException;

    boolean has(InetAddress address) throws IOException;

    /// Every address with the guard's mark.
    List<InetAddress> marked() throws IOException;
}
