package io.fci.cli.command;

import com.google.protobuf.Message;
import io.fci.cli.option.ConnectionOptions;
import io.fci.cli.option.SelectorOption;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Json;
import io.fci.cli.output.Output;
import io.fci.cli.output.ShortNames;
import io.fci.cli.output.Tables;
import io.fci.cli.output.Terminal;
import io.fci.client.FciClient;
import io.fci.v1.Group;
import io.fci.v1.Node;
import io.fci.v1.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `fci get`: objects as they are.
@Command(name = "get", mixinStandardHelpOptions = true, description = "List groups, nodes or operations.", footer = {
        "  fci get groups",
        "  fci get groups -l team=orders -o name",
        "  fci get node n1 -o json"})
public final class GetCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    @Parameters(index = "0", paramLabel = "KIND", description = "Type of object: groups, nodes or operations.")
    private String kind;

    @Parameters(index = "1..*", paramLabel = "NAME", description = "Objects to show. Default: all.")
    private List<String> names = List.of();

    @Mixin
    private SelectorOption selector = new SelectorOption();

    @Option(names = "--hide-secrets", description = "With -o json, hide values whose names look like secrets. Do not use this for a backup,"
            + " which needs them.")
    private boolean hideSecrets;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    GetCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        selector.requireApplicable(kind.equals("group") || kind.equals("groups"), names);
        switch (kind) {
            case "group", "groups" -> {
                var groups = read(c -> c.groups().list(selector.text()), (c, name) -> c.groups().get(name));
                print("groups", groups, Group::getName, () -> groups(groups));

            }
            case "node", "nodes" -> {
                var nodes = read(c -> c.nodes().list(), (c, name) -> c.nodes().get(name));
                print("nodes", nodes, Node::getName, () -> nodes(nodes));
            }
            case "operation", "operations" -> {
                var operations = read(c -> c.operations().list(), (c, name) -> c.operations().get(name));
                print("operations", operations, Operation::getName, () -> Tables.operations(operations));
            }
            default -> throw new CommandLine.ParameterException(spec.commandLine(),
                    "unknown object type '" + kind + "'; get groups, nodes or operations");
        }
        return ExitCode.OK.number();
    }

    /// Groups that were asked for by name with their resources.
    private List<String> groups(List<Group> groups) {
        var lines = new ArrayList<>(Tables.groups("", groups));
        if (!names.isEmpty()) {
            for (var group : groups) {
                lines.add("");
                lines.addAll(Tables.resources("", group));
            }
        }
        return lines;
    }

    /// Nodes that were asked for by name with what their guards did last.
    private List<String> nodes(List<Node> nodes) {
        if (names.isEmpty()) {
            return Tables.nodesWithVersions(nodes);
        }
        var lines = new ArrayList<>(Tables.nodesWithLeases(nodes));
        var teardowns = Tables.teardowns(nodes);
        if (!teardowns.isEmpty()) {
            lines.add("");
            lines.addAll(teardowns);
        }
        return lines;
    }

    private interface One<M> {
        M of(FciClient client, String name);
    }

    private <M> List<M> read(Function<FciClient, List<M>> all, One<M> one) {
        try (var client = connection.open()) {
            return names.isEmpty() ? all.apply(client) : names.stream().map(name -> one.of(client, name)).toList();
        }
    }

    private interface Rows {
        List<String> lines();
    }

    private <M extends Message> void print(String key, List<M> items, Function<M, String> name, Rows table) {
        Function<Message, String> json = hideSecrets ? Json::text : Json::withSecrets;
        switch (output.format()) {
            case JSON -> terminal.line(names.size() == 1
                    ? json.apply(items.getFirst())
                    : new Json(json).with(key, items).toString());
            case NAME -> items.forEach(item -> terminal.line(ShortNames.of(name.apply(item))));
            case TABLE -> {
                if (items.isEmpty()) {
                    terminal.note("no " + key);
                } else {
                    table.lines().forEach(terminal::line);
                }
            }
        }
    }
}
