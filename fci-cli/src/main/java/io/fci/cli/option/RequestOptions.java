package io.fci.cli.option;

import picocli.CommandLine.Option;

/// Options of every command that changes the cluster.
public final class RequestOptions {
    @Option(names = "--dry-run", description = "Validate the request without changing anything.")
    private boolean dryRun;

    @Option(names = "--request-id", paramLabel = "ID", defaultValue = "", description = "Idempotency key: a retry with the same ID returns the first result and changes nothing.")
    private String requestId;

    public boolean dryRun() {
        return dryRun;
    }

    public String requestId() {
        return requestId;
    }
}
