package io.fci.transport.guard;

/// How a program ended that looked whether a resource is well: by `signal` when that is not 0, else with `status`.
///
/// @param late it was ended, because its time was up
/// @param said what it printed last
public record Examined(int status, int signal, boolean late, String said) {}
