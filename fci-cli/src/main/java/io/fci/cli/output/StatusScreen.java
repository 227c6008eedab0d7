package io.fci.cli.output;

import io.fci.v1.ClusterHealth;
import io.fci.v1.Group;
import io.fci.v1.GroupStatus;
import io.fci.v1.Node;
import io.fci.v1.Problem;
import io.fci.v1.ResourceStatus;
import io.fci.v1.ResponseHeader;
import io.fci.v1.SafetyPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The one screen of `fci status`: what needs attention, then what there is.
///
/// @param quorum the answer reflects a majority; without, it is one node's memory
public record StatusScreen(ResponseHeader header, MembershipSummary members, List<Group> groups, boolean quorum,
        ClusterHealth health) {
    /// A longer table of nodes leaves out the idle non-voters.
    private static final int MAX_NODE_ROWS = 12;
    /// The problems of a group that may be waiting for a process to exit.
    private static final Set<String> CHANGES = Set.of("GROUP_CHANGING", "GROUP_DOWN");
    /// The problems that a node knows without a quorum.
    private static final Set<String> OBSERVED_LOCALLY = Set.of("NO_QUORUM", "LEASE_SUSPENDED", "LOG_CONTRADICTED");

    /// The command may notice a lost quorum before the node does.
    public StatusScreen {
        if (!quorum) {
            var present = health.getProblemsList().stream().filter(each -> OBSERVED_LOCALLY.contains(each.getCode()))
                    .toList();
            var rest = health.toBuilder().clearProblems().clearOmittedProblems().clearReminders()
                    .addAllProblems(present);
            health = (present.isEmpty() ? rest.clearSeverity() : rest).build();
        }
    }

    /// @param detailed with the resources of the groups
    public List<String> lines(boolean detailed) {
        var lines = new ArrayList<String>();
        lines.add(headline());
        lines.add(tolerance());
        var attention = attention();
        if (!attention.isEmpty()) {
            lines.add("");
            lines.add("  ATTENTION");
            lines.addAll(attention);
        }
        if (health.getRemindersCount() > 0) {
            lines.add("");
            lines.add("  REMINDERS");
            for (var reminder : health.getRemindersList()) {
                lines.addAll(LineWrap.after("  - ", reminder.getMessage(), TerminalWidth.columns()));
                lines.addAll(LineWrap.after("      ", "next: " + reminder.getRemedy(), TerminalWidth.columns()));
            }
        }
        lines.add("");
        if (!quorum) {
            lines.add("  LAST KNOWN STATE: nodes and groups below may be down now");
        }
        var shown = quorum ? groups : groups.stream().map(StatusScreen::withoutPresentTense).toList();
        lines.addAll(nodeTable());
        lines.add("");
        if (groups.isEmpty()) {
            lines.add("  no groups");
        } else {
            lines.addAll(Tables.groups("  ", shown));
        }
        shown.forEach(group -> lines.addAll(CopyLines.of(group)));
        if (detailed) {
            for (var group : shown) {
                lines.add("");
                if (shown.size() > 1) {
                    lines.add("  " + ShortNames.of(group.getName()) + ":");
                }
                lines.addAll(Tables.resources("  ", group));
                lines.addAll(requirements(group));
                group.getStatus().getObstaclesList().forEach(each -> lines.add("  " + ShortNames.of(each.getNode())
                        + " could not start " + ShortNames.of(group.getName()) + " now: it " + each.getMessage()
                        + (group.getStatus().getStandbyNodesList().contains(each.getNode())
                                ? "; it could still replace a lost owner"
                                : "")));
                group.getStatus().getNotRecognisedByProbeList()
                        .forEach(name -> lines.add("  probes cannot recognise a stray of " + ShortNames.of(name)
                                + ": give it an exec check and probe: PROBE_CHECKS"));
                group.getStatus().getSpecWarningsList().stream().filter(each -> each.getReason().equals("UNIT_DIFFERS"))
                        .forEach(each -> lines.add("  warning: " + each.getMessage()));
                takeover(group.getStatus())
                        .ifPresent(when -> lines.add("  if its node is lost, another one takes over " + when));
                if (group.getStatus().getFailure().getReason().equals("OWNER_UNATTENDED")) {
                    lines.add("  its node keeps the suspension limit that it had when its daemon last worked");
                }
            }
        }
        return lines;
    }

    /// The tables are marked as the last known state, but these sentences would still claim to be current.
    private static Group withoutPresentTense(Group group) {
        var known = group.toBuilder();
        known.getStatusBuilder().clearCopySummary().clearObstacles().getResourcesBuilderList()
                .forEach(ResourceStatus.Builder::clearHealth);
        return known.build();
    }

    /// Empty if the group's own takeover policy applies, which `fci explain` describes.
    private static Optional<String> takeover(GroupStatus status) {
        return Optional.of(status.getEarlierTakeover())
                .filter(earlier -> earlier != SafetyPolicy.Takeover.TAKEOVER_UNSPECIFIED)
                .map(earlier -> Takeovers.words(earlier) + whyStronger(status));
    }

    private static String whyStronger(GroupStatus status) {
        if (status.getNeedsFencingCount() > 0) {
            return ", because the lease does not cover " + ShortNames.of(status.getNeedsFencing(0));
        }
        return status.getUnexaminedAgentsCount() > 0
                ? ", because " + ShortNames.of(status.getUnexaminedAgents(0))
                        + " has not yet been seen to run under the lease"
                : "; the weaker policy applies from its next start";
    }

    private static List<String> requirements(Group group) {
        var status = group.getStatus();
        var specified = group.getSpec().getPlacement().getRequiresList();
        if (status.getRequirementsCount() == 0) {
            return List.of();
        }
        var table = new Table("  ", "REQUIRES", "NODE", "RESULT", "SINCE", "NOTE");
        for (int i = 0; i < status.getRequirementsCount(); i++) {
            var requirement = status.getRequirements(i);
            int weight = i < specified.size() ? specified.get(i).getWeight() : 0;
            for (var result : requirement.getResultsList()) {
                table.row(
                        requirement.getDescription() + (requirement.getStrict() ? " (strict)" : "")
                                + (weight > 0 ? " (weight " + weight + ")" : ""),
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
        return new Json().with("cluster", cluster).with("health", health).with("membership", members.membership())
                .with("nodes", members.nodes()).with("groups", groups).toString();
    }

    private List<String> nodeTable() {
        var all = members.nodes();
        var shown = all.size() <= MAX_NODE_ROWS ? all : all.stream().filter(node -> !isIdleNonVoter(node)).toList();
        var contradicted = health.getProblemsList().stream().filter(each -> each.getCode().equals("LOG_CONTRADICTED"))
                .map(Problem::getSubject).collect(Collectors.toSet());
        var lines = new ArrayList<>(Tables.nodes("  ", shown, header.getLeader(), contradicted));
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
                ? "%s  %d of %d nodes up, %s, revision %d".formatted(verdict(),
                        up(members.nodes()),
                        members.nodes().size(), leader, header.getRevision())
                // Who is up nobody knows.
                : "NO QUORUM  %s, revision %d. Showing the last state known to %s%s".formatted(leader,
                        header.getRevision(),
                        ShortNames.of(header.getNode()),
                        header.hasStaleness() ? " " + header.getStaleness().getSeconds() + "s ago" : "");
    }

    private String verdict() {
        return switch (health.getVerdict()) {
            case VERDICT_OK -> "OK";
            case VERDICT_DEGRADED -> "DEGRADED";
            case VERDICT_NO_QUORUM, VERDICT_UNKNOWN, VERDICT_UNSPECIFIED, UNRECOGNIZED -> "UNKNOWN";
        };
    }

    private static long up(List<Node> among) {
        return among.stream().filter(MembershipSummary::isUp).count();
    }

    private List<Node> voters() {
        return members.voters();
    }

    private long tolerated() {
        return quorum ? header.getFailuresTolerated() : 0;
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
                : tolerated + " more " + failure + (tolerated == 1 ? "" : "s");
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
        var byName = groups.stream().collect(Collectors.toMap(Group::getName, Group::getStatus, (first, _) -> first));
        for (var problem : health.getProblemsList()) {
            var status = byName.getOrDefault(problem.getSubject(), GroupStatus.getDefaultInstance());
            lines.addAll(LineWrap.after("  ! ",
                    problem.getMessage() + (CHANGES.contains(problem.getCode()) ? awaited(status) : ""),
                    TerminalWidth.columns()));
            var details = Stream.of(problem.hasStartTime() ? "for " + Tables.since(problem.getStartTime()) : "",
                    problem.getRemedy().isEmpty() ? "" : "next: " + problem.getRemedy()).filter(text -> !text.isEmpty())
                    .collect(Collectors.joining("; "));
            if (!details.isEmpty()) {
                lines.addAll(LineWrap.after("      ", details, TerminalWidth.columns()));
            }
        }
        if (health.getOmittedProblems() > 0) {
            lines.add("  ! and " + health.getOmittedProblems() + " more; name a group to see its problems");
        }
        return lines;
    }

    static String awaited(GroupStatus status) {
        return status.getResourcesList().stream().filter(ResourceStatus::hasStop)
                .map(resource -> "; " + ShortNames.of(resource.getName()) + ": " + Words.of(resource.getStop()))
                .collect(Collectors.joining());
    }
}
