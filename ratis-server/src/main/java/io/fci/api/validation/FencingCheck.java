package io.fci.api.validation;

import io.fci.core.state.Fencing;
import java.util.Optional;

/// Whether a device could be used, as far as the asked node can tell. Asked so that a mistake is told to whoever makes it:
/// what the agents of other nodes say is found out by their tests.
public interface FencingCheck {
    FencingCheck NONE = (device, stored) -> Optional.empty();

    /// One sentence: why the device cannot work; empty: nothing is wrong with it, or this node cannot tell.
    ///
    /// @param stored the device of this name that it replaces
    Optional<String> objection(Fencing.Device device, Optional<Fencing.Device> stored);
}
