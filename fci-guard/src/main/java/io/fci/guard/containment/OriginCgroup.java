package io.fci.guard.containment;

import io.fci.guard.linux.BootClock;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// A cgroup in which the guard starts programs: that of a resource, of its checks, or of its stop command.
final class OriginCgroup {
    final Path cgroup;
    final long locksMarker;
    /// 0: none.
    final int slackMarker;
    final long createdNanos = BootClock.now();
    /// What is not contained, by the unit or cgroup where it runs.
    private final Map<String, String> problems = new ConcurrentHashMap<>();
    private final Consumer<Path> listener;

    /// Empty for checks and stop commands, whose leftovers are killed when they exit.
    volatile Optional<EscapePolicy> policy = Optional.empty();
    /// Whatever is found of it must be killed.
    volatile boolean killed;
    /// Its group was killed, and may start elsewhere without waiting for it.
    volatile boolean ownershipEnded;
    volatile boolean failed;
    /// Counts the events that void a scan of its processes, such as the attempts to move one back.
    final AtomicLong recaptures = new AtomicLong();
    /// Completes when the latest task of [#examine] has finished.
    volatile CompletableFuture<Void> examined = CompletableFuture.completedFuture(null);

    /// @param listener see [#changed]
    OriginCgroup(Path cgroup, long locksMarker, int slackMarker, Consumer<Path> listener) {
        this.listener = listener;
        this.cgroup = cgroup;
        this.locksMarker = locksMarker;
        this.slackMarker = slackMarker;
    }

    /// Reports that it may have gained or lost something outside its cgroup.
    void changed() {
        listener.accept(cgroup);
    }

    Optional<String> problem() {
        return problems.values().stream().min(String::compareTo);
    }

    boolean hasProblems() {
        return !problems.isEmpty();
    }

    /// @return whether it is new
    boolean addProblem(String where, String problem) {
        boolean added = problems.putIfAbsent(where, problem) == null;
        if (added) {
            changed();
        }
        return added;
    }

    void removeProblem(String where) {
        if (problems.remove(where) != null) {
            changed();
        }
    }

    boolean is(EscapePolicy.Kind kind) {
        return policy.isPresent() && policy.get().kind() == kind;
    }

    /// Runs the task after the earlier ones. Until it has finished, the resource neither exits nor counts as stopped.
    synchronized void examine(Runnable task, Executor worker, Consumer<Throwable> onError) {
        var previous = examined;
        var done = new CompletableFuture<Void>();
        examined = done;
        var _ = previous.thenRunAsync(task, worker).whenComplete((_, error) -> {
            if (error != null) {
                onError.accept(error);
            }
            done.complete(null);
            changed();
        });
        changed();
    }

    /// Fails the resource if its policy says so. May block on the disk.
    ///
    /// @param problem follows the name of the node
    void enforce(String problem) {
        var current = policy;
        if (current.isPresent() && current.get().enforce() && !killed) {
            failed = true;
            current.get().fail().accept("FCI killed it: it " + problem);
        }
    }
}
