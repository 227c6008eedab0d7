package io.fci.guard.host;

/// Whether the lease is valid and the epoch is not closed: asked right before something changes the world.
public interface Check {
    void now() throws RefusedException;
}
