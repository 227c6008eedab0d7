package io.fci.transport.guard;

import io.fci.guard.protocol.Claim;

/// In whose name the hands act: this node's incarnation, and the epoch under which it owns the group.
public record GroupClaim(long incarnation, String group, long epoch) {
    public static GroupClaim of(Claim claim) {
        return new GroupClaim(claim.incarnation(), claim.group(), claim.epoch());
    }

    public Claim wire() {
        return new Claim(incarnation, group, epoch);
    }
}
