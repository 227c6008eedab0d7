package io.fci.guard;

import io.fci.guard.linux.Self;
import io.fci.guard.log.StderrLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/// What a node does to itself when it cannot prove that everything of a lost incarnation is gone. Never returns.
final class SelfFence {
    enum Kind {
        /// End the guard, so that the launcher ends every group. Ends nothing that the guard could not end.
        KILL,
        /// Restart the machine, and end the guard if even that fails.
        REBOOT,
        /// Let the watchdog restart the machine.
        WATCHDOG;

        /// Whether it ends what not even a kill ends.
        boolean restartsTheMachine() {
            return switch (this) {
                case KILL -> false;
                case REBOOT, WATCHDOG -> true;
            };
        }
    }

    static final int EXIT = 70;
    private static final long MAX_WAIT_NANOS = 20_000_000;

    /// Restarts the machine at once.
    interface Restart {
        void now() throws IOException;
    }

    private final Kind kind;
    private final Watchdog watchdog;
    private final Restart restart;
    private final IntConsumer halt;
    private final Consumer<String> recorder;

    SelfFence(Kind kind, Watchdog watchdog, SelfFenceRecord record) {
        this(kind, watchdog, Self::restartMachine, status -> Runtime.getRuntime().halt(status),
                why -> record.write(why, kind.restartsTheMachine()));
    }

    /// @param halt ends this process at once, without its shutdown hooks, so that an armed watchdog stays armed
    SelfFence(Kind kind, Watchdog watchdog, Restart restart, IntConsumer halt, Consumer<String> recorder) {
        this.recorder = recorder;
        this.kind = kind;
        this.watchdog = watchdog;
        this.restart = restart;
        this.halt = halt;
    }

    Kind kind() {
        return kind;
    }

    /// Called by the thread that found out. The line on stderr and the record are tried for a moment only: the fence
    /// waits neither for a reader of a log nor for a disk.
    void fence(String why) {
        watchdog.starve();
        var line = Thread.ofPlatform().daemon().name("last words")
                .start(() -> StderrLog.error("SAFETY MARGIN EXCEEDED, fencing this node", "reason", why));
        var note = Thread.ofPlatform().daemon().name("self-fence record").start(() -> recorder.accept(why));
        try {
            long end = System.nanoTime() + MAX_WAIT_NANOS;
            for (var thread : List.of(line, note)) {
                var _ = thread.join(Duration.ofNanos(end - System.nanoTime()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        switch (kind) {
            case KILL -> halt.accept(EXIT);
            case REBOOT -> {
                try {
                    restart.now();
                } catch (IOException e) {
                    StderrLog.error("Cannot reboot the machine", "error", e.getMessage());
                }
                halt.accept(EXIT);
            }
            // It goes on counting without this guard. The next one arms it anew only after it has found nothing left.
            case WATCHDOG -> halt.accept(EXIT);
        }
    }
}
