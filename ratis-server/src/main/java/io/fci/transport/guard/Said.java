package io.fci.transport.guard;

/// What the program of a resource says of itself.
///
/// @param well it is ready, and said lately that it lives if it has to
/// @param words for people
public record Said(boolean well, String words) {}
