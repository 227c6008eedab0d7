package io.fci.cli.command;

import io.fci.cli.option.ConnectionOptions;
import io.fci.cli.option.RequestOptions;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.ShortNames;
import io.fci.cli.output.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `fci node remove`.
@Command(name = "remove", mixinStandardHelpOptions = true, description = {
        "Remove a node from the cluster. Always fails in this release.",
        "Only a non-voting node that is down can be removed, and every node votes. Use 'fci drain"
                + " NODE' to take a node out of service, or replace its machine."}, footer = "  fci node remove n3 --dry-run")
final class NodeRemoveCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private ConnectionOptions connection;

    @Parameters(paramLabel = "NODE", description = "Node to remove.")
    private String node;

    @Mixin
    private RequestOptions request;

    NodeRemoveCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = connection.open()) {
            client.nodes().remove(node, r -> r.setRequestId(request.requestId())
                    .setValidateOnly(request.dryRun()));
        }
        terminal.line(request.dryRun()
                ? "The request is valid. Nothing was changed."
                : terminal.mark(true) + ShortNames.of(node) + " was removed from the cluster.");
        return ExitCode.OK.number();
    }
}
