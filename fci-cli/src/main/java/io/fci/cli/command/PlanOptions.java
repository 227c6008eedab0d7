package io.fci.cli.command;

import io.fci.cli.apply.AcceptedLosses;
import io.fci.cli.apply.GroupApplier;
import io.fci.cli.apply.PlanPrinter;
import io.fci.cli.file.GroupFiles;
import io.fci.cli.option.AdoptionOptions;
import io.fci.cli.option.ConnectionOptions;
import io.fci.cli.option.DiscardOption;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Output;
import io.fci.cli.output.Terminal;
import io.fci.client.FciClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that `fci apply` and `fci diff` share.
final class PlanOptions {
    @Mixin
    private AdoptionOptions adoption;

    @Mixin
    private DiscardOption discard;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    @Option(names = {"-f",
            "--file"}, required = true, paramLabel = "FILE|DIR|-", description = "Group file, directory of group files, or - for standard input. Repeatable.")
    private List<Path> paths;

    @Option(names = "--prune", description = "Delete the groups that match --selector and are not in the files.")
    private boolean prune;

    @Option(names = {"-l",
            "--selector"}, paramLabel = "SELECTOR", description = "Labels of the groups that --prune may delete, such as team=orders.")
    private String selector = "";

    @Option(names = "--show-secrets", description = "Show arguments, environment values, agent parameters and mount options in the plan.")
    private boolean showSecrets;

    Duration operationTimeout() {
        return connection.operationTimeout();
    }

    int run(Terminal terminal, Function<ConnectionOptions, FciClient> open, Function<GroupApplier, ExitCode> action) {
        if (prune == selector.isBlank()) {
            throw new IllegalArgumentException(prune
                    ? "--prune needs a label selector, such as -l team=orders"
                    : "--selector limits what --prune deletes, and does not filter the files; pass both or neither");
        }
        var files = GroupFiles.read(paths, brokenLink -> {
            if (prune) {
                throw new IllegalArgumentException(brokenLink + ", so --prune could delete the groups behind it;"
                        + " repair or remove the link. Nothing was changed");
            }
            terminal.note("warning: " + brokenLink + "; skipping it");
        });
        try (var client = open.apply(connection)) {
            return action
                    .apply(new GroupApplier(client, files, prune ? Optional.of(selector) : Optional.empty(),
                            new AcceptedLosses(adoption::addTo, discard.kinds()),
                            new PlanPrinter(terminal, output.format(), showSecrets)))
                    .number();
        }
    }
}
