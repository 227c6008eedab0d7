package io.fci.cli.command;

import io.fci.cli.option.OperationOptions;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.OperationResult;
import io.fci.cli.output.ShortNames;
import io.fci.cli.output.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `fci clear`.
@Command(name = "clear", mixinStandardHelpOptions = true, description = "Reset the failure counts of a group and retry its failed resources.", footer = {
        "  fci clear orders",
        "  fci clear orders process"})
public final class ClearCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private OperationOptions options;

    @Parameters(paramLabel = "GROUP", description = "Name of the group.")
    private String group;

    @Parameters(index = "1", arity = "0..1", paramLabel = "RESOURCE", defaultValue = "", description = "Clear only this resource.")
    private String resource;

    ClearCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = options.open()) {
            var handle = client.groups().clear(group, r -> r.setResource(resource)
                    .setRequestId(options.requestId())
                    .setValidateOnly(options.dryRun()));
            var done = "the failures of " + ShortNames.of(group) + (resource.isEmpty() ? "" : "/" + resource)
                    + " are cleared";
            if (handle.isEmpty()) {
                terminal.line(options.dryRun()
                        ? "The request is valid. Nothing was changed."
                        : terminal.mark(true) + done + (client.groups().get(group).getStatus().getCopiesCount() > 0
                                ? "; copies that had failed start again."
                                : "; nothing had to start."));
                return ExitCode.OK.number();
            }
            var ended = options.follow(client, handle.get(), terminal);
            OperationResult.show(ended, terminal, options.format(),
                    () -> terminal.mark(true) + done + ", and it is online.");
        }
        return ExitCode.OK.number();
    }
}
