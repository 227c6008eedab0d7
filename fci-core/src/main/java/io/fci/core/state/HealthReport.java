package io.fci.core.state;

/// What the health checks of a resource said last that was news.
///
/// @param well whether all were passed
/// @param words of the check that matters, with what it answered
/// @param sinceWall the leader's clock when it was told, for people
public record HealthReport(boolean well, String words, long sinceWall) {}
