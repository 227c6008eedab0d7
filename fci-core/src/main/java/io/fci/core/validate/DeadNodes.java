package io.fci.core.validate;

import io.fci.core.state.GroupName;
import io.fci.core.state.Life;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.core.validate.CheckId.Source;
import io.fci.core.validate.CheckResult.Verdict;
import io.fci.core.wording.Wording;
import java.util.List;
import java.util.Map;

/// Reports a dead node as one failure. Its paths and the lost redundancy follow from that, and would bury other faults.
final class DeadNodes {
    private DeadNodes() {}

    static List<CheckResult> folded(StateChecks cluster, Map<NodeName, NodeReport> reports, List<CheckResult> results) {
        var folded = results;
        for (var node : cluster.state().nodes().values()) {
            // A node that answers on any port is behind a firewall, and its paths show which port is closed.
            boolean silent = reports.get(node.name()) instanceof NodeReport.Unreachable && results.stream()
                    .noneMatch(result -> isPathTo(node.name(), result) && result.verdict() == Verdict.PASS);
            if (cluster.quorum() && silent && node.life() instanceof Life.Down down) {
                folded = folded.stream().map(result -> fold(cluster.state(), node, down, result)).toList();
            }
        }
        return folded;
    }

    private static CheckResult fold(State state, Node node, Life.Down down, CheckResult result) {
        var name = node.name();
        boolean own = result.subject().equals(name.value());
        if (own && result.check() == CheckId.REACHABLE) {
            return CheckId.REACHABLE.failure(name, "is down (" + Wording.of(down.why()) + "), and answers on no port",
                    "Start the machine and FCI on it, or repair its network.");
        }
        if (isPathTo(name, result) || (own && result.check() == CheckId.HEALTH)) {
            return result.check().skipped(result.subject(), name + " is down");
        }
        boolean follows = result.check() == CheckId.TOLERANCE || (result.check() == CheckId.STANDBY && (node.voter()
                || state.group(new GroupName(result.subject())).filter(group -> node.mayHost(group.spec()))
                        .isPresent()));
        return follows && result.verdict() == Verdict.FAILURE
                ? new CheckResult(result.check(), result.subject(), Verdict.WARNING, result.message(), result.measure(),
                        "Bring " + name + " back, and validate again.")
                : result;
    }

    private static boolean isPathTo(NodeName node, CheckResult result) {
        return result.check().source() == Source.PATH && result.subject().endsWith(PathChecks.ARROW + node);
    }
}
