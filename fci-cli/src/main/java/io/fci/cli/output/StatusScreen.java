package io.fci.cli.output;

import io.fci.v1.Group;
import io.fci.v1.GroupStatus;
import io.fci.v1.Node;
import io.fci.v1.NodeStatus;
import io.fci.v1.ResourceStatus;
import io.fci.v1.ResponseHeader;
import io.fci.v1.SafetyPolicy;
import io.fci.v1.Suspension;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The one screen of `fci status`: what needs attention, then what there is.
///
/// @param quorum the answer reflects a majority; without, it is one node's memory
public record StatusScreen(ResponseHeader header, MembershipSummary members, List<Group> groups, boolean quorum) {
    /// A longer table of nodes leaves out the idle non-voters.
    private static final int MAX_NODE_ROWS = 12;
    /// Nodes report a conflict only as text.
    private static final Pattern ADDRESS_CONFLICT = Pattern.compile("^group \\S+ is online here, but ");

    /// @param detailed with the resources of the groups
    public List<String> lines(boolean detailed) {
        var lines = new ArrayList<String>();
        lines.add(headline());
        lines.add(tolerance());
        var attention = attention();
        if (!attention.isEmpty()) {
            lines.add("");
            lines.add("  ATTENTION");
            attention.forEach(a -> lines.add("  ! " + a));
        }
        lines.add("");
        lines.addAll(nodeTable());
        lines.add("");
        if (groups.isEmpty()) {
            lines.add("  no groups");
        } else {
            lines.addAll(Tables.groups("  ", groups));
        }
        if (detailed) {
            for (var group : groups) {
                lines.add("");
                lines.addAll(Tables.resources("  ", group));
                lines.addAll(requirements(group.getStatus()));
                group.getStatus().getObstaclesList().forEach(each -> lines.add("  " + ShortNames.of(each.getNode())
                        + " could not start " + ShortNames.of(group.getName()) + " now: it " + each.getMessage()));
                group.getStatus().getNotCoveredByLeaseList().forEach(name -> lines.add("  the lease does not cover "
                        + ShortNames.of(name)
                        + ": a partitioned owner runs its stop action after the lease has expired"));
                group.getStatus().getNotRecognisedByProbeList()
                        .forEach(name -> lines.add("  probes cannot recognise a second copy of " + ShortNames.of(name)
                                + ": give it an exec check and probe: PROBE_CHECKS"));
                lines.add("  if its node is lost, another one takes over " + takeover(group));
                if (group.getStatus().hasSuspension()) {
                    lines.addAll(suspension(group.getStatus().getSuspension()));
                    if (group.getStatus().getFailure().getReason().equals("OWNER_UNATTENDED")) {
                        lines.add("  its node keeps the suspension limit that it had when its daemon last worked");
                    }
                }
            }
        }
        return lines;
    }

    private static String takeover(Group group) {
        var earlier = group.getStatus().getEarlierTakeover();
        return earlier == SafetyPolicy.Takeover.TAKEOVER_UNSPECIFIED
                ? Takeovers.words(group.getSpec().getSafety().getTakeover())
                : Takeovers.words(earlier) + "; the weaker policy applies from its next start";
    }

    private static List<String> suspension(Suspension suspension) {
        if (suspension.getObstacle() != Suspension.Obstacle.OBSTACLE_UNSPECIFIED) {
            return List.of("  if the lease expires, the group is killed: " + suspension.getMessage());
        }
        var lines = new ArrayList<String>();
        lines.add("  if the lease expires, the group is suspended for up to "
                + DurationText.typed(suspension.getLimit()) + ", and continues unless the other nodes have declared its"
                + " node lost");
        suspension.getWatchdogResourcesList().forEach(name -> lines.add("  " + ShortNames.of(name)
                + " has WatchdogSec=, which keeps counting: systemd kills the unit after a longer suspension"));
        return lines;
    }

    private static List<String> requirements(GroupStatus status) {
        if (status.getRequirementsCount() == 0) {
            return List.of();
        }
        var table = new Table("  ", "REQUIRES", "NODE", "RESULT", "SINCE", "NOTE");
        for (var requirement : status.getRequirementsList()) {
            for (var result : requirement.getResultsList()) {
                table.row(requirement.getDescription() + (requirement.getStrict() ? " (strict)" : ""),
                        ShortNames.of(result.getNode()), Words.of(result.getState()),
                        result.hasSince() ? Tables.since(result.getSince()) : "",
                        result.getMessage() + (result.getOutput().isEmpty() ? "" : ": " + result.getOutput()));
            }
        }
        var lines = new ArrayList<>(table.lines());
        lines.addFirst("");
        lines.add("");
        return lines;
    }

    public String json() {
        var cluster = tolerated() == 0 ? header.toBuilder().setFailuresTolerated(0).build() : header;
        return new Json().with("cluster", cluster).with("membership", members.membership())
                .with("nodes", members.nodes()).with("groups", groups).toString();
    }

