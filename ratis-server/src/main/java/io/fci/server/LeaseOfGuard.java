package io.fci.server;

import io.fci.api.service.OwnLease;
import io.fci.guard.protocol.LeaseHealth;
import io.fci.guard.protocol.ToDaemon;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the guard, and knows what it said last.
record LeaseOfGuard(Hands hands, GuardNews news) implements OwnLease {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseOfGuard.class);

    @Override
    public Optional<LeaseHealth> health() {
        return news.health();
    }

    @Override
    public Optional<ToDaemon.Suspended> suspension() {
        return news.statistics().suspensions().current();
    }

    @Override
    public List<String> unreachable() {
        return news.statistics().unreachable();
    }

    @Override
    public Optional<Duration> left(long incarnation, String group, long epoch) {
        try {
            return Optional.of(hands.left(new GroupClaim(incarnation, group, epoch)));
        } catch (HandsRefused e) {
            LOG.debug("Lease check failed: epoch={} group={} error={}", epoch, group, e.getMessage());
            return Optional.empty();
        }
    }
}
