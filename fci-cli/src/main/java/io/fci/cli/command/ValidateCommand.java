package io.fci.cli.command;

import io.fci.cli.option.ConnectionOptions;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Json;
import io.fci.cli.output.Output;
import io.fci.cli.output.Terminal;
import io.fci.cli.output.ValidationScreen;
import io.fci.v1.ValidateClusterResponse;
import io.fci.v1.ValidationResult;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `fci validate`.
@Command(name = "validate", mixinStandardHelpOptions = true, description = {
        "Check the network, disks, clocks, fencing and standbys of the cluster.",
        "Changes nothing and works without quorum. Exits with 9 if a check fails."}, footer = {"  fci validate",
                "  fci validate --check network,disk.fsync --all"})
public final class ValidateCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    @Option(names = "--check", paramLabel = "ID", split = ",", description = "Run only these checks or categories: cluster, node, network, clock, disk, fencing, group.")
    private List<String> checks = List.of();

    @Option(names = "--all", description = "List every result, including the passes.")
    private boolean all;

    ValidateCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        ValidateClusterResponse report;
        try (var client = connection.open()) {
            report = client.nodes().validate(checks);
        }
        var failed = report.getResultsList().stream()
                .filter(result -> result.getVerdict() == ValidationResult.Verdict.VERDICT_FAILURE)
                .map(ValidationResult::getCheck).distinct().toList();
        switch (output.format()) {
            case JSON -> terminal.line(Json.text(report));
            case NAME -> failed.forEach(terminal::line);
            case TABLE -> new ValidationScreen(report.getResultsList()).lines(all).forEach(terminal::line);
        }
        return (failed.isEmpty() ? ExitCode.OK : ExitCode.OPERATION_FAILED).number();
    }
}
