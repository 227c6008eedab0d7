package io.fci.core.reconcile;

import io.fci.core.state.ResourceSpec;

/// What a daemon writes down of a resource that it has started, for the next one on the same machine to go on with it.
///
/// @param spec as it was started, with those checks that it has passed
/// @param ready it is online; otherwise it runs, and has not passed every check yet
public record Memo(ResourceSpec spec, int attempt, boolean ready) {}
