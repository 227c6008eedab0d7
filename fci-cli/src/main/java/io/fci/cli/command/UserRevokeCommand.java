package io.fci.cli.command;

import io.fci.cli.option.ConnectionOptions;
import io.fci.cli.option.RequestOptions;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `fci user revoke`.
@Command(name = "revoke", mixinStandardHelpOptions = true, description = {"Revoke a user's key and close its streams.",
        "The key cannot be listed again. The name can, with a new key."}, footer = "  fci user revoke alice")
final class UserRevokeCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private ConnectionOptions connection;

    @Parameters(paramLabel = "NAME", description = "User to revoke.")
    private String name;

    @Mixin
    private RequestOptions request;

    UserRevokeCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = connection.open()) {
            client.users().revoke(name, r -> r.setRequestId(request.requestId()).setValidateOnly(request.dryRun()));
        }
        terminal.line(request.dryRun()
                ? "The request is valid. Nothing was changed."
                : terminal.mark(true) + name + " is revoked.");
        return ExitCode.OK.number();
    }
}
