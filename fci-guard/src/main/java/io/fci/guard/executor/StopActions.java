package io.fci.guard.executor;

import io.fci.guard.executor.ownership.Chores;
import io.fci.guard.executor.ownership.CleanupRecords;
import io.fci.guard.executor.ownership.CleanupSchedule;
import io.fci.guard.executor.ownership.LeaseExemption;
import io.fci.guard.executor.ownership.LeaseFiles;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.ownership.StopCommands;
import io.fci.guard.executor.ownership.StopResult;
import io.fci.guard.executor.ownership.StopSteps;
import io.fci.guard.executor.process.Examinations;
import io.fci.guard.executor.process.ProcessControl;
import io.fci.guard.executor.service.Completed;
import io.fci.guard.executor.service.TimeoutExtensions;
import io.fci.guard.host.Authorizer;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.Invocation;
import io.fci.guard.host.Processes;
import io.fci.guard.host.RefusedException;
import io.fci.guard.linux.BootClock;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Runs the stop commands of [CleanupRecords]: one for the daemon or a handover, or as a [CleanupSchedule] decides.
/// During a handover it also runs those of ordinary processes.
final class StopActions implements StopCommands {
    private static final String TIMEOUT = "FCI_TIMEOUT_MILLIS";
    private static final String OCF_TIMEOUT = "OCF_RESKEY_CRM_meta_timeout";
    private static final int POLL_MILLIS = 100;
    private static final int TIDY_MILLIS = 200;

    private final CleanupRecords records;
    private final Processes places;
    private final ProcessControl processes;
    private final StopSteps stops;
    private final Examinations programs;
    private final TimeoutExtensions extensions;
    private final LeaseFiles leaseFiles;
    private final Chores chores;
    private final Log log;
    private final Map<CleanupRecords.Entry, Attempt> underWay = new ConcurrentHashMap<>();

    private record Attempt(Apart place, CompletableFuture<HandsAnswer> answer) {}

    private record Finished(CleanupRecords.Entry entry, StopResult result) {}

    /// @param places for the commands, apart from those of groups
    StopActions(CleanupRecords records, Processes places, ProcessControl processes, StopSteps stops,
            Examinations programs, TimeoutExtensions extensions, LeaseFiles leaseFiles, Chores chores, Log log) {
        this.records = records;
        this.places = places;
        this.processes = processes;
        this.stops = stops;
        this.programs = programs;
        this.extensions = extensions;
        this.leaseFiles = leaseFiles;
        this.chores = chores;
        this.log = log;
    }

    /// Stops a resource under the lease. Answered at once when no command is owed, otherwise when it has exited.
    void stop(OpenEpoch open, String resource, int limitMillis, Authorizer authorizer, Consumer<HandsAnswer> reply)
            throws IOException, RefusedException {
        processes.awaitLaunch(open.id(), resource);
        // A program that is still starting the resource is killed first.
        var main = open.mains().get(resource);
        if (main != null && !(main instanceof Completed program && program.isDone())) {
            authorizer.perform(() -> processes.interrupt(open, resource));
        }
        records.find(open.id(), resource).ifPresentOrElse(entry -> run(entry, limitMillis, authorizer, true, reply),
                () -> reply.accept(new HandsAnswer.Done()));
    }

    @Override
    public void stopGracefully(OpenEpoch open, CleanupRecords.Entry entry, int limitMillis, Authorizer authorizer,
            Consumer<StopResult> done) {
        onOwnThread(() -> {
            try {
                stop(open, entry.resource(), limitMillis, authorizer, answer -> done.accept(result(entry, answer)));
            } catch (IOException | RefusedException e) {
                done.accept(new StopResult.NotStopped(String.valueOf(e.getMessage())));
            }
        });
    }

