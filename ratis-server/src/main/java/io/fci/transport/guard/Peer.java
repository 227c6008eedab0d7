package io.fci.transport.guard;

import java.net.InetAddress;

/// The other end of a TCP connection to an address of a resource.
///
/// @param port of the address; 0, as `remotePort`: no connection is known, and the machine learns only where the address is
public record Peer(int port, InetAddress remote, int remotePort) {}
