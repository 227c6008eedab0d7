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

/// `fci rename`.
@Command(name = "rename", description = "Gives a group that is offline another name. Everything else of it stays; what it did before stays on record under its former name.", mixinStandardHelpOptions = true)
public final class RenameCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private ConnectionOptions connection;

    @Parameters(index = "0", paramLabel = "GROUP", description = "What it is called now.")
    private String group;

    @Parameters(index = "1", paramLabel = "NAME", description = "What it is called from then on.")
    private String name;

    @Mixin
    private RequestOptions request;

    RenameCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = connection.open()) {
            client.groups().rename(group, r -> r.setNewName(name)
                    .setRequestId(request.requestId()).setValidateOnly(request.dryRun()));
        }
        terminal.line(request.dryRun()
                ? "It can be done. Nothing was changed."
                : terminal.mark(true) + ShortNames.of(group) + " is called " + ShortNames.of(name) + " from now on.");
        return ExitCode.OK.number();
    }
}
