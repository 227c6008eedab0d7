package io.fci.core.state;

/// A point in time on the two clocks that the state knows.
///
/// @param clusterTime in milliseconds: what rules reckon with
/// @param wall the leader's clock, for people; nothing is decided by it
public record Moment(long clusterTime, long wall) {}
