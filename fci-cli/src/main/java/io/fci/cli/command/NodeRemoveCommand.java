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
@Command(name = "remove", description = "Removes a node that is down from the cluster, and from every list of nodes. A node with a vote cannot be removed yet.", mixinStandardHelpOptions = true)
final class NodeRemoveCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private ConnectionOptions connection;

    @Parameters(paramLabel = "NODE", description = "The node.")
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
                ? "It can be done. Nothing was changed."
                : terminal.mark(true) + ShortNames.of(node) + " is no member any more.");
        return ExitCode.OK.number();
    }
}
