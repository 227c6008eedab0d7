package io.fci.guard.lease;

import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;

/// Records when this guard last received a datagram from each other guard. No lease depends on it.
final class QuorumContact {
    private final String self;
    private final Map<String, long[]> received = new TreeMap<>();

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
        long latest = Long.MIN_VALUE;
        for (var voter : voters) {
            long time = time(now, voter);
            if (time > latest && countSince(now, voters, time) > voters.size() / 2) {
                latest = time;
            }
        }
        return latest;
    }

    boolean hasQuorumSince(long now, SortedSet<String> voters, long since) {
        return countSince(now, voters, since) > voters.size() / 2;
    }

    private int countSince(long now, SortedSet<String> voters, long since) {
        int count = 0;
        for (var voter : voters) {
            count += time(now, voter) >= since ? 1 : 0;
        }
        return count;
    }

    private long time(long now, String voter) {
        if (voter.equals(self)) {
            return now;
        }
        var time = received.get(voter);
        return time == null ? Long.MIN_VALUE : time[0];
    }
}
