package io.fci.cli.command;

import com.google.protobuf.Timestamp;
import io.fci.cli.option.ConnectionOptions;
import io.fci.cli.option.DurationConverter;
import io.fci.cli.output.DurationText;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Json;
import io.fci.cli.output.Loops;
import io.fci.cli.output.Output;
import io.fci.cli.output.ShortNames;
import io.fci.cli.output.Terminal;
import io.fci.cli.output.Words;
import io.fci.client.FciClient;
import io.fci.v1.Event;
import io.fci.v1.Operation;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `fci history`.
@Command(name = "history", mixinStandardHelpOptions = true, description = {
        "List events, oldest first.",
        "Each change of owner is shown with its steps and their durations."}, footer = {
                "  fci history orders --since 2h",
                "  fci history nodes/n1 --severity warning"})
public final class HistoryCommand implements Callable<Integer> {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("MM-dd HH:mm:ss.SSS", Locale.ROOT)
            .withZone(ZoneId.systemDefault());

    /// By weight.
    private static final List<String> MARKS = List.of("  ", "? ", "! ");

    private final Terminal terminal;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    @Parameters(arity = "0..1", paramLabel = "GROUP", defaultValue = "", description = "Show only this group, or a node given as nodes/NODE. Default: all events.")
    private String subject;

    @Option(names = "--since", paramLabel = "TIME", converter = DurationConverter.class, description = "Show only events newer than this, such as 10m or 2h.")
    private Duration since;

    @Option(names = "--severity", paramLabel = "LEVEL", defaultValue = "info", description = "Minimum severity: info, warning, error or critical. Default: ${DEFAULT-VALUE}.")
    private Level severity;

    enum Level {
        INFO, WARNING, ERROR, CRITICAL
    }

    HistoryCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = connection.open()) {
            var events = events(client);
            switch (output.format()) {
                case JSON -> events.forEach(event -> terminal.line(Json.text(event)));
                case NAME -> events.forEach(event -> terminal.line(ShortNames.of(event.getName())));
                case TABLE -> story(client, events).forEach(terminal::line);
            }
        }
        return ExitCode.OK.number();
    }

    private String target() {
        return subject.isEmpty() || subject.contains("/") ? subject : "groups/" + subject;
    }

    private List<Event> events(FciClient client) {
        return client.events().list(r -> {
            if (!subject.isEmpty()) {
                r.addSubjects(target());
            }
            from().ifPresent(r::setSince);
            r.setMinSeverity(Event.Severity.valueOf("SEVERITY_" + severity));
        }).reversed();
    }

    private Optional<Timestamp> from() {
        return Optional.ofNullable(since).map(past -> Instant.now().minus(past))
                .map(at -> Timestamp.newBuilder().setSeconds(at.getEpochSecond()).setNanos(at.getNano()).build());
    }

    private List<String> story(FciClient client, List<Event> events) {
        var lines = new ArrayList<Loops.Line>();
        for (var event : events) {
            int weight = switch (event.getSeverity()) {
                case SEVERITY_ERROR, SEVERITY_CRITICAL -> 2;
                case SEVERITY_WARNING -> 1;
                default -> 0;
            };
            lines.add(new Loops.Line(instant(event.getTime()), about(event.getSubject()), weight, MARKS.get(weight)
                    + (event.getCause().isEmpty() ? "" : "-> ") + event.getMessage(), Loops.kindOf(event)));
        }
        if (severity == Level.INFO) {
            operations(client).forEach(operation -> lines.add(new Loops.Line(instant(operation.getEndTime()),
                    about(operation.getTargets(0)), 0, "  == " + summary(operation), Loops.kindOf(operation))));
        }
        lines.sort(Comparator.comparing(Loops.Line::time));
        if (lines.isEmpty()) {
            return List.of(nothing());
        }
        return Loops.shortened(lines, TIME::format).stream().map(line -> TIME.format(line.time()) + " " + line.text())
                .toList();
    }

    /// "groups/orders" of "groups/orders/resources/web".
    private static String about(String name) {
        return name.replaceFirst("/resources/.*", "");
    }

    /// An empty span of time says nothing about what is remembered.
    private String nothing() {
        if (since == null && severity == Level.INFO) {
            return "no events are recorded" + (subject.isEmpty() ? "" : " for " + subject);
        }
        var filter = severity == Level.INFO
                ? ""
                : " of severity " + severity.name().toLowerCase(Locale.ROOT)
                        + (severity == Level.CRITICAL ? "" : " or higher");
        // The loss of a group's owner and a conflict on its address are events of the node.
        return "no events" + filter + " are recorded" + (subject.isEmpty() ? "" : " for " + subject)
                + (since == null ? "" : " in the last " + DurationText.ago(since))
                + (target().startsWith("groups/") ? "; omit the name to include node failures and warnings" : "");
    }

    private List<Operation> operations(FciClient client) {
        var oldest = from().map(HistoryCommand::instant).orElse(Instant.EPOCH);
        return client.operations().list(target()).stream()
                .filter(Operation::hasEndTime)
                .filter(o -> !instant(o.getEndTime()).isBefore(oldest))
                .toList();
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
                + (steps.isEmpty() ? "" : ": " + steps);
    }

    /// Events say why, but there may be no room for them any more.
    private static String because(Operation operation) {
        return operation.getKind() == Operation.Kind.KIND_FAILOVER ? " (" + operation.getMessage() + ")" : "";
    }

    private static Instant instant(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
    }
}
