package io.fci.resource.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Which units systemd runs on this machine. Connects at the first question, and again at the first after the bus was lost. Safe for use by
/// any thread.
public final class UnitStates implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UnitStates.class);

    private final Path socket;
    private final Duration patience;
    /// The library waits without an end for a bus that takes a connection and says nothing, so it has a thread that nobody else needs.
    private final ThreadPoolExecutor asking = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), Thread.ofPlatform().daemon().name("systemd").factory());
    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean warned = new AtomicBoolean();
    private volatile Optional<SystemdBus> bus = Optional.empty();
    /// A question that was not answered in time. Until it is, nobody waits for another.
    private volatile Future<?> overdue = CompletableFuture.completedFuture(false);

    /// @param socket of the bus
    /// @param patience how long an answer is waited for
    public UnitStates(Path socket, Duration patience) {
        this.socket = socket;
        this.patience = patience;
    }

    public static UnitStates ofThisMachine() {
        return new UnitStates(Path.of("/run/dbus/system_bus_socket"), Duration.ofSeconds(2));
    }

    /// @param started is told of each unit that was found not to run and may do so now; must return at once
    public void follow(Consumer<String> started) {
        listeners.add(started);
    }

    /// The finding for a unit that [#runs], as text that follows the node's name.
    public static String describeCopy(String unit) {
        String word = unit.contains("\\") ? "'" + unit + "'" : unit;
        return "runs " + unit + " outside of the group (systemctl stop " + word
                + "; use systemctl kill if it leaves processes behind)";
    }

    /// Whether it runs, starts, stops or has left processes behind; empty: systemd does not say.
    public Optional<Boolean> runs(String unit) {
        return ask(unit, () -> connected().runs(unit));
    }

    /// When systemd last began to stop the unit, by the clock of [System#nanoTime]; empty: it does not say.
    public Optional<Long> stopNanos(String unit) {
        return ask(unit, () -> connected().activeExitMicros(unit)).filter(micros -> micros > 0)
                .map(TimeUnit.MICROSECONDS::toNanos);
    }

    private <T> Optional<T> ask(String unit, Callable<T> question) {
        if (!overdue.isDone()) {
            return Optional.empty();
        }
        var answer = asking.submit(question);
        try {
            var value = answer.get(patience.toMillis(), TimeUnit.MILLISECONDS);
            warned.set(false);
            return Optional.of(value);
        } catch (ExecutionException e) {
            warn(unit, e.getCause().toString());
        } catch (TimeoutException e) {
            overdue = answer;
            warn(unit, "no answer within " + patience.toMillis() + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }

    /// The unit's state in systemd's terms, such as `active`, `failed` or `not-found`.
    public String state(String unit, Duration timeout) throws IOException, InterruptedException {
        return query(() -> connected().state(unit), timeout);
    }

    /// Whether the running service has `WatchdogSec=`.
    public boolean hasWatchdog(String unit) throws IOException, InterruptedException {
        return query(() -> connected().hasWatchdog(unit), patience);
    }

    private <T> T query(Callable<T> question, Duration timeout) throws IOException, InterruptedException {
        var answer = new FutureTask<>(question);
        asking.execute(answer);
        try {
            return answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause() instanceof NoSuchFileException
                    ? "there is no D-Bus socket at " + socket
                    : e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            // Queries must not pile up behind one that hangs.
            asking.remove(answer);
            throw new IOException("no answer within " + timeout.toMillis() + " ms", e);
        }
    }

    private SystemdBus connected() throws IOException {
        if (bus.filter(SystemdBus::isOpen).isEmpty()) {
            if (Files.notExists(socket)) {
                throw new NoSuchFileException(socket.toString());
            }
            bus = Optional.of(new SystemdBus(socket, unit -> listeners.forEach(each -> each.accept(unit))));
        }
        return bus.orElseThrow();
    }

    private void warn(String unit, String why) {
        if (!warned.getAndSet(true)) {
            LOG.warn(
                    "Could not query the unit over D-Bus; only a start will show whether it runs: unit={} error={}",
                    unit, why);
        }
    }

    @Override
    public void close() {
        asking.shutdownNow();
        // A reference to the method would load the library.
        if (bus.isPresent()) {
            bus.get().close();
        }
    }
}
