package io.fci.guard.executor.suspension;

import io.fci.guard.executor.ownership.Authority;
import io.fci.guard.executor.ownership.Authorization;
import io.fci.guard.executor.ownership.AuthorizedSteps;
import io.fci.guard.executor.ownership.CleanupRecords;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.ownership.StopCommands;
import io.fci.guard.executor.ownership.StopResult;
import io.fci.guard.executor.ownership.StopSteps;
import io.fci.guard.host.RefusedException;
import io.fci.guard.protocol.GroupTerms.StopStep;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// Stops the resources of one group in the order of its terms, under the lease and without a daemon. Each resource
/// gets its stop command or signal, then its timeout, then a kill. As under a daemon, an ordinary process has the whole
/// timeout again after its stop command, and gets the signal if that fails. A suspension pauses all of it.
///
/// It proves nothing: whatever it fails to stop is left to the kill and the cleanup that follow it.
final class GracefulStop {
    private static final long KILL_NANOS = 5_000_000_000L;

    private enum Phase {
        NEW, STOP_COMMAND, SIGNAL, STOPPING, KILLING
    }

    private final OpenEpoch open;
    private final Authority authority;
    private final AuthorizedSteps steps;
    private final StopSteps stops;
    private final CleanupRecords records;
    private final StopCommands commands;
    private final Deque<StopStep> remaining;
    private Phase phase = Phase.NEW;
    private BooleanSupplier stopped = () -> true;
    private CompletableFuture<Phase> afterCommand = new CompletableFuture<>();
    private long endNanos;

    GracefulStop(OpenEpoch open, Authority authority, AuthorizedSteps steps, StopSteps stops, CleanupRecords records,
            StopCommands commands) {
        this.open = open;
        this.authority = authority;
        this.steps = steps;
        this.stops = stops;
        this.records = records;
        this.commands = commands;
        this.remaining = new ArrayDeque<>(open.terms().stopOrder());
    }

    /// Does what can be done now.
    ///
    /// @return whether every resource has had its turn
    boolean advance() {
        while (!remaining.isEmpty()) {
            var authorization = authority.forUpkeep(open.claim());
            if (authorization.isInterrupted() || !advance(remaining.getFirst(), authorization)) {
                return false;
            }
            remaining.removeFirst();
            phase = Phase.NEW;
        }
        return true;
    }

    private boolean advance(StopStep step, Authorization authorization) {
        if (phase == Phase.NEW) {
            phase = begin(step, authorization);
        }
        if (phase == Phase.STOP_COMMAND) {
            phase = afterCommand.getNow(now() >= endNanos ? Phase.SIGNAL : Phase.STOP_COMMAND);
            if (phase == Phase.STOPPING) {
                awaitExit(step);
            }
        }
        if (phase == Phase.SIGNAL && signal(step, authorization)) {
            phase = Phase.STOPPING;
        }
        if (phase == Phase.STOPPING && stopped.getAsBoolean()) {
            phase = Phase.KILLING;
            endNanos = now() + KILL_NANOS;
        }
        // No kill stops a service that a manager runs for the resource, so the group must not be released before it.
        return phase == Phase.KILLING && (stops.discard(open, step.resource()).isStopped()
                || now() >= endNanos && stops.awaitedService(open, step.resource()).isEmpty());
    }

    private Phase begin(StopStep step, Authorization authorization) {
        var resource = step.resource();
        int limitMillis = Math.max(1, step.timeoutMillis());
        // A command is killed at its timeout. One that hangs in the kernel must not hold up the rest.
        endNanos = now() + step.timeoutMillis() * 1_000_000L + KILL_NANOS;
        var command = records.find(open.id(), resource);
        if (command.isPresent()) {
            var result = new CompletableFuture<StopResult>();
            commands.stopGracefully(open, command.get(), limitMillis, authorization, result::complete);
            stopped = () -> result.isDone() ? !repeats(result.join(), authorization) : isOverdue(resource);
            return Phase.STOPPING;
        }
        var program = open.stopCommand(resource);
        if (program.isEmpty()) {
            return Phase.SIGNAL;
        }
        var result = new CompletableFuture<StopResult>();
        commands.requestExit(open, new HandsRequest.Examine(program.get(), limitMillis), authorization,
                result::complete);
        afterCommand = result
                .thenApply(it -> it.isStopped()
                        ? Phase.STOPPING
                        : authorization.isInterrupted() ? Phase.NEW : Phase.SIGNAL);
        return Phase.STOP_COMMAND;
    }

    private void awaitExit(StopStep step) {
        endNanos = now() + step.timeoutMillis() * 1_000_000L;
        stopped = () -> !open.mains().containsKey(step.resource()) || isOverdue(step.resource());
    }

    /// @return false if the lease was interrupted, so that it has to be repeated
    private boolean signal(StopStep step, Authorization authorization) {
        stopped = () -> true;
        if (step.signal() == 0) {
            return true;
        }
        try {
            steps.signal(open, step.resource(), step.signal(), authorization);
            awaitExit(step);
            return true;
        } catch (RefusedException e) {
            return e.answer().reason() != HandsReason.NO_LEASE;
        } catch (IOException e) {
            return true; // The kill follows at once, and reports its own errors.
        }
    }

    /// A command that a suspension has refused or disturbed runs again.
    private boolean repeats(StopResult result, Authorization authorization) {
        if (result.isStopped() || !authorization.isInterrupted()) {
            return false;
        }
        phase = Phase.NEW;
        return true;
    }

    private boolean isOverdue(String resource) {
        return now() >= endNanos && commands.extensionMillis(open.id(), resource) == 0;
    }

    private long now() {
        return authority.lease().timerNanos();
    }
}
