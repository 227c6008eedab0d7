package io.fci.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import io.fci.v1.Event;
import io.fci.v1.IncidentSummary;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HistoryLinesTest {
    private static final String INCIDENT = "incidents/7";
    private static final List<Event> EVENTS = List.of(event(1, "n1 is lost", Event.Severity.SEVERITY_ERROR, INCIDENT),
            event(2, "db starts on n2", Event.Severity.SEVERITY_INFO, INCIDENT),
            event(3, "web is created", Event.Severity.SEVERITY_INFO, ""),
            event(4, "db failed on n2", Event.Severity.SEVERITY_WARNING, INCIDENT));
    private static final IncidentSummary SUMMARY = IncidentSummary.newBuilder().setName(INCIDENT)
            .setMessage("the summary").setState(IncidentSummary.State.STATE_FAILED)
            .setSeverity(Event.Severity.SEVERITY_ERROR).setStartTime(time(1)).setUpdateTime(time(4)).build();

    private static Event event(int second, String message, Event.Severity severity, String incident) {
        return Event.newBuilder().setRevision(6 + second).setTime(time(second)).setMessage(message)
                .setSeverity(severity).setIncident(incident)
                .build();
    }

    private static Timestamp time(int second) {
        return Timestamp.newBuilder().setSeconds(second).build();
    }

    @Test
    void anIncidentIsOneEntryWithItsFurtherProblems() {
        var lines = HistoryLines.of(EVENTS, List.of(), List.of(SUMMARY));

        assertThat(lines).hasSize(2);
        assertThat(lines.getFirst()).endsWith("web is created");
        assertThat(lines.getLast()).contains("! incident 7 (failed): the summary").endsWith("db failed on n2")
                .doesNotContain("n1 is lost", "db starts");
    }

    @Test
    void aLineNamesItsAuthorUnlessThatIsTheClusterAndOtherAuthorsAreNoRepetition() {
        var events = Stream.of("alice", "bob", "system:fci").map(
                author -> event(1, "updated", Event.Severity.SEVERITY_INFO, "").toBuilder().setAuthor(author).build());

        assertThat(HistoryLines.of(events.toList(), List.of(), List.of())).map(line -> line.replaceFirst(".*  ", ""))
                .containsExactly("updated [alice]", "updated [bob]", "updated");
        assertThat(HistoryLines.of(List.of(EVENTS.getFirst().toBuilder().setAuthor("alice").build()), List.of(),
                List.of(SUMMARY))).singleElement().asString().endsWith("the summary [alice]");
    }

    @Test
    void eventsWithoutASummaryAreShown() {
        assertThat(HistoryLines.of(EVENTS, List.of(), List.of())).hasSameSizeAs(EVENTS);
    }

    @Test
    void anIncidentWhoseEventsAreFilteredOutIsNotShown() {
        assertThat(HistoryLines.of(List.of(), List.of(), List.of(SUMMARY))).isEmpty();
    }
}
