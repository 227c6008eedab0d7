package io.fci.transport.guard;

import java.util.Optional;

/// Where a node sees an address, as hardware addresses like `02:00:00:00:00:01`.
///
/// @param answers who answers for it on the wire; empty: nobody does
/// @param remembered where the node's kernel would send packets for it; empty: it would ask first
public record Seen(Optional<String> answers, Optional<String> remembered) {}
