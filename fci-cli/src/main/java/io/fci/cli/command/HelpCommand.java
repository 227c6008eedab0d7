package io.fci.cli.command;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/// `fci help`. Picocli's own help command cannot reach a nested command such as `fci node fence`.
@Command(name = "help", description = "Show the help of a command.", mixinStandardHelpOptions = true, footer = {
        "  fci help create", "  fci help node fence"})
public final class HelpCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "COMMAND", description = "A command, optionally followed by a subcommand.")
    private List<String> path = List.of();

    @Override
    public void run() {
        var command = spec.root().commandLine();
        for (var name : path) {
            var subcommand = command.getSubcommands().get(name);
            if (subcommand == null) {
                // Picocli's own message would give a meaningless argument index.
                var similar = new UnmatchedArgumentException(command, List.of(name)).getSuggestions();
                throw new ParameterException(command, "unknown command '" + name + "'"
                        + (similar.isEmpty() ? "" : ". Did you mean " + similar.getFirst() + "?"));
            }
            command = subcommand;
        }
        command.usage(spec.commandLine().getOut());
    }
}
