package io.fci.guard.executor.process;

import io.fci.guard.executor.ownership.Chores;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.host.Authorizer;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.Invocation;
import io.fci.guard.host.Processes;
import io.fci.guard.host.RefusedException;
import io.fci.guard.linux.Child;
import io.fci.guard.linux.Descriptor;
import io.fci.guard.linux.Launch;
import io.fci.guard.linux.Users;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.SecretValues;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Runs programs that look whether a resource is well: as its user and inside its place, so that whatever ends the resource ends them. Each
/// has a bounded time, and no thread waits for one. What they print is kept in the run directory: a disk that stands still must not hold up
/// what a group that has to leave this node waits for.
public final class Examinations {
    private static final int AGAIN_MILLIS = 200;
    private static final int CANCEL_SECONDS = 5;

    private record Resource(GroupEpoch of, String name) {}

    private final Processes processes;
    private final ProcessControl starts;
    private final LastWords words;
    private final Reaper reaper;
    private final Chores chores;
    private final Executor hands;
    private final LongSupplier timerClock;
    /// Completed with true when the program and its children are gone.
    private final Map<Resource, CompletableFuture<Boolean>> running = new ConcurrentHashMap<>();

    /// @param timerClock by which time limits count
    public Examinations(Processes processes, ProcessControl starts, LastWords words, Reaper reaper, Chores chores,
            Executor hands, LongSupplier timerClock) {
        this.timerClock = timerClock;
        this.processes = processes;
        this.starts = starts;
        this.words = words;
        this.reaper = reaper;
        this.chores = chores;
        this.hands = hands;
    }

    /// Where such a program runs with all that it starts.
    public interface Place {
        /// The command line that joins it, then becomes the program.
        List<String> joining(Invocation invocation) throws IOException;

        /// Ends everything there.
        void end() throws IOException;

        /// See [Processes#filterListeners].
        default Descriptor filterListeners() throws IOException {
            throw new IOException("only a main process or a probe can have a filter");
        }

        /// How much longer the program has asked to run; 0 if it has not.
        default long extensionMillis() {
            return 0;
        }

        /// The clock of the program's time limit, if it is not the usual one.
        default Optional<LongSupplier> clock() {
            return Optional.empty();
        }
    }

    private final class Run {
        private final GroupEpoch of;
        private final Place place;
        private final Path output;
        private final SecretValues secrets;
        private final Consumer<HandsAnswer> reply;
        private Optional<Future<?>> limit = Optional.empty();
        private boolean over;
        private boolean late;

        Run(GroupEpoch of, Place place, Path output, SecretValues secrets, Consumer<HandsAnswer> reply) {
            this.secrets = secrets;
            this.of = of;
            this.place = place;
            this.output = output;
            this.reply = reply;
        }

        synchronized void endIn(long millis) {
            limit = Optional.of(chores.timeout(millis, place.clock().orElse(timerClock),
                    "timing out a health check of " + of, this::timeIsUp));
        }

        private synchronized void timeIsUp() throws IOException {
            long extension = over || late ? 0 : place.extensionMillis();
            if (extension > 0) {
                endIn(extension);
                return;
            }
            if (!over) {
                late = true;
                // On a busy machine it may not have got to its place yet.
                endIn(AGAIN_MILLIS);
                place.end();
            }
        }

        private synchronized boolean end() throws IOException {
            over = true;
            limit.ifPresent(it -> it.cancel(false));
            // What it has started and left behind.
            place.end();
            return late;
        }

        private String said() throws IOException {
            var said = words.take(output);
            return said.whole() ? secrets.hide(said.text()) : secrets.hideInEnd(said.text());
        }

        /// Nobody hears what came of it.
        void drop() throws IOException {
            end();
            words.take(output);
        }

        void answer(Child.Ending ending) {
            HandsAnswer answer;
            try {
                answer = new HandsAnswer.Examined(ending.status(), ending.signal(), end(), said());
            } catch (IOException e) {
                answer = new HandsAnswer.Refused(HandsReason.SYSTEM, String.valueOf(e.getMessage()), Map.of());
            }
            reply.accept(answer);
        }
    }

    /// One at a time of each resource: who asks sees to that.
    public void begin(OpenEpoch open, HandsRequest.Examine request, Path leaseFile, Authorizer authorizer,
            Consumer<HandsAnswer> reply) throws IOException, RefusedException {
        var of = open.id();
        var program = request.program();
        if (!open.mains().containsKey(program.resource())) {
            throw new RefusedException(HandsReason.NOT_RUNNING, "resource '" + program.resource()
                    + "' has no main process to check", Map.of("resource", program.resource()));
        }
        var place = new Place() {
            @Override
            public List<String> joining(Invocation invocation) throws IOException {
                return processes.examining(of, program.resource(), invocation);
            }

            @Override
            public void end() throws IOException {
                processes.endExamination(of, program.resource());
            }
        };
        var resource = new Resource(of, program.resource());
        var ended = new CompletableFuture<Boolean>();
        Runnable release = () -> {
            running.remove(resource, ended);
            ended.complete(true);
        };
        // Before the authorization: either it sees a handover, or the handover sees this program.
        running.put(resource, ended);
        try {
            run(of, request, place, leaseFile, authorizer, answer -> {
                release.run();
                reply.accept(answer);
            });
        } catch (IOException | RefusedException | RuntimeException e) {
            release.run();
            throw e;
        }
    }

    /// Kills the program that [#begin] has started for a resource, and waits until it has been cleaned up. That cleanup
    /// would kill the next program too.
    public void cancel(GroupEpoch of, String resource) throws IOException {
        var ended = running.get(new Resource(of, resource));
        if (ended != null) {
            processes.endExamination(of, resource);
            if (!ended.copy().completeOnTimeout(false, CANCEL_SECONDS, TimeUnit.SECONDS).join()) {
                throw new IOException("a health check is still running " + CANCEL_SECONDS + " s after it was killed");
            }
        }
    }

    public void run(GroupEpoch of, HandsRequest.Examine request, Place place, Path leaseFile, Authorizer authorizer,
            Consumer<HandsAnswer> reply) throws IOException, RefusedException {
        var program = request.program();
        var user = ProcessControl.user(program.user());
        var given = starts.given(program);
        var environment = starts.environment(given, user.flatMap(Users.User::account), leaseFile);
        var invocation = ProcessControl.command(program, user, given);
        var command = authorizer.call(() -> place.joining(invocation));
        var output = words.next();
        Child child;
        try (var filtered = FilteredLaunch.of(
                new Launch(command, environment, Optional.of(output), program.directory()),
                () -> authorizer.call(() -> place.filterListeners()))) {
            child = authorizer.call(() -> filtered.launch().start());
        } catch (IOException | RefusedException e) {
            words.take(output);
            throw e;
        }
        var run = new Run(of, place, output, SecretValues.in(given), reply);
        run.endIn(request.limitMillis());
        // The reaper must not wait for a disk.
        reaper.watch(child, ending -> {
            try {
                hands.execute(() -> run.answer(ending));
            } catch (RejectedExecutionException e) {
                chores.after(0, "cleaning up a health check of " + of, run::drop);
                reply.accept(new HandsAnswer.Refused(HandsReason.BUSY, "the guard is too busy to run a health check",
                        Map.of()));
            }
        });
    }
}
