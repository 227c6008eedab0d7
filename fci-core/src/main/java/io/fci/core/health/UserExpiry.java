package io.fci.core.health;

import io.fci.core.state.Access;
import io.fci.core.state.Access.User;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Finds the users that expire soon.
final class UserExpiry {
    private static final Duration NOTICE = Duration.ofDays(30);
    private static final int MAX_NAMED = 10;
    private static final String CODE = "USER_EXPIRING";

    private UserExpiry() {}

    /// @return the earliest first
    static List<HealthReminder> reminders(Access access, long wallMillis) {
        var expiring = access.users().values().stream().filter(user -> !user.revoked() && expiry(user) > wallMillis
                && expiry(user) - NOTICE.toMillis() <= wallMillis)
                .sorted(Comparator.comparingLong(UserExpiry::expiry).thenComparing(User::name)).toList();
        var reminders = new ArrayList<>(expiring.stream().limit(MAX_NAMED).map(UserExpiry::reminder).toList());
        if (expiring.size() > MAX_NAMED) {
            reminders.add(new HealthReminder(CODE, "cluster",
                    expiring.size() + " users in all expire within " + NOTICE.toDays() + " days",
                    "see 'fci user list'"));
        }
        return reminders;
    }

    private static HealthReminder reminder(User user) {
        return new HealthReminder(CODE, "users/" + user.name(),
                "user " + user.name() + " expires at "
                        + Instant.ofEpochMilli(expiry(user)).truncatedTo(ChronoUnit.SECONDS),
                "if it is still needed, repeat 'fci user add " + user.name() + "' with a later --expires");
    }

    private static long expiry(User user) {
        return user.expiresMillis().orElse(Long.MAX_VALUE);
    }
}
