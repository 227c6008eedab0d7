package io.fci.transport.guard;

/// What the log says of one node's lease: every incarnation below this one is over, and this one itself when `over`. A node
/// that never had an incarnation stands at 0.
public record LeaseStanding(String node, long incarnation, boolean over) {}
