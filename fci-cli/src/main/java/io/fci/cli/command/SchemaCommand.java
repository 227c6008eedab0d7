package io.fci.cli.command;

import io.fci.cli.file.GroupSchema;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// `fci schema`.
@Command(name = "schema", mixinStandardHelpOptions = true, description = {
        "Print the JSON Schema of group files, for editors."}, footer = {
                "  fci schema > group.schema.json"})
public final class SchemaCommand implements Callable<Integer> {
    private final Terminal terminal;

    SchemaCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        terminal.line(GroupSchema.json());
        return ExitCode.OK.number();
    }
}
