package io.fci.node;

import io.fci.core.state.ResourceSpec;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.HandsRefused;
import java.util.Optional;

/// Runs before a resource starts again on the same owner.
public interface RestartCheck {
    /// @param again false for the first start of an epoch, which has waited for the cluster's probes
    /// @return why the start must fail; empty if it may go ahead
    Optional<String> obstacle(GroupClaim claim, ResourceSpec resource, boolean again) throws HandsRefused;
}
