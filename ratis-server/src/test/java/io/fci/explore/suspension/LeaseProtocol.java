package io.fci.explore.suspension;

import io.fci.guard.lease.Acceptor;
import io.fci.guard.lease.AcceptorClocks;
import io.fci.guard.lease.Holder;
import io.fci.guard.lease.LeaseState;
import io.fci.guard.protocol.Datagram;
import io.fci.guard.protocol.Profile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/// The lease of node a, its two other voters and their replies in flight.
///
/// Every clock always reads [#NOW]. When time passes, remembered times move into the past, and stop moving once they
/// cannot matter, so the number of states is finite.
record LeaseProtocol(Holder holder, AcceptorClocks clocks, List<Voter> voters) {
    /// A lease lasts two ticks, and the acceptors' wait three: the reaction time just fails to reach the third.
    static final Profile PROFILE = new Profile("model", 100, 400, 200);
    static final long TICK = 201_000_000;
    static final long NOW = 1_000 * TICK;
    static final String OWNER = "a";
    private static final long INCARNATION = 5;
    private static final long SEQ = 100;
    private static final long OLDEST_RENEWAL = NOW - 2 * TICK;
    private static final long OLDEST_CLOCK = NOW - 4 * TICK;

    /// @param reply the newest one; it may arrive late, repeatedly or never
    record Voter(String name, Acceptor acceptor, boolean attested, Optional<Datagram.Answer> reply) {
        static Voter started(String name, boolean over) {
            var watch = new Acceptor.Watch(INCARNATION, NOW, Optional.of(PROFILE), over, false);
            return new Voter(name, new Acceptor(1, new TreeMap<>(Map.of(OWNER, watch))), false, Optional.empty());
        }

        Voter with(Optional<Datagram.Answer> next) {
            return new Voter(name, acceptor, attested, next);
        }

        Voter hears(Datagram.Renew renewal) {
            var renewed = acceptor.renew(NOW, OWNER, renewal);
            return new Voter(name, renewed.next(), attested, renewed.answer());
        }

        Voter asked(boolean remembers) {
            var asked = acceptor.ask(NOW, OWNER, INCARNATION);
            boolean attests = asked.answer().filter(Datagram.Attest.class::isInstance).isPresent();
            return new Voter(name, remembers ? asked.next() : acceptor, attested || attests, reply);
        }

        private Voter older() {
            var old = acceptor.watches().get(OWNER);
            var watch = new Acceptor.Watch(INCARNATION, Math.max(NOW - 3 * TICK, old.processedNanos() - TICK),
                    old.heard(), old.over(), old.refused());
            return new Voter(name, new Acceptor(1, new TreeMap<>(Map.of(OWNER, watch))), attested,
                    reply.map(it -> shifted(it, 0, 0, TICK)));
        }
    }

    static LeaseProtocol held() {
        var holder = new Holder(PROFILE, new TreeSet<>(List.of(OWNER, "b", "c")), LeaseState.HELD, INCARNATION, SEQ,
                List.of(NOW), new TreeMap<>(Map.of(OWNER, NOW)), OptionalLong.of(NOW + PROFILE.leaseNanos()));
        return new LeaseProtocol(holder, AcceptorClocks.none(PROFILE),
                List.of(Voter.started("b", false), Voter.started("c", false)));
    }

    LeaseProtocol with(Holder next) {
        return new LeaseProtocol(next, clocks, voters);
    }

    LeaseProtocol with(AcceptorClocks next) {
        return new LeaseProtocol(holder, next, voters);
    }

    LeaseProtocol with(Voter next) {
        return new LeaseProtocol(holder, clocks,
                voters.stream().map(voter -> voter.name().equals(next.name()) ? next : voter).toList());
    }

    /// The renewals that may still arrive at a voter.
    List<Datagram.Renew> renewals() {
        var renewals = new ArrayList<Datagram.Renew>();
        for (int age = 0; age < holder.sent().size(); age++) {
            renewals.add(
                    new Datagram.Renew(INCARNATION, holder.seq() - age, holder.sent().reversed().get(age), PROFILE));
        }
        return renewals;
    }

    /// The owner's own acceptor acknowledges at once.
    LeaseProtocol renewed() {
        var next = holder.renew(NOW);
        return next.equals(holder)
                ? this
                : with(next.acknowledged(NOW, OWNER, new Datagram.Ack(1, OWNER, INCARNATION, next.seq(), NOW, NOW)));
    }

    /// A tick passes for the voters, and for the owner too unless its clock has stopped.
    LeaseProtocol tick(boolean ownerToo) {
        long own = ownerToo ? TICK : 0;
        var acked = new TreeMap<>(holder.acked());
        acked.replaceAll((_, sent) -> sent - own);
        var deadline = holder.deadline().stream().map(time -> time - own).findFirst();
        var readings = new TreeMap<>(clocks.readings());
        // Only the difference between the two clocks matters for an old reading.
        readings.replaceAll((_, old) -> ownerToo && old.sentNanos() <= OLDEST_RENEWAL
                ? old
                : new AcceptorClocks.Reading(1, old.sentNanos() - own, old.clockNanos() - TICK));
        return new LeaseProtocol(
                changed(holder, holder.state(), holder.seq(), holder.sent().stream().map(sent -> sent - own).toList(),
                        acked, deadline),
                new AcceptorClocks(PROFILE, readings),
                voters.stream().map(Voter::older).map(it -> it.with(it.reply().map(reply -> shifted(reply, 0, own, 0))))
                        .toList());
    }

    /// Forgets what cannot matter any more.
    ///
    /// @param keepsExpired an acknowledgement of an expired renewal may still have an effect
    LeaseProtocol normalised(boolean keepsExpired) {
        long oldest = keepsExpired ? OLDEST_RENEWAL : OLDEST_RENEWAL + TICK;
        boolean alive = holder.renewing();
        var acked = new TreeMap<>(holder.acked());
        acked.entrySet().removeIf(it -> !alive || it.getValue() < oldest);
        var next = changed(holder, holder.state(), SEQ,
                holder.sent().stream().filter(sent -> alive && sent >= oldest).toList(), acked,
                holder.deadline().stream().map(SuspensionModel::capped).findFirst());
        long renumbered = holder.seq() - SEQ;
        return new LeaseProtocol(next, alive ? clocks : AcceptorClocks.none(PROFILE), voters.stream()
                .map(voter -> voter.with(voter.reply().map(reply -> shifted(reply, renumbered, 0, 0))
                        .filter(reply -> next.counts(NOW, voter.name(), reply))))
                .toList());
    }

    static Holder changed(Holder holder, LeaseState state, long seq, List<Long> sent, Map<String, Long> acked,
            OptionalLong deadline) {
        return new Holder(PROFILE, holder.acceptors(), state, INCARNATION, seq, sent, new TreeMap<>(acked), deadline);
    }

    private static Datagram.Answer shifted(Datagram.Answer reply, long seqs, long sent, long clock) {
        long reading = Math.max(OLDEST_CLOCK - 2 * TICK, reply.clockNanos() - clock);
        return reply instanceof Datagram.Ack
                ? new Datagram.Ack(1, OWNER, INCARNATION, reply.seq() - seqs, reply.sentNanos() - sent, reading)
                : new Datagram.Refused(1, OWNER, INCARNATION, reply.seq() - seqs, reply.sentNanos() - sent, reading);
    }
}
