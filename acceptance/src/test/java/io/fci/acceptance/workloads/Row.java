package io.fci.acceptance.workloads;

import io.fci.acceptance.workloads.Clients.Writes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The result of one event, and the rules that it must meet.
///
/// @param ranAfterPause how long the processes of a paused owner were seen running after it woke
record Row(Service service, Event event, Duration outage, Kills kills, List<String> selfFencedNodes,
        Optional<Writes> writes, List<String> overlaps, Optional<Duration> ranAfterPause) {
    private static final Duration LONGEST_HARMLESS_PAUSE = Duration.ofSeconds(20);

    /// Servers that are gone, without those that a crash or a move has to end.
    record Kills(int onOwner, int onStandbys) {}

    /// Empty if the row passes.
    List<String> violations() {
        var violations = new ArrayList<String>();
        if (!overlaps.isEmpty()) {
            violations.add("overlap: " + overlaps.getFirst());
        }
        if (service == Service.POSTGRES && writes.orElseThrow().lost() > 0) {
            violations.add("acknowledged commits were lost");
        }
        // No service here has a mount or an agent, and only copies block on storage. So safety never needs a fence.
        if (!selfFencedNodes.isEmpty()) {
            violations.add("needless self-fence");
        }
        if (event.commonPause().isPositive()) {
            if (kills.onOwner() > 0 && !ownerMayBeKilled()) {
                violations.add("the pause killed a server on the owner");
            }
            if (kills.onStandbys() > 0) {
                violations.add("the pause killed a standby");
            }
        }
        return violations;
    }

    private boolean ownerMayBeKilled() {
        return event.commonPause().compareTo(LONGEST_HARMLESS_PAUSE) > 0 && service != Service.REDIS;
    }
}
