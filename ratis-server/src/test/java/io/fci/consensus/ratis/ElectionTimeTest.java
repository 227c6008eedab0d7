package io.fci.consensus.ratis;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.core.Cluster;
import io.fci.core.state.GroupName;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Outages are measured in cluster time, so an election must count.
@Tag("thorough")
class ElectionTimeTest extends LabFixture {
    private static final long ELECTION_MILLIS = 1_000;

    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong stamp = new AtomicLong();

    @Test
    void aNewLeaderThatAppliesTheLastEntryLateLosesNoTime() throws CannotStart {
        var last = new GroupName("last");
        lab = Lab.relaxed(data, 20_000, (state, entry) -> {
            var applied = Cluster.apply(state, entry);
            if (Lab.isApplying() && state.group(last).isEmpty() && applied.state().group(last).isPresent()) {
                stamp.set(entry.clusterTime());
                waiting.incrementAndGet();
                released.join();
            }
            return applied;
        });
        try {
            var leader = lab.leader();
            lab.create(leader, last.value());
            Lab.await("both followers have the entry", () -> waiting.get() == 2);
            lab.kill(leader);
            Lab.stays("no leader is ready", ELECTION_MILLIS, () -> Lab.NAMES.stream()
                    .noneMatch(node -> !node.equals(leader) && lab.has(node, last.value())));
        } finally {
            released.complete(null);
        }

        assertThat(lab.node(lab.leader()).barrier()).succeedsWithin(scaled(Duration.ofSeconds(20)))
                .satisfies(state -> assertThat(state.clusterTime() - stamp.get())
                        .isGreaterThanOrEqualTo(ELECTION_MILLIS));
    }
}
