package io.fci.cli.command;

import com.google.protobuf.Timestamp;
import io.fci.cli.option.DurationConverter;
import io.fci.cli.output.DurationText;
import io.fci.cli.output.HistoryLines;
import io.fci.cli.output.Json;
import io.fci.cli.output.ShortNames;
import io.fci.v1.Event;
import io.fci.v1.ListEventsResponse;
import io.fci.v1.Operation;
import io.fci.v1.ReadOptions.Consistency;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `fci history`.
@Command(name = "history", mixinStandardHelpOptions = true, description = {
        "List events, oldest first.",
        "A crash, a drain or a crash loop is one entry. The history of a group or node shows each step.",
        "Marks: ! error, ? warning, -> consequence, == finished operation, [NAME] author."}, footer = {
                "  fci history orders --since 2h",
                "  fci history nodes/n1 --severity warning",
                "  fci history --author alice"})
public final class HistoryCommand extends FormattedCommand {
    @Parameters(arity = "0..1", paramLabel = "GROUP", defaultValue = "", description = "Show only this group, or a node given as nodes/NODE. Default: all events.")
    private String subject;

    @Option(names = "--since", paramLabel = "TIME", converter = DurationConverter.class, description = "Show only events newer than this, such as 10m or 2h.")
    private Duration since;

    @Option(names = "--severity", paramLabel = "LEVEL", defaultValue = "info", description = "Minimum severity: info, warning, error or critical. Default: ${DEFAULT-VALUE}.")
    private Level severity;

    @Option(names = "--author", paramLabel = "NAME", defaultValue = "", description = "Show only what this user"
            + " caused, or with system:fci what FCI did by itself.")
    private String author;

    @Option(names = "--steps", description = "Show every step of each incident, with its duration.")
    private boolean steps;

    @Option(names = "--local", description = "Read one node's state, which may be stale. Works without quorum.")
    private boolean local;

    enum Level {
        INFO, WARNING, ERROR, CRITICAL
    }

    @Override
    void run() {
        var history = history();
        var events = history.getEventsList().reversed();
        switch (output.format()) {
            case JSON -> events.forEach(event -> terminal.line(Json.text(event)));
            case NAME -> events.forEach(event -> terminal.line(ShortNames.of(event.getName())));
            case TABLE -> text(history).forEach(terminal::line);
        }
    }

    private String target() {
        return subject.isEmpty() || subject.contains("/") ? subject : "groups/" + subject;
    }

    private ListEventsResponse history() {
        return client().events().listWithIncidents(r -> {
            if (!subject.isEmpty()) {
                r.addSubjects(target());
            }
            if (local) {
                r.getReadBuilder().setConsistency(Consistency.CONSISTENCY_LOCAL);
            }
            r.setAuthor(author);
            from().ifPresent(r::setSince);
            r.setMinSeverity(Event.Severity.valueOf("SEVERITY_" + severity));
        });
    }

    private Optional<Timestamp> from() {
        return Optional.ofNullable(since).map(past -> Instant.now().minus(past))
                .map(at -> Timestamp.newBuilder().setSeconds(at.getEpochSecond()).setNanos(at.getNano()).build());
    }

    /// The history of one group, node or author shows every step.
    private List<String> text(ListEventsResponse history) {
        var lines = HistoryLines.of(history.getEventsList().reversed(),
                severity == Level.INFO && !local && author.isEmpty() ? operations() : List.of(),
                steps || !subject.isEmpty() || !author.isEmpty() ? List.of() : history.getIncidentsList());
        return lines.isEmpty() ? List.of(nothing()) : lines;
    }

    /// An empty span of time says nothing about what is remembered.
    private String nothing() {
        var events = "no events" + (author.isEmpty() ? "" : " by " + author);
        if (since == null && severity == Level.INFO) {
            return events + " are recorded" + (subject.isEmpty() ? "" : " for " + subject);
        }
        var filter = severity == Level.INFO
                ? ""
                : " of severity " + severity.name().toLowerCase(Locale.ROOT)
                        + (severity == Level.CRITICAL ? "" : " or higher");
        // The loss of a group's owner and a conflict on its address are events of the node.
        return events + filter + " are recorded" + (subject.isEmpty() ? "" : " for " + subject)
                + (since == null ? "" : " in the last " + DurationText.ago(since))
                + (target().startsWith("groups/") ? "; omit the name to include node failures and warnings" : "");
    }

    private List<Operation> operations() {
        var oldest = from().map(HistoryLines::instant).orElse(Instant.EPOCH);
        return client().operations().list(target()).stream()
                .filter(Operation::hasEndTime)
                .filter(o -> !HistoryLines.instant(o.getEndTime()).isBefore(oldest))
                .toList();
    }
}
