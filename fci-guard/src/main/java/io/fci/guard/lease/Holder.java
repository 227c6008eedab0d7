package io.fci.guard.lease;

import io.fci.guard.protocol.Datagram;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.Steering;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/// What this node may believe of its own lease. Stepped by the lease thread only.
///
/// The lease of an `incarnation` ends at s* + D, where s* is the greatest send time acknowledged by a majority of the
/// acceptors. Counting from the *send* is what makes a late acknowledgement harmless. Once lost it is lost for good: there
/// is no way from [Phase#LOST] but a newer incarnation.
///
/// @param sent the send times of the newest renewals, that of `seq` last
/// @param acked per acceptor the greatest send time of a renewal that it acknowledged
public record Holder(Profile profile, SortedSet<String> acceptors, Phase phase, long incarnation, long seq, List<Long> sent,
        SortedMap<String, Long> acked, OptionalLong deadline) {
    public enum Phase {
        /// No incarnation was adopted yet.
        NONE,
        /// Renewing, and no majority has acknowledged yet: nothing may be done.
        ASKING,
        HELD,
        /// The incarnation is over for ever.
        LOST
    }

    public Holder {
        acceptors = Frozen.copy(acceptors);
        sent = List.copyOf(sent);
        acked = Frozen.copy(acked);
    }

    public static Holder without(Profile profile, SortedSet<String> acceptors) {
        return new Holder(profile, acceptors, Phase.NONE, 0, 0, List.of(), new TreeMap<>(), OptionalLong.empty());
    }

    /// Whether `next` may be adopted: not while another is alive, and never an old one again.
    public boolean mayAdopt(long next) {
        return next > incarnation && !renewing();
    }

    public Holder adopt(long next) {
        if (!mayAdopt(next)) {
            throw new IllegalStateException("incarnation " + next + " after " + incarnation + " in phase " + phase);
        }
        // The sequence goes on, so that an acknowledgement of an older incarnation matches no renewal of this one.
        return new Holder(profile, acceptors, Phase.ASKING, next, seq, List.of(), new TreeMap<>(),
                OptionalLong.empty());
    }

    public boolean renewing() {
        return switch (phase) {
            case ASKING, HELD -> true;
            case NONE, LOST -> false;
        };
    }

    /// The next renewal, sent at `now`: read the clock, step, send, in this order. The same holder when there is none to send:
    /// what has ended is not asked for again, though the thread that has to notice stood still and a majority would still agree.
    public Holder renew(long now) {
        if (!at(now).renewing()) {
            return this;
        }
        var times = new ArrayList<>(sent.subList(Math.max(0, sent.size() - renewalsInLease()), sent.size()));
        times.add(now);
        return new Holder(profile, acceptors, phase, incarnation, seq + 1, times, acked, deadline);
    }

    /// Of the acknowledgement of an older one nothing follows any more.
    private int renewalsInLease() {
        return (int) (profile.leaseNanos() / profile.renewNanos()) + 1;
    }

    /// Whether it was asked for so often that somebody must have answered: no matter how long this machine stood still meanwhile.
    public boolean askedForALease() {
        return sent.size() > profile.leaseNanos() / profile.renewNanos();
    }

    /// What [#renew] made due.
    public Datagram.Renew renewal() {
        return new Datagram.Renew(incarnation, seq, sent.getLast(), profile);
    }

    /// An acknowledgement was read. One that does not match a remembered renewal of this incarnation, or comes from
    /// nobody who counts, changes nothing.
    public Holder acknowledged(long now, String from, Datagram.Ack ack) {
        if (!counts(now, from, ack)) {
            return this;
        }
        var newer = new TreeMap<>(acked);
        newer.merge(from, counted(ack), Math::max);
        var end = later(deadline, majoritySent(newer));
        boolean held = phase == Phase.HELD || end.isPresent() && now < end.getAsLong();
        return new Holder(profile, acceptors, held ? Phase.HELD : Phase.ASKING, incarnation, seq, sent, newer,
                held ? end : OptionalLong.empty());
    }

    /// When the acknowledged renewal counts as sent. An acceptor whose clock is steered may wait for less than a whole lease.
    private long counted(Datagram.Ack ack) {
        return ack.steered()
                ? ack.sentNanos() - profile.leaseNanos() + Steering.leaseNanos(profile)
                : ack.sentNanos();
    }

    /// Whether the answer is to a remembered renewal of this incarnation, by somebody who counts.
    public boolean counts(long now, String from, Datagram.Answer answer) {
        return renewing() && answer.incarnation() == incarnation && acceptors.contains(from) && matches(answer)
                && answer.sentNanos() <= now;
    }

    /// The deadline compared with the clock: at the deadline itself the lease is lost.
    public Holder at(long now) {
        return phase == Phase.HELD && now >= deadline.getAsLong() ? lose() : this;
    }

    /// The incarnation is given up, whatever the clock says.
    public Holder lose() {
        return renewing() ? new Holder(profile, acceptors, Phase.LOST, incarnation, seq, sent, acked, OptionalLong.empty()) : this;
    }

    public boolean valid(long claimed, long now) {
        return phase == Phase.HELD && claimed == incarnation && now < deadline.getAsLong();
    }

    private boolean matches(Datagram.Answer answer) {
        long index = sent.size() - 1 - (seq - answer.seq());
        return answer.seq() <= seq && index >= 0 && sent.get((int) index) == answer.sentNanos();
    }

    private OptionalLong majoritySent(SortedMap<String, Long> times) {
        int majority = acceptors.size() / 2 + 1;
        if (times.size() < majority) {
            return OptionalLong.empty();
        }
        // No streams: this runs for every acknowledgement, and what it leaves behind is a pause of the whole guard.
        var sorted = new long[times.size()];
        int at = 0;
        for (long time : times.values()) {
            sorted[at++] = time;
        }
        Arrays.sort(sorted);
        return OptionalLong.of(sorted[sorted.length - majority]);
    }

    private OptionalLong later(OptionalLong end, OptionalLong newest) {
        if (newest.isEmpty()) {
            return end;
        }
        long since = newest.getAsLong() + profile.leaseNanos();
        return end.isPresent() && end.getAsLong() >= since ? end : OptionalLong.of(since);
    }
}
