/// Carries the packets of IPv6 tunnels, in processes of their own.
///
/// ## Tunnels always run in user space
///
/// This applies even where the kernel supports the tunnel type. A code path that few nodes use would go untested. A
/// kernel device also remains after the guard dies, whereas a TUN device disappears with its process.
///
/// The guard opens the device and the socket, and an unprivileged process in the group's cgroup forwards the packets.
/// That process is not a relay (RFC 3964): it accepts outgoing packets only from its own address, and incoming packets
/// only from the tunnel endpoint or router that serves their source address. FCI allows 6to4 with private addresses,
/// because that works within a site.
///
/// - Cost: copying packets through user space limits throughput.
package io.fci.guard.tunnel;
