package io.fci.core.command;

/// A proposal with a principal that changed the state. A refused or repeated request is none.
///
/// @param wallMillis the leader's clock
public record AppliedRequest(long revision, long wallMillis, Proposal proposal) {}
