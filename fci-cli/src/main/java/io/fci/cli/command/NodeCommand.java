package io.fci.cli.command;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/// `fci node`: what is done with one machine.
@Command(name = "node", subcommands = {NodeFencingCommand.class, NodeFenceCommand.class, NodeConfirmDownCommand.class,
        NodeRemoveCommand.class}, synopsisSubcommandLabel = "COMMAND", mixinStandardHelpOptions = true, description = "Configure fencing (STONITH), fence a node, or confirm that it is down.", footer = {
                "  fci node fencing n1",
                "  fci node fence n1"})
public final class NodeCommand implements Runnable {
    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(),
                "missing subcommand: fencing, fence or confirm-down; see fci node --help");
    }
}
