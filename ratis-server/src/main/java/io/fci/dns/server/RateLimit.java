package io.fci.dns.server;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/// How many answers a network far away gets over UDP, where a query can carry anybody's address as its sender: a resolver
/// keeps an answer for its time to live, so whoever asks hundreds of times a second has not asked. Every second one that is
/// too many is answered with nothing but the word to come by TCP, where senders are who they say, so that a real resolver
/// beside a forger is still served. For one thread.
final class RateLimit {
    static final int PER_SECOND = 200;

    /// Of more networks the rest shares one count: the table of a flood of forged senders stays small.
    private static final int MOST_NETWORKS = 4_096;
    private static final int V4_BYTES = 3;
    private static final int V6_BYTES = 7;
    private static final Network REST = new Network(0);

    enum Verdict {
        ANSWER, CUT, NOTHING
    }

    /// A network of clients: /24, or /56.
    private record Network(long prefix) {
        static Network of(InetAddress sender) {
            byte[] bytes = sender.getAddress();
            long prefix = 1;
            for (byte each : Arrays.copyOf(bytes, bytes.length == 4 ? V4_BYTES : V6_BYTES)) {
                prefix = prefix << 8 | each & 0xff;
            }
            return new Network(prefix);
        }
    }

    private final Predicate<InetAddress> near;
    private final Map<Network, Integer> counts = new HashMap<>();
    private long second = Long.MIN_VALUE;

    /// @param near who is in a network of this machine, from where nobody far away can send; not limited
    RateLimit(Predicate<InetAddress> near) {
        this.near = near;
    }

    /// @param now milliseconds of a monotonic clock
    Verdict of(InetAddress sender, long now) {
        if (near.test(sender)) {
            return Verdict.ANSWER;
        }
        long present = Math.floorDiv(now, 1_000);
        if (present != second) {
            second = present;
            counts.clear();
        }
        var network = Network.of(sender);
        int count = counts.merge(counts.size() < MOST_NETWORKS || counts.containsKey(network) ? network : REST, 1,
                Integer::sum);
        if (count <= PER_SECOND) {
            return Verdict.ANSWER;
        }
        return count % 2 == 0 ? Verdict.NOTHING : Verdict.CUT;
    }
}
