package io.fci.client;

import io.fci.v1.Event;
import io.fci.v1.ListEventsRequest;
import io.fci.v1.ListEventsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The calls of [Events] with futures. See [AsyncClient] for threads and cancellation.
public final class AsyncEvents {
    private final Calls calls;
    private final Events events;

    AsyncEvents(Calls calls, Events events) {
        this.calls = calls;
        this.events = events;
    }

    /// Asynchronous form of [Events#list(Consumer)].
    ///
    /// @param settings sets further fields of the request
    /// @return a future of the events, newest first
    public CompletableFuture<List<Event>> list(Consumer<ListEventsRequest.Builder> settings) {
        return calls.async(events.listAction(settings));
    }

    /// Asynchronous form of [Events#listWithIncidents(Consumer)].
    ///
    /// @param settings sets further fields of the request
    /// @return a future of the events and the incidents
    public CompletableFuture<ListEventsResponse> listWithIncidents(Consumer<ListEventsRequest.Builder> settings) {
        return calls.async(events.listWithIncidentsAction(settings));
    }
}
