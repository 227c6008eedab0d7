package io.fci.guard.lease;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;

/// Records when this guard last received a datagram from each other guard. No lease depends on it.
final class QuorumContact {
    private final String self;
    private final Map<String, long[]> received = new HashMap<>();
    /// Reused, because garbage pauses the whole guard.
    private long[] times = new long[0];

    QuorumContact(String self) {
        this.self = self;
    }

    void received(long now, String from) {
        received.computeIfAbsent(from, _ -> new long[1])[0] = now;
    }

    void retain(Set<String> names) {
        received.keySet().retainAll(names);
    }

    /// The latest time since which a quorum of the voters has been heard, this node included; `Long.MIN_VALUE`: never.
    long lastQuorum(long now, SortedSet<String> voters) {
        if (times.length != voters.size()) {
            times = new long[voters.size()];
        }
        int count = 0;
        for (var voter : voters) {
            times[count++] = time(now, voter);
        }
        Arrays.sort(times);
        return count == 0 ? Long.MIN_VALUE : times[(count - 1) / 2];
    }

    boolean hasQuorumSince(long now, SortedSet<String> voters, long since) {
        return lastQuorum(now, voters) >= since;
    }

    private long time(long now, String voter) {
        if (voter.equals(self)) {
            return now;
        }
        var time = received.get(voter);
        return time == null ? Long.MIN_VALUE : time[0];
    }
}
