package io.fci.testkit;

import io.fci.transport.guard.Remaining;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// One run of a resource's process. A thread of its own starts the instance and later closes it, so that a stop during
/// the start still closes what the start returns. Thread-safe.
final class SimulatedProcess {
    private static final AtomicLong PIDS = new AtomicLong(1_000);

    private final long pid = PIDS.incrementAndGet();
    private final String name;
    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private final CompletableFuture<Remaining.Main> exit = new CompletableFuture<>();
    private Thread thread = new Thread();

    SimulatedProcess(String name) {
        this.name = name;
    }

    long pid() {
        return pid;
    }

    /// Call once, before any other thread sees this object. Does not block.
    ///
    /// @param onExit called after an instance that had started is closed
    /// @param onError called if closing the instance fails
    synchronized void start(Callable<AutoCloseable> factory, Consumer<Remaining.Main> onExit,
            Consumer<Throwable> onError) {
        thread = Thread.ofPlatform().daemon().name("fci-instance " + name).start(() -> {
            // A FutureTask captures errors too, such as a failed assertion in the user's code.
            var starting = new FutureTask<>(() -> Objects.requireNonNull(factory.call(),
                    "the factory returned null; return an AutoCloseable that stops the instance"));
            starting.run();
            finishStart(starting);
            if (!started.isCompletedExceptionally()) {
                var how = exit.join();
                close(starting.resultNow(), onError);
                onExit.accept(how);
            }
        });
    }

    private synchronized void finishStart(FutureTask<AutoCloseable> starting) {
        // An interrupt was meant for the start, and must not disturb close().
        Thread.interrupted();
        if (starting.state() == FutureTask.State.SUCCESS) {
            started.complete(true);
        } else {
            started.completeExceptionally(starting.exceptionNow());
        }
    }

    private void close(AutoCloseable instance, Consumer<Throwable> onError) {
        var closing = new FutureTask<>(() -> {
            instance.close();
            return true;
        });
        closing.run();
        if (closing.state() == FutureTask.State.FAILED) {
            onError.accept(new IllegalStateException("closing " + name + " failed", closing.exceptionNow()));
        }
    }

    /// The monitor bounds this wait by the resource's start timeout, and then interrupts it.
    void awaitStart() throws ExecutionException, InterruptedException {
        started.get();
    }

    /// Does not block. Only the first call has an effect.
    synchronized void stop(int status, int signal) {
        if (exit.complete(new Remaining.Main(pid, true, status, signal)) && !started.isDone()
                && Thread.currentThread() != thread) {
            thread.interrupt();
        }
    }

    boolean isStopping() {
        return exit.isDone();
    }

    /// @return false if the instance is still starting or closing after `timeout`
    boolean awaitStop(Duration timeout) throws InterruptedException {
        return thread().join(timeout);
    }

    private synchronized Thread thread() {
        return thread;
    }

    @Override
    public String toString() {
        return name;
    }
}
