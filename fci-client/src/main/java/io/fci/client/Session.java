package io.fci.client;

import java.time.Duration;

/// What all calls and streams of one client share.
///
/// @param preferred the endpoint that calls use until it fails
/// @param budget the time limit of one call with its retries
record Session(ActionRunner runner, Channels channels, Cluster cluster, EndpointCursor preferred, Duration budget,
        Duration perAttempt, UnansweredRequests unanswered) {}