    @Override
    public void requestExit(OpenEpoch open, HandsRequest.Examine command, Authorizer authorizer,
            Consumer<StopResult> done) {
        Consumer<HandsAnswer> reply = answer -> {
            var result = result(command, answer);
            if (result instanceof StopResult.NotStopped(var reason)) {
                log.warn("Stop command failed during a handover", "group", open.id().group(), "resource",
                        command.program().resource(), "error", reason);
            }
            done.accept(result);
        };
        onOwnThread(() -> {
            try {
                programs.cancel(open.id(), command.program().resource());
                programs.begin(open, command, leaseFiles.path(open.id()), authorizer, reply);
            } catch (RefusedException e) {
                reply.accept(e.answer());
            } catch (IOException | RuntimeException e) {
                reply.accept(cannotRun(e));
            }
        });
    }

    @Override
    public void cleanUp(CleanupRecords.Entry entry, Consumer<StopResult> done) {
        onOwnThread(() -> run(entry, entry.command().limitMillis(), LeaseExemption.STOP_ACTION,
                stops.isConclusive(entry), answer -> done.accept(result(entry, answer))));
    }

    @Override
    public long extensionMillis(GroupEpoch of, String resource) {
        return extensions.remainingMillis(of, resource);
    }

    /// Starting a program blocks on storage that hangs. The callers bound the number of these threads.
    private static void onOwnThread(Runnable start) {
        Thread.ofPlatform().daemon().stackSize(Chores.HAND_STACK_BYTES).name("cleanup").start(start);
    }

    /// A command that already runs, for an earlier daemon or since before the lease was lost, is awaited instead.
    ///
    /// @param conclusive whether success proves that the resource is stopped
    private void run(CleanupRecords.Entry entry, int limitMillis, Authorizer authorizer, boolean conclusive,
            Consumer<HandsAnswer> reply) {
        var tracked = extensions.track(entry.of(), entry.resource());
        var place = new Apart(entry.of(), entry.resource(), tracked);
        var attempt = new Attempt(place, new CompletableFuture<>());
        var earlier = underWay.putIfAbsent(entry, attempt);
        if (authorizer == LeaseExemption.STOP_ACTION) {
            (earlier == null ? attempt : earlier).place().countSuspendedTime();
        }
        if (earlier != null) {
            tracked.close();
            var _ = earlier.answer().thenAccept(reply);
            return;
        }
        Consumer<HandsAnswer> finish = answer -> {
            if (conclusive && result(entry, answer).isStopped()) {
                records.remove(entry);
            }
            tracked.close();
            underWay.remove(entry);
            chores.after(TIDY_MILLIS, "removing the cgroup of a stop command", place::remove);
            attempt.answer().complete(answer);
            reply.accept(answer);
        };
        if (!records.contains(entry)) {
            finish.accept(new HandsAnswer.Done());
            return;
        }
        try {
            var program = tracked.withFile(withTimeout(entry.command().program(), limitMillis));
            programs.run(entry.of(), new HandsRequest.Examine(program, limitMillis), place, leaseFiles.path(entry.of()),
                    authorizer, finish);
        } catch (RefusedException e) {
            finish.accept(e.answer());
        } catch (IOException | RuntimeException e) {
            finish.accept(cannotRun(e));
        }
    }

    private static HandsAnswer cannotRun(Exception cause) {
        return new HandsAnswer.Refused(HandsReason.SYSTEM, "cannot run the stop command: " + cause, Map.of());
    }

    /// The recorded environment is that of the start, and the stop timeout may have changed since.
    private static HandsRequest.Spawn withTimeout(HandsRequest.Spawn program, int limitMillis) {
        var environment = new HashMap<>(program.env());
        environment.put(TIMEOUT, Integer.toString(limitMillis));
        environment.replace(OCF_TIMEOUT, Integer.toString(limitMillis));
        return new HandsRequest.Spawn(program.claim(), program.resource(), program.argv(), environment, program.user(),
                program.directory(), program.beginning(), program.terms());
    }

