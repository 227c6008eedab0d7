package io.fci.node.requirement;

import io.fci.core.state.HealthCheck;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeRequirement;
import io.fci.core.state.RequirementResult.Failure;
import io.fci.resource.health.HealthAnswer;
import io.fci.resource.health.HealthProbes;
import io.fci.resource.systemd.UnitStates;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.GuardProbes;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.MainProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Checks requirements against the real machine. A check that cannot run has failed.
public final class MachineChecker implements RequirementChecker, AutoCloseable {
    private static final int MAX_PROGRAMS = 128;
    /// Each occupies one of the guard's 128 threads, which also start and stop groups.
    private static final int MAX_PINGS = 32;
    private static final int MAX_LINK_QUERIES = 4;

    private final NodeName self;
    private final GuardProbes guard;
    /// Not shared with resource probes, which a requirement's short timeout must not make inconclusive.
    private final UnitStates units = UnitStates.ofThisMachine();
    private final Semaphore programs = new Semaphore(MAX_PROGRAMS, true);
    private final Semaphore pings = new Semaphore(MAX_PINGS, true);
    private final Semaphore linkQueries = new Semaphore(MAX_LINK_QUERIES, true);

    private interface GuardQuery {
        Optional<Failure> run() throws HandsRefused;
    }

    public MachineChecker(NodeName self, GuardProbes guard) {
        this.self = self;
        this.guard = guard;
    }

    @Override
    public Optional<Failure> check(NodeRequirement requirement) throws InterruptedException {
        var timeout = Duration.ofMillis(requirement.timeoutMillis());
        return switch (requirement.target()) {
            case NodeRequirement.Endpoint(var way) -> endpoint(way, requirement);
            case NodeRequirement.ActiveUnit(var unit) -> unit(unit, timeout);
            case NodeRequirement.Program program -> askGuard(programs, timeout, () -> run(program, requirement));
            case NodeRequirement.Link(var name) ->
                askGuard(linkQueries, timeout, () -> guard.findLinkFault(name).flatMap(MachineChecker::failed));
            case NodeRequirement.Gateway(var ip) ->
                askGuard(pings, timeout, () -> guard.ping(ip, timeout).flatMap(MachineChecker::failed));
        };
    }

    /// Every viewer reads the reason, so the service's own text goes into the output instead.
    private static Optional<Failure> endpoint(HealthCheck.Way way, NodeRequirement requirement)
            throws InterruptedException {
        var output = new StringBuilder();
        var check = new HealthCheck(way, requirement.intervalMillis(), requirement.timeoutMillis(),
                requirement.failures(), 0);
        var answer = HealthProbes.ask(check, List.of(), text -> {
            output.append(text);
            return "";
        });
        return answer.passed()
                ? Optional.empty()
                : Optional.of(Failure.of(answer.words(), HealthAnswer.line(output.toString())));
    }

    private Optional<Failure> unit(String unit, Duration timeout) throws InterruptedException {
        try {
            var state = units.state(unit, timeout);
            return switch (state) {
                // As for `systemctl is-active`.
                case "active", "reloading", "refreshing" -> Optional.empty();
                case "not-found" -> failed("the unit does not exist");
                default -> failed("the unit's state is " + state);
            };
        } catch (IOException e) {
            return failed("cannot query systemd: " + e.getMessage());
        }
    }

    private Optional<Failure> run(NodeRequirement.Program program, NodeRequirement requirement) throws HandsRefused {
        // The claim and the resource only name the cgroup; the program runs without a lease.
        var exit = guard.run(new GroupClaim(1, "requirement", 1), Integer.toHexString(requirement.hashCode()),
                new MainProcess(program.command(), Map.of("FCI_NODE", self.value()), program.user(), Optional.empty()),
                Duration.ofMillis(requirement.timeoutMillis()));
        var output = HealthAnswer.end(exit.said());
        if (exit.late()) {
            return Optional.of(Failure.of("timed out after " + requirement.timeoutMillis() + " ms", output));
        }
        if (exit.signal() != 0) {
            return Optional.of(Failure.of("killed by signal " + exit.signal(), output));
        }
        return exit.status() == 0
                ? Optional.empty()
                : Optional.of(Failure.of("exited with status " + exit.status(), output));
    }

    private static Optional<Failure> askGuard(Semaphore slots, Duration timeout, GuardQuery query)
            throws InterruptedException {
        if (!slots.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            return failed("cannot run the check: too many checks of this kind are running");
        }
        try {
            return query.run();
        } catch (HandsRefused e) {
            return failed("cannot run the check: " + e.getMessage());
        } finally {
            slots.release();
        }
    }

    private static Optional<Failure> failed(String reason) {
        return Optional.of(Failure.of(reason, ""));
    }

    @Override
    public void close() {
        units.close();
    }
}
