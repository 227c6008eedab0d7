package io.fci.node;

import io.fci.core.state.ResourceSpec;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.HandsRefused;
import java.util.Optional;

/// Runs just before a resource starts on this node.
public interface StartCheck {
    /// Blocks for a bounded time.
    ///
    /// @return why the start must fail; empty if it may go ahead
    Optional<String> obstacle(GroupClaim claim, ResourceSpec resource) throws HandsRefused;

    /// For a start that other resources wait behind. False also if the answer does not come soon.
    default boolean allowsQuickStart(GroupClaim claim, ResourceSpec resource) {
        try {
            return obstacle(claim, resource).isEmpty();
        } catch (HandsRefused e) {
            // The resource's own step repeats the check and reports the refusal.
            return false;
        }
    }
}
