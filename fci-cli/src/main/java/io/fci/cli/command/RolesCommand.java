package io.fci.cli.command;

import io.fci.cli.option.ConnectionOptions;
import io.fci.cli.option.RequestOptions;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `fci roles`.
@Command(name = "roles", mixinStandardHelpOptions = true, description = {
        "Refuse or accept certificates that are not listed as users.",
        "While roles are off, every unlisted certificate that the CA signed has full access. Listed users are always"
                + " limited to their role."}, footer = "  fci roles on")
public final class RolesCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private ConnectionOptions connection;

    @Parameters(paramLabel = "on|off", description = "Whether only nodes and listed users have access.")
    private String mode;

    @Option(names = "--force", description = "Turn roles on even if that locks out your own certificate.")
    private boolean force;

    @Mixin
    private RequestOptions request;

    RolesCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (!mode.equals("on") && !mode.equals("off")) {
            throw new IllegalArgumentException("'" + mode + "' is not on or off");
        }
        boolean on = mode.equals("on");
        try (var client = connection.open()) {
            client.users().setRoles(on,
                    r -> r.setForce(force).setRequestId(request.requestId()).setValidateOnly(request.dryRun()));
        }
        terminal.line(request.dryRun() ? "The request is valid. Nothing was changed." : terminal.mark(true) + mode(on));
        return ExitCode.OK.number();
    }

    static String mode(boolean on) {
        return on
                ? "Roles are on: only nodes and listed users have access."
                : "Roles are off: every unlisted certificate that the CA signed has full access.";
    }
}
