package io.fci.core.placement;

import io.fci.core.state.NodeName;
import io.fci.core.state.Sorted;
import java.util.SortedMap;
import java.util.SortedSet;

/// The node certificates as one node knows them from its TLS handshakes. An expired certificate fails only new
/// connections, and a leadership transfer needs new ones.
///
/// @param ownExpired the other members refuse this node's certificate
/// @param validPeers the members whose latest certificate stays valid for some time, with the milliseconds since they
///     presented it
/// @param expiredPeers the members that this node recently refused for an expired certificate
public record CertificateStatus(boolean ownExpired, SortedMap<NodeName, Long> validPeers,
        SortedSet<NodeName> expiredPeers) {
    public static final CertificateStatus NO_TLS = new CertificateStatus(false, Sorted.empty(), Sorted.emptySet());
}
