package io.fci.api.codec;

import io.fci.core.state.Access;
import io.fci.v1.Role;
import java.util.Optional;

/// Roles as the API names them.
public final class ApiRoles {
    private ApiRoles() {}

    /// Empty if the role is unset or unknown.
    public static Optional<Access.Role> read(Role role) {
        return switch (role) {
            case ROLE_RESOLVER -> Optional.of(Access.Role.RESOLVER);
            case ROLE_VIEWER -> Optional.of(Access.Role.VIEWER);
            case ROLE_OPERATOR -> Optional.of(Access.Role.OPERATOR);
            case ROLE_ADMIN -> Optional.of(Access.Role.ADMIN);
            case ROLE_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
        };
    }

    public static Role write(Access.Role role) {
        return Role.valueOf("ROLE_" + role.name());
    }
}
