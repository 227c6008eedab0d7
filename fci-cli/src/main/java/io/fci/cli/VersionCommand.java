package io.fci.cli;

import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;

/// `fci version`.
@Command(name = "version", mixinStandardHelpOptions = true, description = "Print the version of fci.", footer = "  fci version")
final class VersionCommand implements Callable<Integer>, IVersionProvider {
    private final Terminal terminal;

    VersionCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public String[] getVersion() {
        var version = Fci.class.getPackage().getImplementationVersion();
        // Set by the start script.
        var commit = System.getProperty("fci.commit", "unknown");
        return new String[]{"fci " + (version == null ? "development build" : version) + " (" + commit + ")"};
    }

    @Override
    public Integer call() {
        terminal.line(getVersion()[0]);
        return ExitCode.OK.number();
    }
}
