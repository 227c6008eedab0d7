package io.fci.cli.apply;

import io.fci.cli.file.GroupFiles.Definition;
import io.fci.cli.output.ExitCode;
import io.fci.client.Groups;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One run of `fci apply` or `fci diff`.
public final class GroupApplier {
    private final Groups groups;
    private final Map<String, Definition> files;
    private final PlanPrinter printer;
    private final ApplyPlan plan;

    /// @param waits false: waits only for operations that a later change depends on
    /// @param timeout of each wait
    public record Settings(boolean allowDisruption, boolean dryRun, boolean waits, Duration timeout) {}

    /// Makes the plan, which changes nothing.
    ///
    /// @param prune selects the groups to delete unless the files define them
    public GroupApplier(Groups groups, Map<String, Definition> files, Optional<String> prune, PlanPrinter printer) {
        this.groups = groups;
        this.files = files;
        this.printer = printer;
        this.plan = ApplyPlan.of(groups, files, prune);
    }

    public ExitCode diff() {
        if (!plan.problems().isEmpty()) {
            return refuse(plan.problems());
        }
        printer.plan(plan);
        printer.outcome(plan, List.of(), files);
        return plan.steps().isEmpty() ? ExitCode.OK : ExitCode.DIFFERENT;
    }

    public ExitCode apply(Settings settings) {
        if (!plan.problems().isEmpty()) {
            return refuse(plan.problems());
        }
        printer.plan(plan);
        var disruptions = plan.steps().stream().map(ApplyPlan.Step::change).filter(PlannedChange::disrupts)
                .map(change -> new ApplyPlan.Problem(change.name(), ExitCode.PRECONDITION,
                        change.disruption() + "; pass --allow-disruption"))
                .toList();
        if (!disruptions.isEmpty() && !settings.allowDisruption()) {
            return refuse(disruptions);
        }
        var failure = settings.dryRun()
                ? Optional.<ApplyPlan.Problem>empty()
                : new PlanExecution(groups, settings, printer::committed).run(plan.steps());
        printer.outcome(plan, failure.stream().toList(), files);
        failure.ifPresent(_ -> printer.stopped(plan));
        return failure.map(ApplyPlan.Problem::code).orElse(ExitCode.OK);
    }

    private ExitCode refuse(List<ApplyPlan.Problem> problems) {
        printer.outcome(plan, problems, files);
        printer.refused();
        return problems.getFirst().code();
    }
}
