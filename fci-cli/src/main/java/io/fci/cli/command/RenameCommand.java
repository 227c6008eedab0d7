package io.fci.cli.command;

import io.fci.cli.option.ConnectionOptions;
import io.fci.cli.option.RequestOptions;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.ShortNames;
import io.fci.cli.output.SpecWarnings;
import io.fci.cli.output.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `fci rename`.
@Command(name = "rename", mixinStandardHelpOptions = true, description = {
        "Rename an offline group.",
        "The configuration is unchanged. Earlier events remain under the old name."}, footer = "  fci rename orders orders-eu")
public final class RenameCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private ConnectionOptions connection;

    @Parameters(index = "0", paramLabel = "GROUP", description = "Current name of the group.")
    private String group;

    @Parameters(index = "1", paramLabel = "NAME", description = "New name of the group.")
    private String name;

    @Mixin
    private RequestOptions request;

    RenameCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = connection.open()) {
            var renamed = client.groups().rename(group, r -> r.setNewName(name)
                    .setRequestId(request.requestId()).setValidateOnly(request.dryRun()));
            SpecWarnings.print(terminal, name, renamed.getStatus().getSpecWarningsList());
        }
        terminal.line(request.dryRun()
                ? "The request is valid. Nothing was changed."
                : terminal.mark(true) + ShortNames.of(group) + " was renamed to " + ShortNames.of(name) + ".");
        return ExitCode.OK.number();
    }
}
