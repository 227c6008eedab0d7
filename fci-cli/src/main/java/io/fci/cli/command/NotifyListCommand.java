package io.fci.cli.command;

import io.fci.cli.option.ConnectionOptions;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Json;
import io.fci.cli.output.Output;
import io.fci.cli.output.Table;
import io.fci.cli.output.Terminal;
import io.fci.v1.NotificationTarget;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `fci notify list`.
@Command(name = "list", mixinStandardHelpOptions = true, description = "List the targets and their delivery status.", footer = "  fci notify list -o json")
final class NotifyListCommand implements Callable<Integer> {
    private static final String HIDDEN = "(redacted)";

    private final Terminal terminal;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    @Option(names = "--show-secrets", description = "Show whole URLs and the programs' arguments. Needs the role admin.")
    private boolean showSecrets;

    NotifyListCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = connection.open()) {
            var targets = client.notifications().list().stream().map(target -> showSecrets ? target : hidden(target))
                    .toList();
            switch (output.format()) {
                case JSON -> terminal.line(new Json(Json::text).with("targets", targets).toString());
                case NAME -> targets.forEach(target -> terminal.line(target.getSpec().getName()));
                case TABLE -> table(targets);
            }
        }
        return ExitCode.OK.number();
    }

    private static NotificationTarget hidden(NotificationTarget target) {
        var result = target.toBuilder();
        var spec = result.getSpecBuilder();
        spec.setWebhookUrl(spec.getWebhookUrl().replaceFirst("^(https?://)(?:[^/?#]*@)?([^/?#]*).*", "$1$2/" + HIDDEN));
        if (spec.getCommandCount() > 1) {
            spec.clearCommand().addCommand(target.getSpec().getCommand(0)).addCommand(HIDDEN);
        }
        return result.build();
    }

    private void table(List<NotificationTarget> targets) {
        if (targets.isEmpty()) {
            terminal.line("There are no notification targets. Add one with: fci notify add");
            return;
        }
        var table = new Table("", "NAME", "SEVERITY", "DESTINATION", "PENDING", "DROPPED", "STATE");
        for (var target : targets) {
            var spec = target.getSpec();
            table.row(spec.getName(), spec.getMinSeverity().name().replace("SEVERITY_", "").toLowerCase(Locale.ROOT)
                    + (spec.getPerIncident() ? ",per-incident" : ""),
                    spec.getWebhookUrl() + String.join(" ", spec.getCommandList()),
                    Integer.toString(target.getPendingCount()), Long.toString(target.getDroppedCount()),
                    target.getFailure().isEmpty() ? "ok" : "failing: " + target.getFailure());
        }
        table.lines().forEach(terminal::line);
    }
}
