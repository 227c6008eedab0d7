package io.fci.sim;

import io.fci.guard.lease.LeaseKeeper;
import io.fci.guard.protocol.Datagram;
import io.fci.guard.protocol.Profile;
import java.util.Optional;

/// What a guard hears instead of what it was told, where a rule of the lease plane is left undone. The guard itself follows the
/// rules: it is deceived.
record Bending(World world, LeaseKeeper keeper) {
    /// How much too early an acceptor of a broken cluster speaks.
    private static final double SHORTER = 0.55;
    private static final int LEAST_LEASE = 100;
    private static final int LEAST_REACTION = 50;
    private static final int RENEWALS = 4;

    /// Empty: it hears nothing.
    Optional<Datagram> of(Datagram message) {
        if (world.keepsAll()) {
            return Optional.of(message);
        }
        return switch (message) {
            case Datagram.Renew m when !world.keeps(Rule.THE_WAIT_COVERS_THE_LEASE) ->
                Optional.of(new Datagram.Renew(m.incarnation(), m.seq(), m.sentNanos(), shorter(m.profile())));
            case Datagram.Refused _ when !world.keeps(Rule.REFUSALS_ARE_ANSWERED) -> Optional.empty();
            case Datagram.Refused m when !world.keeps(Rule.CLOCKS_ARE_COMPARED) ->
                Optional.of(new Datagram.Refused(m.acceptorIncarnation(), m.holder(), m.incarnation(), m.seq(),
                        m.sentNanos(), 0));
            case Datagram.Ack m -> Optional.of(acknowledged(m));
            case Datagram.Renew _,Datagram.Refused _,Datagram.Ask _,Datagram.Revoke _,Datagram.Silent _,Datagram.Attest _,Datagram.Heard _,Datagram.Dead _,Datagram.Probe _,Datagram.Here _ ->
                Optional.of(message);
        };
    }

    private Datagram acknowledged(Datagram.Ack m) {
        long clock = world.keeps(Rule.CLOCKS_ARE_COMPARED) ? m.clockNanos() : 0;
        var holder = keeper.holder();
        // An old acknowledgement is taken for one of what was sent last.
        boolean newest = !world.keeps(Rule.THE_LEASE_COUNTS_FROM_THE_SEND) && m.incarnation() == holder.incarnation()
                && !holder.sent().isEmpty();
        return newest
                ? new Datagram.Ack(m.acceptorIncarnation(), m.holder(), m.incarnation(), holder.seq(),
                        holder.sent().getLast(), clock)
                : new Datagram.Ack(m.acceptorIncarnation(), m.holder(), m.incarnation(), m.seq(), m.sentNanos(), clock);
    }

    private static Profile shorter(Profile profile) {
        int lease = Math.max(LEAST_LEASE, (int) (profile.leaseMillis() * SHORTER));
        return new Profile("short", lease / RENEWALS, lease, LEAST_REACTION);
    }
}
