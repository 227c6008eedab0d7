package io.fci.api.service;

import io.fci.api.call.Consensus;
import io.fci.api.call.Pages;
import io.fci.api.call.Statuses;
import io.fci.api.call.UnaryCalls;
import io.fci.api.codec.ApiNames;
import io.fci.api.codec.EventWriter;
import io.fci.api.codec.IncidentWriter;
import io.fci.api.codec.Timestamps;
import io.fci.core.explain.IncidentSummaries;
import io.fci.core.state.Event;
import io.fci.core.state.Event.Severity;
import io.fci.core.state.Names;
import io.fci.core.state.State;
import io.fci.v1.HistoryServiceGrpc;
import io.fci.v1.ListEventsRequest;
import io.fci.v1.ListEventsResponse;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// HistoryService: what happened, as every node remembers it.
public final class HistoryCalls extends HistoryServiceGrpc.HistoryServiceImplBase {
    private static final int MOST_SUBJECTS = 100;
    private static final int MAX_INCIDENTS = 200;

    private final UnaryCalls answers;
    private final Consensus consensus;

    public HistoryCalls(UnaryCalls answers, Consensus consensus) {
        this.answers = answers;
        this.consensus = consensus;
    }

    @Override
    public void listEvents(ListEventsRequest request, StreamObserver<ListEventsResponse> caller) {
        answers.unary(caller, () -> {
            var subjects = subjects(request.getSubjectsList());
            var least = severity(request);
            long since = request.hasSince() ? Timestamps.millis(request.getSince()) : 0;
            var state = consensus.read(request.getRead());
            var matching = newestFirst(state, request.getPage().getPageToken()).stream()
                    .filter(e -> about(e.getValue(), subjects))
                    .filter(e -> e.getValue().severity().compareTo(least) >= 0)
                    .filter(e -> e.getValue().wallMillis() >= since)
                    .filter(e -> request.getAuthor().isEmpty() || request.getAuthor().equals(e.getValue().author()))
                    .toList();
            var page = Pages.of(request.getPage(), matching, e -> Long.toString(e.getKey()),
                    e -> EventWriter.write(e.getValue()), Pages.historyBytes(request.getPage()));
            var response = ListEventsResponse.newBuilder()
                    .setHeader(consensus.header(state.revision()))
                    .setNextPageToken(page.nextToken());
            if (request.getIncludeIncidents()) {
                IncidentSummaries.latest(state, MAX_INCIDENTS).stream().map(IncidentWriter::write)
                        .forEach(response::addIncidents);
            }
            return response.addAllEvents(page.items()).build();
        });
    }

    private static List<Map.Entry<Long, Event>> newestFirst(State state, String token) {
        if (!token.isEmpty() && !token.matches("[0-9]{1,18}")) {
            throw Statuses.invalid("page.page_token", "page token '" + Names.abbreviate(token)
                    + "' was not issued by this cluster");
        }
        var events = token.isEmpty() ? state.events() : state.events().headMap(Long.parseLong(token));
        return List.copyOf(new TreeMap<>(events).descendingMap().entrySet());
    }

    private static List<String> subjects(List<String> given) {
        if (given.size() > MOST_SUBJECTS) {
            throw Statuses.invalid("subjects", given.size() + " subjects are too many; the maximum is "
                    + MOST_SUBJECTS);
        }
        return given.stream().map(subject -> ApiNames.of(ApiNames.about("subjects", subject))).toList();
    }

    /// About it, about what is below it, or seen on it.
    private static boolean about(Event event, List<String> subjects) {
        return subjects.isEmpty() || subjects.stream().anyMatch(subject -> event.subject().equals(subject)
                || event.subject().startsWith(subject + "/") || event.subject().startsWith(subject + "@")
                || event.node().map(ApiNames::of).filter(subject::equals).isPresent());
    }

    private static Severity severity(ListEventsRequest request) {
        return switch (request.getMinSeverity()) {
            case SEVERITY_UNSPECIFIED, SEVERITY_DEBUG, SEVERITY_INFO -> Severity.INFO;
            case SEVERITY_WARNING -> Severity.WARNING;
            case SEVERITY_ERROR -> Severity.ERROR;
            case SEVERITY_CRITICAL -> Severity.CRITICAL;
            case UNRECOGNIZED -> throw Statuses.invalid("min_severity", "min_severity has the value "
                    + request.getMinSeverityValue() + ", which this version does not know");
        };
    }
}
