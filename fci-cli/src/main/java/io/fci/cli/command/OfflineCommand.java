package io.fci.cli.command;

import io.fci.cli.option.DiscardOption;
import io.fci.cli.option.OperationOptions;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.OperationResult;
import io.fci.cli.output.ShortNames;
import io.fci.cli.output.Terminal;
import io.fci.v1.Operation;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `fci offline`.
@Command(name = "offline", mixinStandardHelpOptions = true, description = "Stop a group and keep it offline.", footer = "  fci offline orders")
public final class OfflineCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private OperationOptions options;

    @Mixin
    private DiscardOption discard;

    @Parameters(paramLabel = "GROUP", description = "Name of the group.")
    private String group;

    OfflineCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = options.open()) {
            var handle = client.groups()
                    .offline(group, r -> r.setRequestId(options.requestId()).addAllDiscard(discard.kinds())
                            .setValidateOnly(options.dryRun()));
            var ended = options.follow(client, handle, terminal);
            OperationResult.show(ended, terminal, options.format(), () -> sentence(ended));
        }
        return ExitCode.OK.number();
    }

    private String sentence(Operation ended) {
        return ended.getName().isEmpty()
                ? ShortNames.of(group) + " is offline already."
                : terminal.mark(true) + ShortNames.of(group) + " is offline.";
    }
}
