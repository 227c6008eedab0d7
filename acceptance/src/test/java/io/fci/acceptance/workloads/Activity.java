package io.fci.acceptance.workloads;

import io.fci.acceptance.safety.Overlap;
import io.fci.acceptance.safety.Overlaps;
import io.fci.acceptance.safety.Span;
import io.fci.acceptance.safety.Witness;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// When the witnesses saw each node act for one group. Times are nanoseconds of the boot clock.
record Activity(List<Span> spans) {
    private static final Set<Witness> ON_THE_MACHINE = Set.of(Witness.ADDRESS, Witness.PLACE, Witness.PROCESS);

    List<Overlap> overlaps() {
        return Overlaps.in(spans);
    }

    /// Those that did not see the group both before and after the event. They would have missed an overlap too.
    List<Witness> blindAmong(Collection<Witness> witnesses, long begin, long end) {
        return witnesses.stream()
                .filter(witness -> spans.stream().noneMatch(span -> span.witness() == witness && span.first() < begin)
                        || spans.stream().noneMatch(span -> span.witness() == witness && span.last() > end))
                .sorted().toList();
    }

    /// Ends what a machine had when it crashed or was paused at that moment. A crashed machine of the lab needs time
    /// to exit. A paused one keeps its address, and runs after the pause until its guard reacts, which is a documented
    /// limit. Its frames and its answers at the virtual IP still count.
    Activity withMachineStopped(String node, long moment) {
        var epochs = epochsBefore(node, moment);
        return new Activity(spans.stream().flatMap(span -> {
            if (!isOnTheMachine(span, node)) {
                return Stream.of(span);
            }
            if (span.first() < moment) {
                return Stream.of(new Span(span.witness(), node, span.epoch(), span.first(),
                        Math.min(span.last(), moment)));
            }
            return epochs.contains(span.epoch()) ? Stream.<Span>empty() : Stream.of(span);
        }).toList());
    }

    /// The last time at which the processes that a node had at that moment were seen running.
    long lastRunning(String node, long moment) {
        var epochs = epochsBefore(node, moment);
        return spans.stream().filter(span -> isOnTheMachine(span, node) && epochs.contains(span.epoch()))
                .mapToLong(Span::last).max().orElse(moment);
    }

    private Set<Long> epochsBefore(String node, long moment) {
        return spans.stream().filter(span -> isOnTheMachine(span, node) && span.epoch() > 0 && span.first() < moment)
                .map(Span::epoch).collect(Collectors.toSet());
    }

    private static boolean isOnTheMachine(Span span, String node) {
        return span.node().equals(node) && ON_THE_MACHINE.contains(span.witness());
    }
}
