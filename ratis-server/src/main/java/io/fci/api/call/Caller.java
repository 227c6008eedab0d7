package io.fci.api.call;

import io.fci.core.state.Access.Role;
import io.fci.core.state.Event;
import io.fci.v1.ErrorReason;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.util.Optional;

/// Who makes a call.
///
/// @param principal recorded with what the call changes
/// @param fingerprint of the caller's key; empty without TLS
public record Caller(String principal, Role role, Kind kind, String fingerprint) {
    /// Without TLS.
    public static final Caller ANONYMOUS = new Caller("anonymous", Role.ADMIN, Kind.ANONYMOUS, "");

    private static final Context.Key<Caller> CURRENT = Context.key("fci-caller");

    /// A certificate can have an empty subject, and that would stand for the cluster itself, as its own name does.
    public Caller {
        principal = principal.isEmpty() || principal.equals(Event.SYSTEM) ? "unnamed" : principal;
    }

    public enum Kind {
        ANONYMOUS, NODE, USER,
        /// A certificate of the CA that is no user, while roles are off.
        UNLISTED
    }

    /// In a call.
    public static Caller current() {
        return Optional.ofNullable(CURRENT.get())
                .orElseThrow(() -> new IllegalStateException("the call has not passed access control"));
    }

    /// In a call.
    public static String name() {
        return current().principal();
    }

    /// Whether the caller is this member. Without TLS, a caller is whoever it claims to be.
    public boolean isNode(String name) {
        return kind == Kind.ANONYMOUS || (kind == Kind.NODE && principal.equals(name));
    }

    public Context attachedTo(Context context) {
        return context.withValue(CURRENT, this);
    }

    /// @param action the subject of "needs role ..."
    public void require(Role needed, String action) {
        if (!role.includes(needed)) {
            throw lacks(needed.name(), action + " needs role " + needed);
        }
    }

    public StatusRuntimeException lacks(String needed, String why) {
        return Statuses.of(ErrorReason.ERROR_REASON_ROLE_NEEDED,
                "permission denied: '" + principal + "' has role " + role + ", but " + why, "role", role.name(),
                "needed", needed);
    }
}
