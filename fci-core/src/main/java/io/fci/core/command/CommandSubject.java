package io.fci.core.command;

import io.fci.core.command.Command.ChangeAccess;
import io.fci.core.command.Command.Maintain;
import io.fci.core.state.ClusterSetting;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Names what a command is about. It shows only names, because any other argument may be a secret.
public final class CommandSubject {
    private CommandSubject() {}

    /// The kind of the command, followed by its group, resource, node, user or notification target if it has one.
    public static String describe(Command command) {
        return (kind(command) + " " + names(command)).strip();
    }

    public static String kind(Command command) {
        return command.getClass().getSimpleName();
    }

    public static String names(Command command) {
        return subject(command).map(Object::toString).collect(Collectors.joining(" "));
    }

    private static Stream<?> subject(Command command) {
        return switch (command) {
            case Command.CreateGroup c -> Stream.of(c.group());
            case Command.UpdateGroup c -> Stream.of(c.group());
            case Command.DeleteGroup c -> Stream.of(c.group());
            case Command.BringOnline c -> Stream.of(c.group());
            case Command.TakeOffline c -> Stream.of(c.group());
            case Command.MoveGroup c -> Stream.of(c.group());
            case Command.RenameGroup c -> Stream.of(c.group() + " to " + c.to());
            case Command.ClearFailures c -> Stream.of(c.group() + c.resource().map(each -> "/" + each).orElse(""));
            case Command.ActOnResource c -> Stream.of(c.group() + "/" + c.resource());
            case Command.LockResource c -> Stream.of(c.group() + "/" + c.resource());
            case Maintain c -> switch (c.subject()) {
                case Maintain.Subject.OfNode(var node) -> Stream.of("node " + node);
                case Maintain.Subject.OfGroup(var group) -> Stream.of(group);
                case Maintain.Subject.OfResource(var group, var resource) -> Stream.of(group + "/" + resource);
            };
            case Command.AcceptDataLoss c -> Stream.of(c.group() + " on " + c.node());
            case Command.RebuildCopy c -> Stream.of(c.group() + " on " + c.node());
            case Command.OfCopies c -> Stream.of(c.group());
            case Command.Released c -> Stream.of(c.group());
            case Command.ReportResource c -> Stream.of(c.group());
            case Command.ReportLacks c -> Stream.of(c.group());
            case Command.ReportRequirements c -> Stream.of(c.group());
            case ChangeAccess c -> switch (c.change()) {
                case ChangeAccess.Add(var grant) -> Stream.of("add " + grant.name());
                case ChangeAccess.Revoke(var name) -> Stream.of("revoke " + name);
                case ChangeAccess.Enforce(var on) -> Stream.of(on ? "roles on" : "roles off");
            };
            case Command.SetNotificationTarget c -> Stream.of(c.spec().name());
            case Command.RemoveNotificationTarget c -> Stream.of(c.name());
            case Command.RecordDelivery c -> Stream.of(c.name());
            case Command.DrainNode c -> Stream.of(c.node());
            case Command.ResumeNode c -> Stream.of(c.node());
            case Command.RemoveNode c -> Stream.of(c.node());
            case Command.EnrolNode c -> Stream.of(c.node());
            case Command.CreateJoinToken c -> Stream.of(c.node());
            case Command.RevokeJoinTokens c -> Stream.of(c.node());
            case Command.ChangeVoters c -> Stream.concat(c.promote().stream().map(node -> "promote " + node),
                    c.demote().stream().map(node -> "demote " + node));
            case Command.Counts c -> Stream.of(c.node());
            case Command.RevokeLease c -> Stream.of(c.node());
            case Command.ConfigureFencing c -> Stream.of(c.node());
            case Command.FenceNode c -> Stream.of(c.node());
            case Command.FenceFailed c -> Stream.of(c.node());
            case Command.FenceTested c -> Stream.of(c.node());
            case Command.ConfirmDown c -> Stream.of(c.node());
            case Command.GuardUp c -> Stream.of(c.node());
            case Command.NodeLost c -> Stream.of(c.node());
            case Command.ReportGuard c -> Stream.of(c.node());
            case Command.ReportConcerns c -> Stream.of(c.node());
            case Command.ReportNetworks c -> Stream.of(c.node());
            case Command.ReportProbes c -> Stream.of(c.node());
            case Command.OfInterruptions c -> Stream.of(c.node());
            case Command.RecordBackup c -> Stream.of(c.node());
            case Command.ChangeSettings c -> c.values().keySet().stream().map(ClusterSetting::key);
            case Command.ClusterInit _,Command.Barrier _,Command.RecordRefusal _,Command.TimePassed _ -> Stream.empty();
            case Command.RaiseLevel _,Command.OfMembership _ -> Stream.empty();
        };
    }
}
