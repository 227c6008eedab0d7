package io.fci.node;

import io.fci.consensus.Journal;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceState;
import io.fci.core.state.State;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the log which online units of this node have `WatchdogSec=`, so that status can name them: systemd keeps
/// counting while a unit is frozen. Asks systemd once per start of a unit.
public final class WatchdogUnitReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchdogUnitReporter.class);
    /// Nothing depends on the report, so it stays out of the way of a failover.
    private static final long DELAY_MILLIS = 500;
    private static final long RETRY_MILLIS = 5_000;
    private static final long COMMIT_SECONDS = 10;

    private final NodeName self;
    private final Journal journal;
    private final Units units;
    private final Semaphore wakeUp = new Semaphore(0);
    private final Map<GroupName, List<Started>> reported = new HashMap<>();
    private final Thread loop;

    public interface Units {
        boolean hasWatchdog(String unit) throws IOException, InterruptedException;
    }

    private record Started(long epoch, ResourceName resource, int attempt, String unit) {}

    /// @param fatal ends the process after an internal error
    public WatchdogUnitReporter(NodeName self, Journal journal, Units units, Consumer<Throwable> fatal) {
        this.self = self;
        this.journal = journal;
        this.units = units;
        this.loop = Thread.ofVirtual().name("watchdog units")
                .uncaughtExceptionHandler((_, cause) -> fatal.accept(cause)).start(this::run);
    }

    private void run() {
        try (var _ = journal.follow(_ -> wakeUp.release())) {
            while (true) {
                wakeUp.acquire();
                Thread.sleep(DELAY_MILLIS);
                wakeUp.drainPermits();
                try {
                    report(journal.state());
                } catch (IOException | ExecutionException | TimeoutException e) {
                    LOG.debug("Units with a watchdog not reported: error={}", e.toString());
                    Thread.sleep(RETRY_MILLIS);
                    wakeUp.release();
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("Watchdog reports stopped");
        }
    }

    private void report(State state) throws IOException, InterruptedException, ExecutionException, TimeoutException {
        if (!Feature.SUSPENSION.isIn(state)) {
            return;
        }
        var owned = state.groups().ownedBy(self).toList();
        reported.keySet().retainAll(new TreeSet<>(owned.stream().map(Group::name).toList()));
        for (var group : owned) {
            var started = onlineUnits(group);
            if (!started.equals(reported.get(group.name()))) {
                report(group, started);
                reported.put(group.name(), started);
            }
        }
    }

    private void report(Group group, List<Started> started)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        var names = new TreeSet<ResourceName>();
        for (var each : started) {
            if (units.hasWatchdog(each.unit())) {
                names.add(each.resource());
            }
        }
        if (names.equals(group.epochState().watchdogUnits())) {
            return;
        }
        var owner = group.owner().orElseThrow();
        var command = new Command.ReportWatchdogUnits(self, owner.incarnation(), group.name(), owner.epoch(), names);
        if (journal.propose(Proposal.of(command)).get(COMMIT_SECONDS,
                TimeUnit.SECONDS) instanceof Outcome.Refused(var refusal)) {
            LOG.debug("Watchdog report rejected: reason={}", refusal.message());
        }
    }

    private static List<Started> onlineUnits(Group group) {
        long epoch = group.owner().orElseThrow().epoch();
        return group.inEffect().resources().stream().<Started>mapMulti((spec, out) -> {
            var state = group.resource(spec.name());
            if (spec.kind() instanceof ResourceKind.SystemdUnit unit && !unit.isTrigger()
                    && state.phase() == ResourceState.Phase.ONLINE) {
                out.accept(new Started(epoch, spec.name(), state.attempt(), unit.unit()));
            }
        }).toList();
    }

    @Override
    public void close() {
        loop.interrupt();
    }
}
