package io.fci.guard.executor;

import io.fci.guard.executor.ownership.Chores;
import io.fci.guard.executor.ownership.CleanupRecords;
import io.fci.guard.executor.ownership.CleanupSchedule;
import io.fci.guard.executor.process.Examinations;
import io.fci.guard.executor.service.TimeoutExtensions;
import io.fci.guard.host.Check;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.Invocation;
import io.fci.guard.host.Processes;
import io.fci.guard.host.RefusedException;
import io.fci.guard.linux.BootClock;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// Runs the stop commands of [CleanupRecords]: one when the daemon asks, or all as [CleanupSchedule] decides.
final class Undoings {
    private static final String TIMEOUT = "FCI_TIMEOUT_MILLIS";
    private static final String OCF_TIMEOUT = "OCF_RESKEY_CRM_meta_timeout";
    private static final int POLL_MILLIS = 100;
    private static final int TIDY_MILLIS = 200;

    private final CleanupRecords records;
    private final Processes places;
    private final Examinations programs;
    private final TimeoutExtensions extensions;
    private final Chores chores;
    private final Map<CleanupRecords.Entry, Attempt> underWay = new ConcurrentHashMap<>();

    private record Attempt(TimeoutExtensions.Tracked program, CompletableFuture<HandsAnswer> answer) {}

    private record Finished(CleanupRecords.Entry entry, Optional<String> failure) {}

    Undoings(CleanupRecords records, Processes places, Examinations programs, TimeoutExtensions extensions,
            Chores chores) {
        this.records = records;
        this.places = places;
        this.programs = programs;
        this.extensions = extensions;
        this.chores = chores;
    }

    /// Answered at once when there is nothing to undo, otherwise when the program has ended.
    void undo(GroupEpoch of, HandsRequest.Undo request, Path leaseFile, Check check, Consumer<HandsAnswer> reply) {
        records.find(of, request.resource()).ifPresentOrElse(
                entry -> run(entry, request.limitMillis(), leaseFile, check, true, reply),
                () -> reply.accept(new HandsAnswer.Done()));
    }

    /// A command that already runs, for an earlier daemon or since before the lease was lost, is awaited instead.
    ///
    /// @param conclusive whether success proves that the resource is stopped
    private void run(CleanupRecords.Entry entry, int limitMillis, Path leaseFile, Check check, boolean conclusive,
            Consumer<HandsAnswer> reply) {
        var attempt = new Attempt(extensions.track(entry.of(), entry.resource()), new CompletableFuture<>());
        var earlier = underWay.putIfAbsent(entry, attempt);
        if (earlier != null) {
            attempt.program().close();
            var _ = earlier.answer().thenAccept(reply);
            return;
        }
        var place = new Apart(entry.of(), entry.resource(), attempt.program());
        Consumer<HandsAnswer> finish = answer -> {
            if (conclusive && failure(entry, answer).isEmpty()) {
                records.remove(entry);
            }
            attempt.program().close();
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
            var program = attempt.program().withFile(withTimeout(entry.command().program(), limitMillis));
            programs.run(entry.of(), new HandsRequest.Examine(program, limitMillis), place, leaseFile, check, finish);
        } catch (RefusedException e) {
            finish.accept(e.answer());
        } catch (IOException | RuntimeException e) {
            finish.accept(new HandsAnswer.Refused(HandsReason.SYSTEM, "cannot run the stop command: " + e, Map.of()));
        }
    }

    /// The recorded environment is that of the start, and the stop timeout may have changed since.
    private static HandsRequest.Spawn withTimeout(HandsRequest.Spawn program, int limitMillis) {
        var environment = new HashMap<>(program.env());
        environment.put(TIMEOUT, Integer.toString(limitMillis));
        environment.replace(OCF_TIMEOUT, Integer.toString(limitMillis));
        return new HandsRequest.Spawn(program.claim(), program.resource(), program.argv(), environment, program.user(),
                program.directory(), program.beginning(), program.terms());
    }

    /// Runs every stop command and returns what is not proven to be stopped, or the empty string.
    ///
    /// @param leaseFile of an ownership
    /// @param conclusive whether the success of a command that starts now would prove that its resource is stopped
    String all(Function<GroupEpoch, Path> leaseFile, Predicate<CleanupRecords.Entry> conclusive) {
        var owed = records.all();
        var schedule = new CleanupSchedule(owed, records.unreadable());
        var results = new LinkedBlockingQueue<Finished>();
        // Starting a program blocks on storage that hangs. The schedule bounds the number of these threads.
        var threads = Thread.ofPlatform().daemon().stackSize(Chores.HAND_STACK_BYTES).name("cleanup-", 0);
        try {
            while (!schedule.isOver()) {
                reportExtensions(schedule);
                for (var entry : schedule.due(BootClock.now())) {
                    threads.start(() -> run(entry, entry.command().limitMillis(), leaseFile.apply(entry.of()), () -> {},
                            conclusive.test(entry),
                            answer -> results.add(new Finished(entry, failure(entry, answer)))));
                }
                for (var next = results.poll(POLL_MILLIS, TimeUnit.MILLISECONDS); next != null; next = results.poll()) {
                    schedule.finished(next.entry(), next.failure(), BootClock.now());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "the guard is stopping";
        }
        return !schedule.problem().isEmpty()
                ? schedule.problem()
                : owed.stream().filter(records::contains).findFirst()
                        .map(entry -> entry.of() + ": resource '" + entry.resource() + "' still has processes")
                        .orElse("");
    }

    private void reportExtensions(CleanupSchedule schedule) {
        underWay.forEach((entry, attempt) -> {
            long millis = attempt.program().remainingMillis();
            if (millis > 0) {
                schedule.extended(entry, BootClock.now() + millis * 1_000_000);
            }
        });
    }

    private static Optional<String> failure(CleanupRecords.Entry entry, HandsAnswer answer) {
        return switch (answer) {
            case HandsAnswer.Done _ -> Optional.empty();
            case HandsAnswer.Examined(var status, var signal, var late, _) when status == 0 && signal == 0 && !late ->
                Optional.empty();
            case HandsAnswer.Examined(var status, var signal, var late, var said) ->
                Optional.of(entry.command().program().argv().getFirst() + (late
                        ? " did not finish within " + entry.command().limitMillis() + " ms"
                        : signal != 0 ? " was killed by signal " + signal : " exited with " + status)
                        + (said.isBlank() ? "" : ": " + said.strip()));
            case HandsAnswer.Refused refused -> Optional.of(refused.sentence());
            case HandsAnswer other -> throw new IllegalStateException("answered with " + other);
        };
    }

    /// A place apart from those of groups.
    private final class Apart implements Examinations.Place {
        private final GroupEpoch of;
        private final String resource;
        private final TimeoutExtensions.Tracked program;

        Apart(GroupEpoch of, String resource, TimeoutExtensions.Tracked program) {
            this.program = program;
            this.of = of;
            this.resource = resource;
        }

        @Override
        public List<String> joining(Invocation invocation) throws IOException {
            // One of an earlier guard may still be at it.
            places.kill(of, resource);
            synchronized (Undoings.this) {
                places.open(of);
                return places.joining(of, resource, invocation);
            }
        }

        @Override
        public long extensionMillis() {
            return program.remainingMillis();
        }

        @Override
        public void end() throws IOException {
            places.kill(of, resource);
        }

        /// The place of a command that is about to join it is empty, too, and must stay.
        void remove() throws IOException {
            synchronized (Undoings.this) {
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
