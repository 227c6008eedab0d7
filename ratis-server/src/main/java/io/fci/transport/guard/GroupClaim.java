package io.fci.transport.guard;

/// In whose name the hands act: this node's incarnation, and the epoch under which it owns the group.
public record GroupClaim(long incarnation, String group, long epoch) {}
