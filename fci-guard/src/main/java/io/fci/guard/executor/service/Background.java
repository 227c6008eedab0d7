package io.fci.guard.executor.service;

import io.fci.guard.linux.Child;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.ToDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The main process of a resource whose program goes to the background: the one that was started ends with 0, and leaves the one that serves.
/// With a pid file that may hand over to a successor in its turn, as a program does that replaces itself by its next release. Used by
/// several threads.
final class Background implements Service {
    private static final int LOOK_MILLIS = 20;
    /// Some take the file away when they end, and their successor writes it then.
    private static final long HANDOVER_NANOS = 3_000_000_000L;

    private final Kin kin;
    private final Optional<Path> pidFile;
    private final BiConsumer<Background, Child.Ending> over;
    private final Listeners listeners;
    private int pid;
    private Optional<Child> main = Optional.empty();
    private boolean ready;
    /// Nobody follows whoever was told to end.
    private boolean told;
    private boolean ended;
    /// The only one that is left, at the last look: one that is about to fork once more is gone at the next.
    private int seen;

    /// @param over told once when there is no main process any more
    Background(Kin kin, Optional<Path> pidFile, BiConsumer<Background, Child.Ending> over) {
        this.kin = kin;
        this.pidFile = pidFile;
        this.over = over;
        this.listeners = new Listeners(kin);
    }

    /// It was started.
    synchronized Background begin(Child process) {
        pid = process.pid();
        main = Optional.of(process);
        return this;
    }

    /// The process that was started has ended. Called by whoever must not wait.
    synchronized void started(Child.Ending ending) {
        main = Optional.empty();
        if (told || ending.status() != 0 || ending.signal() != 0) {
            end(ending);
        } else {
            seek(new Child.Ending(ToDaemon.Exited.NOTHING_LEFT, 0), Long.MAX_VALUE);
        }
    }

    /// @param last how the last one ended, if there is no other
    /// @param until when there has to be another
    private void seek(Child.Ending last, long until) {
        kin.after(0, () -> look(last, until));
    }

    private synchronized void look(Child.Ending last, long until) {
        if (ended) {
            return;
        }
        try {
            var members = kin.members();
            var next = members.isEmpty() ? Optional.<Child>empty() : next(members);
            if (next.isPresent()) {
                become(next.get());
                return;
            }
            if (members.isEmpty() || kin.timerNanos() > until) {
                end(last);
                return;
            }
        } catch (IOException e) {
            kin.warn("Cannot find the main process", "error", e.getMessage());
        }
        kin.after(LOOK_MILLIS, () -> look(last, until));
    }

    private Optional<Child> next(Set<Integer> members) throws IOException {
        if (pidFile.isPresent()) {
            int named = PidFile.read(pidFile.get());
            return members.contains(named) ? kin.hold(named) : Optional.empty();
        }
        // Those that it has started itself are no others.
        var heads = members.stream().filter(member -> ProcessHandle.of(member).flatMap(ProcessHandle::parent)
                .filter(parent -> members.contains((int) parent.pid())).isEmpty()).toList();
        int before = seen;
        seen = heads.size() == 1 ? heads.getFirst() : 0;
        return seen != 0 && seen == before ? kin.hold(seen) : Optional.empty();
    }

    private void become(Child next) {
        main = Optional.of(next);
        if (ready) {
            kin.handedOver();
        }
        ready = true;
        listeners.answer(said());
        kin.watch(next, ending -> gone(next, ending));
    }

    private synchronized void gone(Child process, Child.Ending ending) {
        main = Optional.empty();
        if (told || pidFile.isEmpty()) {
            end(ending);
            return;
        }
        kin.after(0, () -> succeed(process, ending));
    }

    /// Who ends without having thought of a successor is still named.
    private synchronized void succeed(Child process, Child.Ending ending) {
        if (PidFile.read(pidFile.orElseThrow()) == process.pid()) {
            end(ending);
        } else {
            look(ending, kin.timerNanos() + HANDOVER_NANOS);
        }
    }

    private void end(Child.Ending ending) {
        if (!ended) {
            ended = true;
            listeners.answer(said());
            over.accept(this, ending);
        }
    }

    @Override
    public synchronized boolean signal(int signo) throws SystemCallException {
        told = true;
        return main.isPresent() && main.get().signal(signo);
    }

    @Override
    public synchronized void listen(int limitMillis, Consumer<HandsAnswer> reply) {
        if (ready || ended) {
            reply.accept(said());
        } else {
            listeners.add(limitMillis, reply, this::said);
        }
    }

    private synchronized HandsAnswer said() {
        if (ended) {
            return new HandsAnswer.Said(false, "it has exited");
        }
        if (ready) {
            return new HandsAnswer.Said(true, main.map(process -> "its main process is " + process.pid())
                    .orElse("a new main process is taking over"));
        }
        return new HandsAnswer.Said(false, main.isPresent()
                ? "it has not gone to the background yet"
                : pidFile.map(file -> file + " names none of its processes")
                        .orElse("it left several processes in the background, and no pid_file names the main one"));
    }

    @Override
    public synchronized int pid() {
        return pid;
    }
}
