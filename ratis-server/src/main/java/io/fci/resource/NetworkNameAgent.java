package io.fci.resource;

import io.fci.transport.guard.ResourceStart;
import java.util.Optional;

/// A name is answered by every node from the committed state, so there is nothing to do on the owner: it is online as soon
/// as the addresses it depends on are.
final class NetworkNameAgent implements Agent {
    @Override
    public void start() {}

    @Override
    public Optional<ResourceStart> prepareStart() {
        return Optional.empty();
    }

    @Override
    public void stop() {}

    @Override
    public void check() {}
}
