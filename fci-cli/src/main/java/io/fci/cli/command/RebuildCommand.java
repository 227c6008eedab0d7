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

/// `fci rebuild`.
@Command(name = "rebuild", mixinStandardHelpOptions = true, description = "Erase a node's copy of replicated"
        + " data, and clone the primary.", footer = {
                "  fci rebuild db n2"})
public final class RebuildCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private RequestOptions request;

    @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the group.")
    private String group;

    @Parameters(index = "1", paramLabel = "NODE", description = "Node whose copy is erased.")
    private String node;

    RebuildCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = connection.open()) {
            client.groups().rebuildCopy(group, node,
                    r -> r.setRequestId(request.requestId()).setValidateOnly(request.dryRun()));
        }
        terminal.line(request.dryRun()
                ? "The request is valid. Nothing was changed."
                : terminal.mark(true) + "the copy on " + ShortNames.of(node) + " will be cloned; 'fci status "
                        + ShortNames.of(group) + "' shows it.");
        return ExitCode.OK.number();
    }
}
