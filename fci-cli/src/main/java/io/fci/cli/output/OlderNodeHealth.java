package io.fci.cli.output;

import io.fci.v1.ClusterHealth;
import io.fci.v1.ClusterHealth.Verdict;
import io.fci.v1.Group;
import io.fci.v1.GroupSpec;
import io.fci.v1.GroupStatus;
import io.fci.v1.NodeStatus;
import io.fci.v1.Problem;
import io.fci.v1.Problem.Severity;
import io.fci.v1.ResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The health as the command of release 0.2.0 judged it, for a node of that release or an earlier one. Such nodes
/// report some problems only as sentences, which no longer change.
record OlderNodeHealth(ResponseHeader header, MembershipSummary members, List<Group> groups, boolean quorum) {
    private static final Pattern ADDRESS_CONFLICT = Pattern.compile("^group \\S+ is online here, but ");

    static ClusterHealth of(ResponseHeader header, MembershipSummary members, List<Group> groups, boolean quorum) {
        var lines = new OlderNodeHealth(header, members, groups, quorum).attention();
        var health = ClusterHealth.newBuilder();
        lines.forEach(line -> health.addProblems(Problem.newBuilder().setCode("UNCLASSIFIED").setMessage(line)));
        if (!lines.isEmpty()) {
            health.setSeverity(groups.stream().anyMatch(OlderNodeHealth::isDown)
                    ? Severity.SEVERITY_CRITICAL
                    : Severity.SEVERITY_WARNING);
        }
        var verdict = lines.isEmpty() ? Verdict.VERDICT_OK : Verdict.VERDICT_DEGRADED;
        return health.setVerdict(quorum ? verdict : Verdict.VERDICT_NO_QUORUM).build();
    }

    private static boolean isDown(Group group) {
        return switch (group.getStatus().getState()) {
            case STATE_ONLINE, STATE_PARTIALLY_ONLINE, STATE_OFFLINE -> group.getStatus().hasFailure();
            case STATE_STOPPING -> group.getSpec().getDesiredState() != GroupSpec.DesiredState.DESIRED_STATE_OFFLINE;
            default -> true;
        };
    }

    private List<String> attention() {
        var lines = new ArrayList<String>();
        for (var node : members.nodes()) {
            var name = ShortNames.of(node.getName());
            if (node.getStatus().getState() == NodeStatus.State.STATE_DOWN) {
                lines.add(name + " is down: " + node.getStatus().getDownReason());
            }
            if (node.getStatus().getState() == NodeStatus.State.STATE_FENCING) {
                lines.add(name + " is being fenced: " + node.getStatus().getFencingProgress());
            }
            if (MembershipSummary.isUp(node)
                    && node.getStatus().getConcernsList().stream().anyMatch(ADDRESS_CONFLICT.asPredicate())) {
                lines.add(name + " has an address conflict; see its note");
            }
            for (var device : node.getStatus().getFencingDevicesList()) {
                if (device.hasFailure()) {
                    lines.add("fencing of " + name + ": device " + device.getId() + ": " + Tables.test(device));
                }
            }
        }
        lines.addAll(failedPaths());
        members.change().ifPresent(lines::add);
        header.getNoticesList().forEach(notice -> lines.add(notice.getMessage()));
        if (noneToSpare()) {
            lines.add("if another " + (members.voters().size() == members.nodes().size() ? "node" : "voter")
                    + " is lost, everything stops, because the cluster loses quorum");
        }
        for (var group : groups) {
            attention(group).ifPresent(lines::add);
            if (!group.getStatus().getRequirementWarning().isEmpty()) {
                lines.add(ShortNames.of(group.getName()) + ": " + group.getStatus().getRequirementWarning());
            }
            for (var warning : group.getStatus().getWarningsList()) {
                // A blocked group has named the cause in its own line.
                if (!group.getStatus().getOwner().isEmpty() || group.getStatus().hasWait()
                        || !warning.getBlocksStart()) {
                    lines.add(warning(group, warning));
                }
            }
        }
        return lines;
    }

