package io.fci.cli.command;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `fci completion`.
@Command(name = "completion", mixinStandardHelpOptions = true, description = {
        "Print a completion script for bash and zsh.",
        "To enable completion in the current shell, run 'source <(fci completion)'."}, footer = "  fci completion > ~/.local/share/bash-completion/completions/fci")
public final class CompletionCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().getOut().print(AutoComplete.bash(spec.root().name(), spec.root().commandLine()));
    }
}
