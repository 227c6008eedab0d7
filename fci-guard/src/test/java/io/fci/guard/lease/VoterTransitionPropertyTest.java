package io.fci.guard.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.protocol.Datagram;
import io.fci.guard.protocol.Profile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class VoterTransitionPropertyTest {
    private static final Profile LAN = Profile.LAN;
    private static final List<String> NODES = List.of("a", "b", "c", "d", "e");

    /// The log moves on only after the holder's report, or goes back; answers are lost, late and repeated.
    @Property
    void theDeadlineAlwaysRestsOnAQuorumOfThePresentOrThePreviousVoters(@ForAll long seed) {
        var random = new Random(seed);
        SortedSet<String> voters = new TreeSet<>(NODES.subList(0, 1 + random.nextInt(NODES.size())));
        var previous = voters;
        long version = 0;
        long now = 1_000_000_000;
        var holder = Holder.without(LAN, voters).adopt(1).renew(now);
        var renewals = new ArrayList<>(List.of(holder.renewal()));
        var promised = new HashMap<String, Long>();
        for (int step = 0; step < 1_000 && holder.renewing(); step++) {
            int choice = random.nextInt(20);
            if (choice < 2) {
                now += LAN.renewNanos();
                holder = FinalExpiry.at(holder, now).renew(now);
                renewals.add(holder.renewal());
            } else if (choice == 2) {
                boolean settled = holder.provenVersion().equals(OptionalLong.of(version));
                var next = settled ? changed(voters, NODES.get(random.nextInt(NODES.size()))) : previous;
                previous = voters;
                voters = next;
                version++;
            } else if (choice < 5) {
                holder = holder.withVoters(version, voters);
            } else {
                var by = NODES.get(random.nextInt(NODES.size()));
                var renewal = renewals.get(Math.max(0, renewals.size() - 1 - random.nextInt(3)));
                promised.merge(by, renewal.sentNanos() + LAN.leaseNanos(), Math::max);
                holder = holder.acknowledged(now, by,
                        new Datagram.Ack(1, "h", 1, renewal.seq(), renewal.sentNanos(), now));
            }
            if (holder.deadline().isPresent()) {
                long deadline = holder.deadline().getAsLong();
                boolean reported = holder.provenVersion().equals(OptionalLong.of(version));
                assertThat(covers(voters, promised, deadline) || !reported && covers(previous, promised, deadline))
                        .as("%s with voters %s after %s", holder, voters, previous).isTrue();
            }
        }
    }

    private static SortedSet<String> changed(SortedSet<String> voters, String node) {
        var next = new TreeSet<>(voters);
        if (!next.add(node) && next.size() > 1) {
            next.remove(node);
        }
        return next;
    }

    private static boolean covers(Set<String> voters, Map<String, Long> promised, long deadline) {
        return 2 * voters.stream().filter(voter -> promised.getOrDefault(voter, 0L) >= deadline).count() > voters
                .size();
    }
}
