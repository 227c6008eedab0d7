package io.fci.http;

import io.fci.api.codec.ClusterHealthWriter;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/// Answers with everything that the dashboard's first view needs, from one revision of this node's state. The page
/// then watches from the next revision. The response is sent in chunks, so its size does not matter to the heap.
final class OverviewEndpoint {
    static final String PATH = "/overview";

    private final HttpService.Backend backend;
    private final Duration timeLimit;
    private final Semaphore readers = new Semaphore(HttpLimits.MAX_OVERVIEWS);
    /// All readers together take one processor at most.
    private final Lock writing = new ReentrantLock(true);

    OverviewEndpoint(HttpService.Backend backend, HttpLimits limits) {
        this.backend = backend;
        timeLimit = limits.write();
    }

    /// Blocks until the client has taken the response.
    void send(HttpExchange exchange, LoginEndpoints.Session session) {
        if (!readers.tryAcquire()) {
            exchange.send(JsonReplies.busy("this node is sending too many overviews"));
            return;
        }
        var deadline = exchange.abortAfter(timeLimit);
        try {
            var state = backend.journal().state();
            var writer = new OverviewWriter(state, backend.api().dashboard().header(state.revision()),
                    ClusterHealthWriter.write(backend.api().clusterHealth().local(state)), session);
            exchange.startStream(HttpReply.JSON);
            while (!writer.isFinished() && exchange.isConnected() && !exchange.method().equals("HEAD")) {
                exchange.stream(nextChunk(writer));
            }
            exchange.finish(new byte[0]);
        } finally {
            deadline.cancel(false);
            readers.release();
        }
    }

    private byte[] nextChunk(OverviewWriter writer) {
        writing.lock();
        try {
            return writer.nextChunk();
        } finally {
            writing.unlock();
        }
    }
}
