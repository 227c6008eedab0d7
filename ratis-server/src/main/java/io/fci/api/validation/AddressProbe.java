package io.fci.api.validation;

import io.fci.core.state.GroupSpec;
import io.fci.core.state.ResourceKind;
import java.util.List;
import java.util.Optional;

/// Who has an address now, as the network of this node tells.
public interface AddressProbe {
    /// Knows nothing: for nodes that carry no addresses.
    AddressProbe NONE = address -> Optional.empty();

    /// A sentence that says who answered; empty: nobody did, or this node is not in that network and cannot tell. Bounded
    /// in time, may block.
    Optional<String> conflict(ResourceKind.Address address);

    /// A sentence that says that no node that may run the group has the interface by the name that the address is to be on; empty: one has, or
    /// may have. Bounded in time, may block.
    default Optional<String> withoutInterface(GroupSpec spec, ResourceKind.Address address) {
        return Optional.empty();
    }

    /// What this node's files of these systemd units give reason to warn of. Bounded in time, may block.
    default List<String> unitWarnings(List<String> units) {
        return List.of();
    }
}
