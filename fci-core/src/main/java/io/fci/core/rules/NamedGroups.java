package io.fci.core.rules;

import io.fci.core.command.Command;
import io.fci.core.command.Command.Maintain.Subject;
import io.fci.core.command.Proposal;
import io.fci.core.state.Conditions;
import io.fci.core.state.GroupName;
import java.util.stream.Stream;

/// Finds the group names in the proposals of feature levels 1 to 3.
final class NamedGroups {
    private NamedGroups() {}

    static Stream<GroupName> in(Proposal proposal) {
        return Stream.concat(proposal.target().map(Proposal.Target::group).stream(), in(proposal.command()));
    }

    private static Stream<GroupName> in(Command command) {
        return switch (command) {
            case Command.CreateGroup c -> Stream.concat(Stream.of(c.group()), c.spec().requiredGroups().stream());
            case Command.UpdateGroup c -> Stream.concat(Stream.of(c.group()), c.spec().requiredGroups().stream());
            case Command.RenameGroup c -> Stream.of(c.group(), c.to());
            case Command.DeleteGroup c -> Stream.of(c.group());
            case Command.BringOnline c -> Stream.of(c.group());
            case Command.TakeOffline c -> Stream.of(c.group());
            case Command.MoveGroup c -> Stream.of(c.group());
            case Command.ActOnResource c -> Stream.of(c.group());
            case Command.ClearFailures c -> Stream.of(c.group());
            case Command.LockResource c -> Stream.of(c.group());
            case Command.Released c -> Stream.of(c.group());
            case Command.ReportResource c -> Stream.of(c.group());
            case Command.ReportLacks c -> Stream.of(c.group());
            case Command.ReportRequirements c -> Stream.of(c.group());
            case Command.Maintain(Subject.OfGroup(var group), _) -> Stream.of(group);
            case Command.Maintain(Subject.OfResource(var group, _), _) -> Stream.of(group);
            case Command.TimePassed c -> c.windows().stream();
            case Command.ReportProbes c -> c.result().map(Command.ProbeResult::group).stream();
            case Command.ReportConcerns c ->
                c.conditions().stream().flatMap(each -> each.exits().stream()).map(Conditions.Exit::group);
            default -> Stream.empty();
        };
    }
}
