package io.fci.core.state;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.regex.Pattern;

/// Who may call the API, from [Feature#USERS] on.
///
/// @param enforced roles are on: an unlisted certificate has no access, even if the CA signed it
/// @param users by fingerprint; revoked keys stay, so that they are refused while roles are off
public record Access(boolean enforced, SortedMap<String, User> users) {
    public static final Access OPEN = new Access(false, Sorted.empty());

    /// Including revoked keys. Every text of a user has a bounded length, so this bounds the bytes too.
    public static final int MAX_KEYS = 2_000;
    public static final int MAX_AUTHOR_LENGTH = 64;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");
    private static final Pattern FINGERPRINT = Pattern.compile("[0-9a-f]{64}");

    public Access {
        users = Sorted.copyOf(users);
    }

    /// Each includes those before it.
    public enum Role {
        RESOLVER, VIEWER, OPERATOR, ADMIN;

        public boolean includes(Role other) {
            return compareTo(other) >= 0;
        }
    }

    /// What an administrator grants to a key.
    ///
    /// @param fingerprint SHA-256 of the public key, in hexadecimal
    /// @param selfSigned no CA vouches for the key, so it has no access once it is not listed
    /// @param expiresMillis wall time, which only the API compares with a clock
    public record Grant(String name, Role role, String fingerprint, boolean selfSigned, OptionalLong expiresMillis) {}

    /// @param addedMillis wall time
    /// @param revokedAt a revision
    public record User(Grant grant, String addedBy, long addedMillis, OptionalLong revokedAt) {
        public String name() {
            return grant.name();
        }

        public Role role() {
            return grant.role();
        }

        public String fingerprint() {
            return grant.fingerprint();
        }

        public OptionalLong expiresMillis() {
            return grant.expiresMillis();
        }

        public boolean revoked() {
            return revokedAt.isPresent();
        }
    }

    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    public static boolean isFingerprint(String text) {
        return FINGERPRINT.matcher(text).matches();
    }

    public Optional<User> withKey(String fingerprint) {
        return Optional.ofNullable(users.get(fingerprint));
    }

    /// The users that are not revoked, by name. Some may have expired.
    public List<User> active() {
        return users.values().stream().filter(user -> !user.revoked()).sorted(Comparator.comparing(User::name))
                .toList();
    }

    public Access with(User user) {
        return new Access(enforced, Sorted.with(users, user.fingerprint(), user));
    }

    public Access without(User user) {
        return new Access(enforced, Sorted.without(users, user.fingerprint()));
    }
}
