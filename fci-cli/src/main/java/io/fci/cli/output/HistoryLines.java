package io.fci.cli.output;

import com.google.protobuf.Timestamp;
import io.fci.v1.Event;
import io.fci.v1.IncidentSummary;
import io.fci.v1.Operation;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The text of `fci history`.
public final class HistoryLines {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("MM-dd HH:mm:ss.SSS", Locale.ROOT)
            .withZone(ZoneId.systemDefault());
    /// By weight.
    private static final List<String> MARKS = List.of("  ", "? ", "! ");
    private static final String DETAIL_INDENT = " ".repeat("MM-dd HH:mm:ss.SSS".length() + 5);
    private static final int MAX_DETAILS = 4;
    private static final String SYSTEM = "system:fci";

    private HistoryLines() {}

    /// @param events oldest first
    /// @param operations that have ended
    /// @param incidents each takes the place of its events, if any of them is given
    public static List<String> of(List<Event> events, List<Operation> operations, List<IncidentSummary> incidents) {
        var steps = events.stream().collect(Collectors.groupingBy(Event::getIncident));
        var shown = incidents.stream().filter(incident -> steps.containsKey(incident.getName())).toList();
        var folded = shown.stream().map(IncidentSummary::getName).collect(Collectors.toSet());
        var lines = new ArrayList<Loops.Line>();
        events.stream().filter(event -> !folded.contains(event.getIncident())).map(HistoryLines::line)
                .forEach(lines::add);
        operations.stream().filter(operation -> !folded.contains(operation.getIncident()))
                .map(operation -> new Loops.Line(instant(operation.getEndTime()), about(operation.getTargets(0)), 0,
                        "  == " + summary(operation), Loops.kindOf(operation)))
                .forEach(lines::add);
        shown.reversed().forEach(incident -> lines.add(line(incident, steps.get(incident.getName()))));
        lines.sort(Comparator.comparing(Loops.Line::time));
        // Lines of one millisecond must keep their order, because an arrow refers to the line above.
        for (int i = 0; i < lines.size(); i++) {
            var line = lines.get(i);
            lines.set(i,
                    new Loops.Line(line.time().plusNanos(i), line.about(), line.weight(), line.text(), line.kind()));
        }
        return Loops.shortened(lines, TIME::format).stream().map(line -> LineWrap.hanging(
                TIME.format(line.time()) + " " + line.text(), DETAIL_INDENT.length(), TerminalWidth.columns()))
                .toList();
    }

    private static Loops.Line line(Event event) {
        int weight = weight(event.getSeverity());
        return new Loops.Line(instant(event.getTime()), about(event.getSubject()), weight,
                MARKS.get(weight) + (event.getCause().isEmpty() ? "" : "-> ") + event.getMessage() + author(event),
                Loops.kindOf(event) + author(event));
    }

    private static String author(Event event) {
        return event.getAuthor().isEmpty() || event.getAuthor().equals(SYSTEM) ? "" : " [" + event.getAuthor() + "]";
    }

    /// At the time of its latest step, so that a loop that began hours ago is still among the last lines.
    private static Loops.Line line(IncidentSummary incident, List<Event> steps) {
        int weight = weight(incident.getSeverity());
        var start = instant(incident.getStartTime());
        var update = instant(incident.getUpdateTime());
        var text = new StringBuilder(MARKS.get(weight)).append("incident ").append(ShortNames.of(incident.getName()))
                .append(" (").append(Words.of(incident.getState()))
                .append(update.isAfter(start.plusSeconds(5)) ? ", began " + TIME.format(start) : "").append("): ")
                .append(incident.getMessage())
                .append(began(steps.getFirst(), incident) ? author(steps.getFirst()) : "");
        details(incident, steps).forEach(detail -> text.append('\n').append(DETAIL_INDENT).append(detail));
        return new Loops.Line(update, incident.getName(), weight, text.toString(), incident.getName());
    }

    /// The worst and latest problems that the summary's cause does not stand for, oldest first.
    private static List<String> details(IncidentSummary incident, List<Event> steps) {
        var kinds = new HashSet<String>();
        var first = steps.getFirst();
        if (began(first, incident)) {
            kinds.add(Loops.kindOf(first));
        }
        var problems = steps.reversed().stream()
                .filter(event -> weight(event.getSeverity()) > 0 && kinds.add(Loops.kindOf(event))).toList();
        var worst = problems.stream().sorted(Comparator.comparingInt(Event::getSeverityValue).reversed())
                .limit(MAX_DETAILS).toList();
        var lines = new ArrayList<>(
                problems.reversed().stream().filter(worst::contains).map(Event::getMessage).toList());
        if (problems.size() > worst.size()) {
            lines.add("and " + (problems.size() - worst.size()) + " more; see --steps");
        }
        return lines;
    }

    private static boolean began(Event event, IncidentSummary incident) {
        return event.getCause().isEmpty()
                && ShortNames.of(incident.getName()).equals(Long.toString(event.getRevision()));
    }

    private static int weight(Event.Severity severity) {
        return switch (severity) {
            case SEVERITY_ERROR, SEVERITY_CRITICAL -> 2;
            case SEVERITY_WARNING -> 1;
            default -> 0;
        };
    }

    /// "groups/orders" of "groups/orders/resources/web".
    private static String about(String name) {
        return name.replaceFirst("/resources/.*", "");
    }

    private static String summary(Operation operation) {
        var route = operation.getFromNode().isEmpty() || operation.getToNode().isEmpty()
                ? ""
                : " " + ShortNames.of(operation.getFromNode()) + " -> " + ShortNames.of(operation.getToNode());
        var steps = operation.getStepsList().stream()
                .map(step -> step.getAction().name().replaceFirst("^ACTION_", "").toLowerCase(Locale.ROOT) + " "
                        + step.getTarget() + " " + DurationText.exact(step.getElapsed())
                        + (step.hasFailure() ? " (" + step.getFailure().getMessage() + ")" : ""))
                .collect(Collectors.joining(", "));
        return Words.of(operation.getKind()) + " " + operation.getTargetsList().stream().map(ShortNames::of)
                .collect(Collectors.joining(",")) + route + because(operation) + " " + Words.of(operation.getState())
                + (operation.hasOutage() ? ", outage " + DurationText.exact(operation.getOutage()) : "")
                + (steps.isEmpty() ? "" : ": " + steps)
                + StepLines.timeBetweenSteps(operation).map(time -> "; between steps " + time).orElse("");
    }

    /// Events say why, but there may be no room for them any more.
    private static String because(Operation operation) {
        return operation.getKind() == Operation.Kind.KIND_FAILOVER ? " (" + operation.getMessage() + ")" : "";
    }

    public static Instant instant(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
    }
}