    /// Runs every stop command that is owed, and waits for them.
    StopResult all() {
        var owed = records.all();
        var schedule = new CleanupSchedule(owed, records.unreadable());
        var results = new LinkedBlockingQueue<Finished>();
        try {
            while (!schedule.isOver()) {
                reportExtensions(schedule);
                for (var entry : schedule.due(BootClock.now())) {
                    cleanUp(entry, result -> results.add(new Finished(entry, result)));
                }
                for (var next = results.poll(POLL_MILLIS, TimeUnit.MILLISECONDS); next != null; next = results.poll()) {
                    schedule.finished(next.entry(), next.result(), BootClock.now());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new StopResult.NotStopped("the guard is stopping");
        }
        var result = schedule.result();
        var inconclusive = owed.stream().filter(records::contains).findFirst();
        return result.isStopped() && inconclusive.isPresent()
                ? new StopResult.NotStopped(inconclusive.get().of() + ": resource '" + inconclusive.get().resource()
                        + "' still has processes")
                : result;
    }

    private void reportExtensions(CleanupSchedule schedule) {
        underWay.forEach((entry, attempt) -> {
            long millis = attempt.place().extensionMillis();
            if (millis > 0) {
                schedule.extended(entry, BootClock.now() + millis * 1_000_000);
            }
        });
    }

    private static StopResult result(CleanupRecords.Entry entry, HandsAnswer answer) {
        return result(entry.command(), answer);
    }

    private static StopResult result(HandsRequest.Examine command, HandsAnswer answer) {
        return switch (answer) {
            case HandsAnswer.Done _ -> StopResult.stopped();
            case HandsAnswer.Examined(var status, var signal, var late, _) when status == 0 && signal == 0 && !late ->
                StopResult.stopped();
            case HandsAnswer.Examined(var status, var signal, var late, var said) ->
                new StopResult.NotStopped(command.program().argv().getFirst() + (late
                        ? " did not finish within " + command.limitMillis() + " ms"
                        : signal != 0 ? " was killed by signal " + signal : " exited with " + status)
                        + (said.isBlank() ? "" : ": " + said.strip()));
            case HandsAnswer.Refused refused -> new StopResult.NotStopped(refused.sentence());
            case HandsAnswer other -> throw new IllegalStateException("answered with " + other);
        };
    }

    /// A place apart from those of groups.
    private final class Apart implements Examinations.Place {
        private final GroupEpoch of;
        private final String resource;
        private final TimeoutExtensions.Tracked program;
        private final long skippedNanos = BootClock.now() - extensions.clock().getAsLong();
        private volatile boolean countsSuspendedTime;

        Apart(GroupEpoch of, String resource, TimeoutExtensions.Tracked program) {
            this.program = program;
            this.of = of;
            this.resource = resource;
        }

        @Override
        public List<String> joining(Invocation invocation) throws IOException {
            // One of an earlier guard may still be at it.
            places.kill(of, resource);
            synchronized (StopActions.this) {
                places.open(of);
                return places.joining(of, resource, invocation);
            }
        }

        @Override
        public long extensionMillis() {
            return program.remainingMillis();
        }

        /// The cleanup of a killed group does not wait for the lease to resume, so its time limit must not either.
        void countSuspendedTime() {
            countsSuspendedTime = true;
        }

        @Override
        public Optional<LongSupplier> clock() {
            return Optional
                    .of(() -> countsSuspendedTime ? BootClock.now() - skippedNanos : extensions.clock().getAsLong());
        }

        @Override
        public void end() throws IOException {
            places.kill(of, resource);
        }

        /// The place of a command that is about to join it is empty, too, and must stay.
        void remove() throws IOException {
            synchronized (StopActions.this) {
                boolean inUse = underWay.keySet().stream()
                        .anyMatch(entry -> entry.of().equals(of) && entry.resource().equals(resource));
                if (!inUse && !places.running(of, resource)) {
                    places.remove(of, resource);
                    if (places.resources(of).isEmpty()) {
                        places.remove(of);
                    }
                }
            }
        }
    }
}
