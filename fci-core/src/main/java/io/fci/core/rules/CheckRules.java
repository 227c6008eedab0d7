package io.fci.core.rules;

import io.fci.core.command.Command;
import io.fci.core.command.Command.Report;
import io.fci.core.state.Event.Severity;
import io.fci.core.state.EventCode;
import io.fci.core.state.Group;
import io.fci.core.state.HealthReport;
import io.fci.core.state.MessageCode;
import io.fci.core.state.ResourceState;
import io.fci.core.state.ResourceState.Phase;
import java.util.Optional;

/// What an owner says of the health checks of a resource is known to everybody. Nothing is decided by it: that the resource is ready, or
/// has failed, its owner says by itself.
final class CheckRules {
    private CheckRules() {}

    static void checked(Turn turn, Group group, ResourceState resource, Command.ReportResource c,
            Report.Checked report) {
        turn.put(group.withResource(c.resource(), resource.checked(health(turn, report.well(), report.words()))));
        boolean was = resource.health().map(HealthReport::well).orElse(true);
        if (resource.phase() != Phase.ONLINE || was == report.well()) {
            // While it starts, that it is not ready yet is no event.
            return;
        }
        turn.event(report.well() ? Severity.INFO : Severity.WARNING,
                report.well() ? EventCode.CHECK_PASSED : EventCode.CHECK_NOT_PASSED,
                group, Optional.of(c.node()), (report.well()
                        ? MessageCode.CHECK_PASSED
                        : MessageCode.CHECK_NOT_PASSED).of(c.resource(), c.group(), c.node(), report.words()),
                "resource",
                c.resource().value());
    }

    static Optional<HealthReport> health(Turn turn, boolean well, String words) {
        return Optional.of(new HealthReport(well, words, turn.wall()));
    }
}
