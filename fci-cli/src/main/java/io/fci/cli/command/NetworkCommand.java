package io.fci.cli.command;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/// `fci network`: what addresses can be put where.
@Command(name = "network", subcommands = {
        NetworkListCommand.class}, synopsisSubcommandLabel = "COMMAND", mixinStandardHelpOptions = true, description = "Inspect the networks that nodes are connected to.", footer = "  fci network list")
public final class NetworkCommand implements Runnable {
    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing subcommand: list");
    }
}
