package io.fci.cli.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `fci import`.
@Command(name = "import", subcommands = ImportKeepalivedCommand.class, synopsisSubcommandLabel = "COMMAND", mixinStandardHelpOptions = true, description = "Convert another tool's configuration to group files.", footer = "  fci import keepalived keepalived.conf")
public final class ImportCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing subcommand: keepalived");
    }
}
