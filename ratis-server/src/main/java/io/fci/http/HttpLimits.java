package io.fci.http;

import java.time.Duration;

/// What clients may use of the listener.
///
/// @param request time for the next request to arrive completely, including the handshake
/// @param write time for the client to take one response, or one message of a stream
/// @param calls unary API calls in progress
record HttpLimits(int connections, Duration request, Duration write, int calls, int streams) {
    static final HttpLimits DEFAULT = new HttpLimits(256, Duration.ofSeconds(20), Duration.ofSeconds(30), 16, 32);

    static final int MAX_LINE_BYTES = 2 << 10;
    static final int MAX_HEADER_BYTES = 16 << 10;
    static final int MAX_BODY_BYTES = 64 << 10;
    /// Of all large responses that clients have not taken yet.
    static final int MAX_PENDING_BYTES = 24 << 20;
    static final int MAX_OVERVIEWS = 8;

    /// API calls, streams and overviews cannot occupy the threads that metrics and files need.
    int workers() {
        return calls + streams + MAX_OVERVIEWS + 16;
    }
}
