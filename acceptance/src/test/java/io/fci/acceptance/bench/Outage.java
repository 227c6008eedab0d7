package io.fci.acceptance.bench;

import static io.fci.acceptance.Eventually.eventually;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/// What a client saw when something was done to the owner of the [Service].
///
/// @param from the node that owned it
/// @param twoOwners the old server still answered under the address after the new one had
/// @param stalledMillis the longest time for which the probe itself did not run
record Outage(String from, double millis, boolean twoOwners, double stalledMillis) {
    static final String METHOD = "Outage: from the last answer of the old server to the first of the new one, for a client that connects every 4 ms.";

    /// A probe that stood still for longer than this, and for a fifth of the outage, has measured the machine.
    private static final double STALL_MILLIS = 25;

    /// @param action is given the owner
    static Outage of(Testbed testbed, Consumer<String> action) {
        var old = Service.await();
        var link = testbed.on(old.node(), "ip", "-brief", "link", "show", "eth0").orFail().out();
        var hardwareAddress = link.split("\\s+")[2];
        try (var probe = new Probe()) {
            probe.awaitFirstAnswer();
            // The moment is random, so that it is not in step with anybody's heartbeat.
            Machine.pass(Duration.ofMillis(ThreadLocalRandom.current().nextInt(200, 500)));
            // The direct call is tried here too, since one that never gets through would never find two owners.
            if (!Service.callAt(hardwareAddress).equals(Optional.of(old)) || !probe.servers().equals(List.of(old))) {
                throw new AssertionError(old + " stopped serving before anything was done to it; is the machine busy?");
            }
            action.accept(old.node());
            eventually("another server answers", Duration.ofSeconds(60), probe::servers, seen -> seen.size() > 1);
            boolean twoOwners = Service.callAt(hardwareAddress).equals(Optional.of(old));
            double stalled = probe.end();
            return new Outage(old.node(), probe.gapMillis(), twoOwners, stalled);
        }
    }

    static String measure(String what) {
        return what + ": outage, ms";
    }

    /// Other products are allowed two owners, which their figures then show.
    Outage requireOneOwner() {
        if (twoOwners) {
            throw new AssertionError("split-brain: " + from + " still answered after its successor had");
        }
        return this;
    }

    void addTo(Results results, String what, String subject) {
        var measure = measure(what);
        results.add(measure, subject, millis);
        if (twoOwners) {
            results.flaw(measure, subject, "two owners");
        }
        if (stalledMillis > Math.max(STALL_MILLIS, millis / 5)) {
            results.flaw(measure, subject, "probe stalled");
        }
    }
}