    private List<String> nodeTable() {
        var all = members.nodes();
        var shown = all.size() <= MAX_NODE_ROWS ? all : all.stream().filter(node -> !isIdleNonVoter(node)).toList();
        var lines = new ArrayList<>(Tables.nodes("  ", shown, header.getLeader()));
        if (shown.size() < all.size()) {
            lines.add("  and " + (all.size() - shown.size()) + " more: up, without a vote or groups (fci node list)");
        }
        return lines;
    }

    private static boolean isIdleNonVoter(Node node) {
        var status = node.getStatus();
        return !MembershipSummary.isVoter(node) && MembershipSummary.isUp(node) && status.getOwnedGroupsCount() == 0
                && !node.getSpec().getDrained() && !status.hasMaintenance() && status.getConcernsCount() == 0
                && !status.hasUnattended()
                && MembershipSummary.pending(status).isEmpty();
    }

    private String headline() {
        var leader = header.getLeader().isEmpty() ? "no leader" : "leader " + ShortNames.of(header.getLeader());
        return quorum
                ? "%s  %d of %d nodes up, %s, revision %d".formatted(attention().isEmpty() ? "OK" : "DEGRADED",
                        up(members.nodes()),
                        members.nodes().size(), leader, header.getRevision())
                // Who is up nobody knows.
                : "NO QUORUM  %s, revision %d. Showing the last state known to %s%s".formatted(leader,
                        header.getRevision(),
                        ShortNames.of(header.getNode()),
                        header.hasStaleness() ? " " + header.getStaleness().getSeconds() + "s ago" : "");
    }

    private static long up(List<Node> among) {
        return among.stream().filter(MembershipSummary::isUp).count();
    }

    private List<Node> voters() {
        return members.voters();
    }

    private long spareVoters() {
        return up(voters()) - voters().size() / 2 - 1;
    }

    /// For a node of release 0.1.0 this is an upper bound, because a node that is up may not be following the log.
    private long tolerated() {
        if (!quorum) {
            return 0;
        }
        return header.hasFailuresTolerated() ? header.getFailuresTolerated() : Math.max(0, spareVoters());
    }

    private String tolerance() {
        if (!quorum) {
            return "Tolerates no node failure: quorum is already lost.";
        }
        long tolerated = tolerated();
        var voters = voters();
        boolean allVote = voters.size() == members.nodes().size();
        var failure = allVote ? "node failure" : "voter failure";
        var count = tolerated == 0
                ? "no " + failure
                : (header.hasFailuresTolerated() ? "" : "at most ") + tolerated + " more " + failure
                        + (tolerated == 1 ? "" : "s");
        var basis = voters.size() == 1
                ? ": everything stops without " + ShortNames.of(voters.getFirst().getName()) + ", the only voter"
                : " (" + up(voters) + " of " + voters.size() + " voters up)";
        return "Tolerates " + count + (allVote ? "" : basis) + "." + hostLimit(tolerated);
    }

    /// A witness or a drained node keeps the quorum, but takes over nothing.
    private String hostLimit(long tolerated) {
        var hosts = members.availableHosts();
        if (hosts.isEmpty()) {
            return " No host can take groups.";
        }
        if (hosts.size() > tolerated) {
            return "";
        }
        return (hosts.size() == 1 ? " No standby host is left: only " : " Only ") + String.join(", ", hosts)
                + " can take groups.";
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
            if (node.getStatus().hasUnattended()) {
                lines.add(name + " has no working daemon: " + node.getStatus().getUnattended().getMessage()
                        + "; its groups run unmonitored until another node can take them");
            }
            if (node.getStatus().getLease().hasSuspended()) {
                var suspended = node.getStatus().getLease().getSuspended();
                lines.add("the lease of " + name + " has been suspended for "
                        + DurationText.exact(suspended.getElapsed()) + ", so none of its groups runs: "
                        + suspended.getMessage());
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
        lines.addAll(members.failedPaths());
        members.change().ifPresent(lines::add);
        header.getNoticesList().forEach(notice -> lines.add(notice.getMessage()));
        if (noneToSpare()) {
            lines.add("if another " + (voters().size() == members.nodes().size() ? "node" : "voter")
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
        return quorum && voters().size() > 1 && spareVoters() >= 0 && tolerated() == 0;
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
                    + because(status) + awaited(status)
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

    private static String awaited(GroupStatus status) {
        return status.getResourcesList().stream().filter(ResourceStatus::hasStop)
                .map(resource -> "; " + ShortNames.of(resource.getName()) + ": " + Words.of(resource.getStop()))
                .collect(Collectors.joining());
    }

    private static String because(GroupStatus status) {
        return status.getOperation().isEmpty() ? "" : " (" + status.getLastChange().getMessage() + ")";
    }
}
