package io.fci.cli.command;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/// `fci user`.
@Command(name = "user", subcommands = {UserAddCommand.class, UserListCommand.class,
        UserRevokeCommand.class}, synopsisSubcommandLabel = "COMMAND", mixinStandardHelpOptions = true, description = "Add, list and revoke users.", footer = {
                "  fci user add alice --role operator", "  fci user list"})
public final class UserCommand implements Runnable {
    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(),
                "missing subcommand: add, list or revoke; see fci user --help");
    }
}
