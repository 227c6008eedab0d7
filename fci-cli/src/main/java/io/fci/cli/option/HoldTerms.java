package io.fci.cli.option;

import com.google.protobuf.Duration;
import io.fci.cli.output.DurationText;
import java.util.Optional;
import picocli.CommandLine.Option;

/// Why and for how long, of maintenance and locks.
public final class HoldTerms {
    @Option(names = {"-c",
            "--comment"}, paramLabel = "TEXT", defaultValue = "", description = "Why; shown wherever it is.")
    private String reason;

    @Option(names = "--for", paramLabel = "TIME", description = "It ends by itself after this long (30m, 2h). Default: never.")
    private String length;

    @Option(names = "--dry-run", description = "Check, and change nothing.")
    private boolean dryRun;

    @Option(names = "--request-id", paramLabel = "UUID", defaultValue = "", description = "Of an earlier call that got no answer: it is done once.")
    private String requestId;

    public String reason() {
        return reason;
    }

    public boolean dryRun() {
        return dryRun;
    }

    public String requestId() {
        return requestId;
    }

    public Optional<Duration> duration() {
        return Optional.ofNullable(length).map(DurationText::parse).map(d -> Duration.newBuilder()
                .setSeconds(d.toSeconds()).setNanos(d.toNanosPart()).build());
    }

    /// How it ends, to follow what it is.
    public String until(String command) {
        return length == null ? ", until " + command + "." : " for " + length + ", or until " + command + ".";
    }
}
