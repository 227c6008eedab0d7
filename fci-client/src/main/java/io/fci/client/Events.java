package io.fci.client;

import io.fci.v1.Event;
import io.fci.v1.HistoryServiceGrpc;
import io.fci.v1.ListEventsRequest;
import io.fci.v1.ListEventsResponse;
import io.fci.v1.PageRequest;
import java.util.List;
import java.util.function.Consumer;

/// Calls for the recent events of the cluster.
public final class Events {
    /// As many as a cluster remembers.
    private static final int PAGE = 1_000;

    private final Calls calls;

    Events(Calls calls) {
        this.calls = calls;
    }

    /// Lists events.
    ///
    /// @param settings sets further fields of the request
    /// @return the events, newest first
    public List<Event> list(Consumer<ListEventsRequest.Builder> settings) {
        return calls.block(listAction(settings));
    }

    /// Lists events together with the summaries of incidents. A cluster below feature level 4 has no incidents.
    ///
    /// @param settings sets further fields of the request
    /// @return the events and the incidents of one revision, newest first
    public ListEventsResponse listWithIncidents(Consumer<ListEventsRequest.Builder> settings) {
        return calls.block(listWithIncidentsAction(settings));
    }

    Action<ListEventsResponse> listWithIncidentsAction(Consumer<ListEventsRequest.Builder> settings) {
        return read(settings.andThen(request -> request.setIncludeIncidents(true)));
    }

    Action<List<Event>> listAction(Consumer<ListEventsRequest.Builder> settings) {
        return read(settings).map(ListEventsResponse::getEventsList);
    }

    private Action<ListEventsResponse> read(Consumer<ListEventsRequest.Builder> settings) {
        var request = ListEventsRequest.newBuilder().setPage(PageRequest.newBuilder().setPageSize(PAGE));
        settings.accept(request);
        return calls.read(HistoryServiceGrpc.getListEventsMethod(), request.build());
    }
}
