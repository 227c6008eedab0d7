package io.fci.cli.command;

import io.fci.cli.option.OperationOptions;
import io.fci.cli.option.TypedName;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.OperationResult;
import io.fci.cli.output.ShortNames;
import io.fci.cli.output.Terminal;
import io.fci.cli.output.Words;
import io.fci.client.FciClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `fci node fence`.
@Command(name = "fence", description = "Turns a node off through its fencing devices, whatever it runs; other nodes take its groups.", mixinStandardHelpOptions = true)
final class NodeFenceCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private OperationOptions options;

    @Parameters(paramLabel = "NODE", description = "The node to turn off.")
    private String node;

    @Option(names = {"-c",
            "--comment"}, paramLabel = "TEXT", defaultValue = "", description = "Why; kept with the operation.")
    private String comment;

    @Option(names = "--yes", description = "Do not ask.")
    private boolean yes;

    NodeFenceCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = options.open()) {
            if (!yes && !options.dryRun()) {
                ask(client);
            }
            var handle = client.nodes().fence(node, r -> r.setComment(comment)
                    .setRequestId(options.requestId())
                    .setValidateOnly(options.dryRun()));
            var ended = options.follow(client, handle, terminal);
            OperationResult.show(ended, terminal, options.format(),
                    () -> terminal.mark(true) + ShortNames.of(node) + " is confirmed to be off.");
        }
        return ExitCode.OK.number();
    }

    private void ask(FciClient client) {
        var seen = client.nodes().get(node);
        var groups = seen.getStatus().getOwnedGroupsList().stream().map(ShortNames::of).toList();
        terminal.note(ShortNames.of(seen.getName()) + " is " + Words.of(seen.getStatus().getState())
                + (groups.isEmpty() ? " and runs nothing" : " and runs " + String.join(", ", groups)) + ".");
        TypedName.require(terminal, ShortNames.of(seen.getName()), "To turn it off, type its name: ", "--yes");
    }
}
