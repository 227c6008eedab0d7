package io.fci.cli.command;

import io.fci.cli.option.ConnectionOptions;
import io.fci.cli.option.FullNames;
import io.fci.cli.option.HoldTerms;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Terminal;
import io.fci.v1.SetLockRequest;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `fci lock` and `fci unlock`.
@Command(mixinStandardHelpOptions = true)
public abstract sealed class LockCommand implements Callable<Integer> {
    private final Terminal terminal;
    private final boolean on;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private HoldTerms terms;

    @Parameters(paramLabel = "GROUP/RESOURCE", description = "Name of the resource.")
    private String resource;

    private LockCommand(Terminal terminal, boolean on) {
        this.terminal = terminal;
        this.on = on;
    }

    @Command(name = "lock", description = {
            "Protect a resource from operator actions, such as during a backup.",
            "Operators cannot start, stop, move, change or delete the resource or its group. FCI still"
                    + " restarts failed resources and fails over when a node is lost."}, footer = "  fci lock orders/process --for 2h --comment backup")
    public static final class On extends LockCommand {
        On(Terminal terminal) {
            super(terminal, true);
        }
    }

    @Command(name = "unlock", description = {"Remove the lock from a resource.",
            "It rejects --for and --comment."}, footer = "  fci unlock orders/process")
    public static final class Off extends LockCommand {
        Off(Terminal terminal) {
            super(terminal, false);
        }
    }

    @Override
    public Integer call() {
        var full = FullNames.resource(spec, resource);
        try (var client = connection.open()) {
            client.holds().lock(full, (SetLockRequest.Builder r) -> {
                r.setOn(on).setReason(terms.reason()).setRequestId(terms.requestId()).setValidateOnly(terms.dryRun());
                terms.duration().ifPresent(r::setDuration);
            });
        }
        terminal.line(terms.dryRun()
                ? "The request is valid. Nothing was changed."
                : terminal.mark(true) + resource + (on
                        ? " is locked" + terms.until("fci unlock " + resource)
                        : " is not locked."));
        return ExitCode.OK.number();
    }
}
