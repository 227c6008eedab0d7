package io.fci.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.health.LocalView.Contact;
import io.fci.core.state.Access;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UserExpiryTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final OptionalLong NEVER = OptionalLong.empty();

    private Access access = Access.OPEN;

    private void add(String name, OptionalLong expiry, OptionalLong revokedAt) {
        access = access.with(
                new Access.User(new Access.Grant(name, Access.Role.VIEWER, name, true, expiry), "", 0, revokedAt));
    }

    private static OptionalLong in(Duration time) {
        return OptionalLong.of(NOW + time.toMillis());
    }

    private ClusterHealth health(Contact contact) {
        var state = State.EMPTY.toBuilder().clusterId(Optional.of("test")).access(access).build();
        return ClusterHealth.of(ClusterHealth.Survey.of(state),
                new LocalView(new NodeName("a"), 0, NOW, contact, Optional.empty()), _ -> true);
    }

    @Test
    void usersThatExpireWithinThirtyDaysAreNamedAndLeaveTheVerdictAlone() {
        add("month", in(Duration.ofDays(30)), NEVER);
        add("prometheus", in(Duration.ofHours(1)), NEVER);
        add("later", in(Duration.ofDays(30).plusMillis(1)), NEVER);
        add("expired", in(Duration.ZERO), NEVER);
        add("revoked", in(Duration.ofHours(1)), OptionalLong.of(1));
        add("permanent", NEVER, NEVER);

        var health = health(new Contact.Current());

        assertThat(health.verdict()).isEqualTo(ClusterHealth.Verdict.OK);
        assertThat(health.reminders()).extracting(HealthReminder::subject).containsExactly("users/prometheus",
                "users/month");
        assertThat(health.reminders()).extracting(HealthReminder::message)
                .containsExactly("user prometheus expires in 60 min", "user month expires in 30 days");
        assertThat(health(new Contact.Behind()).reminders()).isEmpty();
    }

    @Test
    void manyUsersAreCounted() {
        IntStream.rangeClosed(1, 25).forEach(day -> add("user" + day, in(Duration.ofDays(day)), NEVER));

        assertThat(health(new Contact.Current()).reminders()).hasSize(11).last().extracting(HealthReminder::message)
                .isEqualTo("25 users in all expire within 30 days");
    }
}
