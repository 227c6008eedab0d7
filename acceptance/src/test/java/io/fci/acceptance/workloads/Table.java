package io.fci.acceptance.workloads;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The rows in Markdown.
final class Table {
    private static final List<String> FIGURES = List.of("outage, ms", "kills on the owner", "kills of standbys",
            "self-fences", "lost writes", "overlap");
    private static final int MAX_REASON_LENGTH = 300;

    private final List<String> lines = new ArrayList<>(
            List.of(line("service", "event", FIGURES, "result"), "|---".repeat(FIGURES.size() + 3) + "|"));

    void add(Row row) {
        var overlap = (row.overlaps().isEmpty() ? "none" : "" + row.overlaps().size()) + row.ranAfterPause()
                .map(time -> " (the paused owner ran for " + time.toMillis() + " ms after it woke)").orElse("");
        var figures = List.of("" + row.outage().toMillis(), "" + row.kills().onOwner(), "" + row.kills().onStandbys(),
                row.selfFencedNodes().isEmpty() ? "none" : String.join(" ", row.selfFencedNodes()),
                row.writes().map(writes -> writes.lost() + " of " + writes.acknowledged()).orElse("-"), overlap);
        var violations = row.violations();
        lines.add(line(Names.of(row.service()), Names.of(row.event()), figures,
                violations.isEmpty() ? "passed" : "FAILED: " + String.join("; ", violations)));
    }

    void addUnmeasured(Service service, Event event, Throwable failure) {
        var reason = String.valueOf(failure.getMessage()).replaceAll("[\\s|]+", " ").strip();
        lines.add(line(Names.of(service), Names.of(event), Collections.nCopies(FIGURES.size(), "?"),
                "FAILED, not measured: " + reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH))));
    }

    private static String line(String service, String event, List<String> figures, String result) {
        return "| " + String.join(" | ", service, event, String.join(" | ", figures), result) + " |";
    }

    String lastLine() {
        return lines.getLast();
    }

    String text() {
        return String.join("\n", lines) + "\n";
    }
}
