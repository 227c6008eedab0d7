package io.fci.cli.command;

import io.fci.cli.file.GroupFile;
import io.fci.cli.option.ConnectionOptions;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.GroupSecrets;
import io.fci.cli.output.Json;
import io.fci.cli.output.Output;
import io.fci.cli.output.ShortNames;
import io.fci.cli.output.SpecWarnings;
import io.fci.cli.output.Terminal;
import io.fci.v1.ValidateGroupResponse;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `fci validate-group`.
@Command(name = "validate-group", mixinStandardHelpOptions = true, description = {
        "Report all errors in a group file without changing anything.",
        "Also lists the nodes that could run the group."}, footer = "  fci validate-group -f orders.yaml")
public final class ValidateGroupCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    @Option(names = {"-f",
            "--file"}, required = true, paramLabel = "FILE", description = "Group definition in YAML or JSON.")
    private Path file;

    ValidateGroupCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        var group = GroupFile.read(file);
        ValidateGroupResponse answer;
        try (var client = connection.open()) {
            answer = client.groups().validate(GroupSecrets.restored(group, client.groups()::get));
        }
        SpecWarnings.print(terminal, group.getName(), answer.getSpecWarningsList());
        boolean right = answer.getObjectionsCount() == 0;
        switch (output.format()) {
            case JSON -> terminal.line(Json.text(answer));
            case NAME -> answer.getObjectionsList().forEach(objection -> terminal.line(objection.getField()));
            case TABLE -> {
                answer.getObjectionsList().forEach(objection -> terminal.line(terminal.mark(false)
                        + (objection.getField().isEmpty() ? "" : objection.getField() + ": ")
                        + objection.getMessage()));
                if (right) {
                    terminal.line(terminal.mark(true) + ShortNames.of(group.getName()) + " is valid"
                            + (answer.getEligibleNodesCount() == 0
                                    ? ", but no node could run it now."
                                    : "; it could run on " + answer.getEligibleNodesList().stream().map(ShortNames::of)
                                            .collect(Collectors.joining(", ")) + "."));
                    answer.getObstaclesList().forEach(each -> terminal.line("  not on " + ShortNames.of(each.getNode())
                            + ", which " + each.getMessage()));
                }
            }
        }
        return (right ? ExitCode.OK : ExitCode.USAGE).number();
    }
}
