package io.fci.node;

import io.fci.core.state.ResourceSpec;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.HandsRefused;
import java.util.Optional;

/// Runs before a resource starts again on the same owner.
public interface RestartCheck {
    /// @return why the start must fail; empty if it may go ahead
    Optional<String> obstacle(GroupClaim claim, ResourceSpec resource) throws HandsRefused;
}
