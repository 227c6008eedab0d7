package io.fci.testkit;

/// The node that runs a group.
///
/// @param node the node's name, such as `n1`
/// @param epoch the fencing token; every later owner of the group has a higher one
public record Owner(String node, long epoch) {}
