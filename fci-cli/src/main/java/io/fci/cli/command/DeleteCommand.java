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
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `fci delete`.
@Command(name = "delete", mixinStandardHelpOptions = true, description = "Delete an offline group.", footer = {
        "  fci delete orders",
        "  fci delete orders --force"})
public final class DeleteCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private OperationOptions options;

    @Mixin
    private DiscardOption discard;

    @Parameters(paramLabel = "GROUP", description = "Name of the group.")
    private String group;

    @Option(names = "--force", description = "Take the group offline first.")
    private boolean force;

    DeleteCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = options.open()) {
            var operation = client.groups()
                    .delete(group, r -> r.setForce(force)
                            .setRequestId(options.requestId())
                            .addAllDiscard(discard.kinds()).setValidateOnly(options.dryRun()))
                    .map(handle -> options.follow(client, handle, terminal))
                    .orElseGet(this::nothingToDo);
            OperationResult.show(operation, terminal, options.format(), this::sentence);
        }
        return ExitCode.OK.number();
    }

    private Operation nothingToDo() {
        return Operation.newBuilder()
                .setKind(Operation.Kind.KIND_DELETE)
                .setState(Operation.State.STATE_SUCCEEDED)
                .addTargets(group)
                .build();
    }

    private String sentence() {
        return terminal.mark(true) + ShortNames.of(group) + " is deleted.";
    }
}
