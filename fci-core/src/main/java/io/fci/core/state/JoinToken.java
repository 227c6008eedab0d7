package io.fci.core.state;

import java.util.OptionalLong;

/// Permission for one machine to join under one name. The state holds no secret of it.
///
/// @param fingerprint SHA-256 of the token's public key, in hexadecimal
/// @param replace the machine takes the place of the member of that name
/// @param voter the replaced member voted, so the new machine is promoted
/// @param usedRevision the revision of the join
public record JoinToken(String fingerprint, NodeName node, boolean witness, boolean replace, boolean voter,
        Moment expires, long createRevision, OptionalLong usedRevision) {
    /// Either clock expires a token: cluster time pauses without a leader, and a wall clock can be set back.
    public boolean isExpired(Moment now) {
        return now.wall() >= expires.wall() || now.clusterTime() >= expires.clusterTime();
    }

    public boolean isUsed() {
        return usedRevision.isPresent();
    }

    public JoinToken usedAt(long revision) {
        return new JoinToken(fingerprint, node, witness, replace, voter, expires, createRevision,
                OptionalLong.of(revision));
    }
}
