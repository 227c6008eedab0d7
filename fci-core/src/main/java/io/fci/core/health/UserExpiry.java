package io.fci.core.health;

import io.fci.core.state.Access;
import io.fci.core.state.Access.User;
import io.fci.core.status.Times;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Finds the users that expire soon.
final class UserExpiry {
    private static final long DAY_MILLIS = 86_400_000;
    private static final int NOTICE_DAYS = 30;
    private static final int MAX_NAMED = 10;
    private static final String CODE = "USER_EXPIRING";

    private UserExpiry() {}

    /// @return the earliest first
    static List<HealthReminder> reminders(Access access, long wallMillis) {
        var expiring = access.users().values().stream().filter(user -> !user.revoked() && expiry(user) > wallMillis
                && expiry(user) - NOTICE_DAYS * DAY_MILLIS <= wallMillis)
                .sorted(Comparator.comparingLong(UserExpiry::expiry).thenComparing(User::name)).toList();
        var reminders = new ArrayList<>(
                expiring.stream().limit(MAX_NAMED).map(user -> reminder(user, expiry(user) - wallMillis)).toList());
        if (expiring.size() > MAX_NAMED) {
            reminders.add(new HealthReminder(CODE, "cluster",
                    expiring.size() + " users in all expire within " + NOTICE_DAYS + " days",
                    "see 'fci user list'"));
        }
        return reminders;
    }

    private static HealthReminder reminder(User user, long millis) {
        return new HealthReminder(CODE, "users/" + user.name(),
                "user " + user.name() + " expires in "
                        + (millis >= 2 * DAY_MILLIS ? millis / DAY_MILLIS + " days" : Times.about(millis)),
                "if it is still needed, repeat 'fci user add " + user.name() + "' with a later --expires");
    }

    private static long expiry(User user) {
        return user.expiresMillis().orElse(Long.MAX_VALUE);
    }
}
