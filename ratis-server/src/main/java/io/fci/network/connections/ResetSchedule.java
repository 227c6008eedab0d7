package io.fci.network.connections;

import io.fci.transport.guard.Peer;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// Decides which peers get the next packets. Each gets three, because any packet can be lost. First packets precede
/// repetitions, and addresses take turns. Not thread-safe.
final class ResetSchedule {
    /// The guard sends a batch at real-time priority, and the socket's buffer has to hold it.
    static final int MAX_BATCH = 200;
    /// Bounds the broadcasts and the memory of one round.
    private static final int MAX_HOSTS = 2_000;
    /// Before the second and the third round. Linux answers one tickle in 500 ms (`tcp_invalid_ratelimit`), so only the
    /// longer pause repairs a lost answer.
    private static final List<Duration> PAUSES = List.of(Duration.ofMillis(200), Duration.ofMillis(600));

    private final List<Job> jobs = new ArrayList<>();
    private final int limit;
    private int queued;

    record Batch(InetAddress address, List<Peer> peers) {}

    private static final class Job {
        private final InetAddress address;
        private final ConnectionSet peers;
        /// The hosts that this round has told where the address is.
        private final Set<InetAddress> introduced = new HashSet<>();
        private int round;
        private int position;
        private long dueNanos;

        Job(InetAddress address, ConnectionSet peers, int round, long dueNanos) {
            this.address = address;
            this.peers = peers;
            this.round = round;
            this.dueNanos = dueNanos;
        }
    }

    /// @param limit of the peers that wait
    ResetSchedule(int limit) {
        this.limit = limit;
    }

    /// @return false if they exceed the limit, and only some were added
    boolean add(InetAddress address, ConnectionSet peers, long dueNanos) {
        return add(address, peers, 0, dueNanos);
    }

    /// Like [#add], for peers that have just got their first packet.
    boolean repeat(InetAddress address, ConnectionSet peers, long now) {
        return add(address, peers, 1, now + PAUSES.getFirst().toNanos());
    }

    private boolean add(InetAddress address, ConnectionSet peers, int round, long dueNanos) {
        var fitting = peers.slice(0, limit - queued);
        if (!fitting.isEmpty()) {
            jobs.add(new Job(address, fitting, round, dueNanos));
            queued += fitting.size();
        }
        return fitting.size() == peers.size();
    }

    void cancel(InetAddress address) {
        jobs.removeIf(job -> job.address.equals(address));
        queued = jobs.stream().mapToInt(job -> job.peers.size()).sum();
    }

    /// Empty if nothing waits.
    OptionalLong nanosUntilDue(long now) {
        return jobs.stream().mapToLong(job -> Math.max(0, job.dueNanos - now)).min();
    }

    Optional<Batch> next(long now) {
        return jobs.stream().filter(job -> now - job.dueNanos >= 0).min(Comparator.comparingInt(job -> job.round))
                .map(job -> advance(job, now));
    }

    private Batch advance(Job job, long now) {
        var part = job.peers.slice(job.position, MAX_BATCH);
        var batch = new Batch(job.address, withHosts(part.peers(), job.introduced));
        job.position += part.size();
        jobs.remove(job);
        if (job.position == job.peers.size()) {
            if (job.round == PAUSES.size()) {
                queued -= job.peers.size();
                return batch;
            }
            job.dueNanos = now + PAUSES.get(job.round++).toNanos();
            job.position = 0;
            job.introduced.clear();
        }
        jobs.add(job);
        return batch;
    }

    /// Adds the hosts of the connections as neighbours, because a host that ignores announcements would send its answer
    /// to the previous owner. Each costs a broadcast if it is on the link, so it is added once, not per connection.
    static List<Peer> withHosts(List<Peer> peers, Set<InetAddress> introduced) {
        var all = new ArrayList<Peer>();
        peers.stream().filter(peer -> peer.port() == 0).map(Peer::remote).forEach(introduced::add);
        for (var peer : peers) {
            if (introduced.size() < MAX_HOSTS && introduced.add(peer.remote())) {
                all.add(new Peer(0, peer.remote(), 0));
            }
            all.add(peer);
        }
        return all;
    }
}
