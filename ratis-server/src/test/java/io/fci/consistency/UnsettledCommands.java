package io.fci.consistency;

import io.fci.cli.Fci;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Terminal;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import picocli.CommandLine;

/// The commands of `unsettled-commands.txt`, run in this process.
final class UnsettledCommands {
    /// These need no cluster, set up the local machine, or report what the contacted node itself sees.
    private static final Set<String> LOCAL = Set.of("completion", "dashboard", "help", "import keepalived", "init",
            "join", "migrate", "reboot", "recover", "report", "schema", "validate", "version");

    private UnsettledCommands() {}

    /// The commands that the table lacks.
    static List<String> missing() {
        var table = UnsettledNodeTest.table("unsettled-commands.txt");
        return leaves(Fci.line(terminal(Writer.nullWriter()))).filter(name -> !LOCAL.contains(name)
                && table.stream().noneMatch(row -> (row + " ").startsWith(name + " "))).toList();
    }

    private static Stream<String> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec().qualifiedName().substring("fci ".length()))
                : command.getSubcommands().values().stream().flatMap(UnsettledCommands::leaves);
    }

    /// The commands that do not exit with the code of their refusal, each with its output.
    static List<String> wrong(InetSocketAddress node, Path directory) {
        var table = UnsettledNodeTest.table("unsettled-commands.txt");
        return table.stream().gather(Gatherers.mapConcurrent(table.size(), row -> wrong(row, node, directory)))
                .flatMap(Optional::stream).toList();
    }

    private static Optional<String> wrong(String row, InetSocketAddress node, Path directory) {
        var output = new StringWriter();
        int code = Fci.execute(terminal(output), (row.replace("DIR", directory.toString()) + " --plaintext -e "
                + node.getHostString() + ":" + node.getPort()).split(" "));
        // The nodes of this test have no TLS, without which any node refuses these.
        boolean needsTls = row.matches("(roles|user) .*") && code == ExitCode.PRECONDITION.number();
        return Optional.of("fci " + row + " exits with " + code + ": " + output.toString().replace('\n', ' '))
                .filter(_ -> !needsTls && code != ExitCode.UNAVAILABLE.number());
    }

    private static Terminal terminal(Writer output) {
        return new Terminal(new PrintWriter(output), new PrintWriter(output), false);
    }
}