    private static String warning(Group group, GroupStatus.Warning warning) {
        var resource = warning.getResource();
        return ShortNames.of(group.getName()) + resource.substring(resource.lastIndexOf('/')) + ": "
                + ShortNames.of(warning.getNode()) + " " + warning.getMessage()
                + (warning.getBlocksStart() ? "; failover is blocked" : "");
    }

    /// Each node that is up is needed by everything.
    private boolean noneToSpare() {
        return quorum && members.voters().size() > 1 && members.spareVoters() >= 0
                && members.failuresTolerated(header) == 0;
    }

    private Optional<String> attention(Group group) {
        var name = ShortNames.of(group.getName());
        var status = group.getStatus();
        return switch (status.getState()) {
            case STATE_FAILED, STATE_BLOCKED -> Optional.of(
                    name + " is " + Words.of(status.getState()) + ": " + status.getFailure().getMessage());
            case STATE_RECOVERING -> Optional.of(name + " is recovering since "
                    + Tables.since(status.getWait().getSince()) + ": " + status.getFailure().getMessage()
                    + status.getFailure().getSuggestionsList().stream()
                            .map(s -> "; " + s.getText() + ": " + s.getCommand())
                            .collect(Collectors.joining()));
            case STATE_STARTING, STATE_STOPPING -> Optional.of(name + " is " + Words.of(status.getState())
                    + (status.getOwner().isEmpty() ? "" : " on " + ShortNames.of(status.getOwner()))
                    + because(status) + StatusScreen.awaited(status)
                    + (status.getProbeWait().isEmpty() ? "" : "; " + status.getProbeWait()));
            case STATE_ONLINE, STATE_PARTIALLY_ONLINE -> status.hasFailure()
                    ? Optional.of(name + " is online, but " + status.getFailure().getMessage())
                    : ended(status).isPresent()
                            ? Optional.of(name + " is in maintenance, and " + ended(status).get())
                            : status.getStandbyNodesCount() > 0 || noneToSpare()
                                    || !status.getRequirementWarning().isEmpty()
                                            ? Optional.empty()
                                            : Optional.of(name + " is online, but " + whyNoStandby(status));
            case STATE_OFFLINE, STATE_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
        };
    }

    /// Non-voters may run a group, but cannot take it over from the only voter.
    private String whyNoStandby(GroupStatus status) {
        return members.nodes().size() > 1 && members.membership().getVotersList().equals(List.of(status.getOwner()))
                ? "cannot fail over: its owner " + ShortNames.of(status.getOwner()) + " is the only voter"
                : "no other node may run it" + others(status);
    }

    private static String others(GroupStatus status) {
        var why = status.getObstaclesList().stream().filter(each -> !each.getNode().equals(status.getOwner()))
                .map(each -> ShortNames.of(each.getNode()) + " " + each.getMessage()).toList();
        return why.isEmpty() ? "" : ": " + Words.abbreviated(why, "; ");
    }

    /// Nothing follows from it, so somebody has to know.
    private static Optional<String> ended(GroupStatus status) {
        return status.getResourcesList().stream().filter(resource -> !resource.getEnded().isEmpty()).findFirst()
                .map(resource -> ShortNames.of(resource.getName()) + " has exited: " + resource.getEnded());
    }

    /// One line for each network path that nodes report as failed, however many nodes do.
    private List<String> failedPaths() {
        var lines = new ArrayList<String>();
        for (var path : List.of("first", "second")) {
            var subject = "the " + path + " network path ";
            var reporters = members.nodes().stream().filter(MembershipSummary::isUp)
                    .filter(node -> node.getStatus().getConcernsList().stream()
                            .anyMatch(text -> text.startsWith(subject)))
                    .map(node -> ShortNames.of(node.getName())).toList();
            if (!reporters.isEmpty()) {
                lines.add(subject + "has failed; see the note of " + Words.abbreviated(reporters, ", "));
            }
        }
        return lines;
    }

    private static String because(GroupStatus status) {
        return status.getOperation().isEmpty() ? "" : " (" + status.getLastChange().getMessage() + ")";
    }
}
