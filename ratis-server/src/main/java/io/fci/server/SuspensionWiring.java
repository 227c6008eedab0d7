package io.fci.server;

import io.fci.core.state.StopReason;
import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.ToDaemon;
import io.fci.node.Monitor;
import io.fci.node.SuspensionReporter;
import io.fci.transport.guard.GroupClaim;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the guard's reports about suspensions, and passes them to the parts that act on them.
final class SuspensionWiring {
    private static final Logger LOG = LoggerFactory.getLogger(SuspensionWiring.class);

    private SuspensionWiring() {}

    static void connect(GuardNews news, Monitor monitor, SuspensionReporter reporter) {
        news.on(ToDaemon.Suspended.class, m -> {
            LOG.warn("Lease suspended: incarnation={} reason={} detail={}", m.incarnation(), m.reason(), m.why());
            monitor.suspension(LivenessWiring.reason(m.reason()), m.elapsedMillis());
        });
        news.on(ToDaemon.Resumed.class, m -> {
            LOG.warn("Lease resumed: incarnation={} reason={} suspended_ms={} frozen_groups={}", m.incarnation(),
                    m.reason(), m.millis(), m.frozen());
            var reason = LivenessWiring.reason(m.reason());
            monitor.suspension(reason, m.millis());
            reporter.resumed(m.incarnation(), reason, m.millis(), m.frozen());
        });
        news.on(ToDaemon.GroupStopping.class,
                m -> monitor.stoppingByGuard(GroupClaim.of(m.group()), reason(m.reason()), m.blocked()));
        news.on(ToDaemon.GroupStopped.class, m -> {
            LOG.warn("The guard stopped a group: group={} epoch={} reason={}", m.group().group(), m.group().epoch(),
                    m.reason());
            monitor.stoppedByGuard(GroupClaim.of(m.group()), reason(m.reason()));
        });
        news.on(ToDaemon.SuspensionObstacle.class, m -> {
            m.obstacle().ifPresent(obstacle -> LOG.info("Group cannot be suspended here: group={} epoch={} reason={}",
                    m.group().group(), m.group().epoch(), obstacle));
            monitor.suspensionObstacle(GroupClaim.of(m.group()), m.obstacle().map(SuspensionWiring::reason));
        });
    }

    private static StopReason reason(GroupStopReason reason) {
        return StopReason.valueOf(reason.name());
    }
}
