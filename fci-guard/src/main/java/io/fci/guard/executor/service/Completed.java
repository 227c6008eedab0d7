package io.fci.guard.executor.service;

import io.fci.guard.linux.Child;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.protocol.HandsAnswer;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Stands for a resource whose program does its work and ends: it is there until it is told to go, whatever runs. That it does not serve any
/// more only health checks can tell. Used by several threads.
public final class Completed implements Service {
    private final Listeners listeners;
    private final BiConsumer<Completed, Child.Ending> over;
    private int pid;
    private Optional<Child> program = Optional.empty();
    private boolean done;
    private boolean ended;

    /// @param over told once when it is not there any more
    Completed(Kin kin, BiConsumer<Completed, Child.Ending> over) {
        this.listeners = new Listeners(kin);
        this.over = over;
    }

    /// It was started.
    synchronized Completed begin(Child process) {
        pid = process.pid();
        program = Optional.of(process);
        return this;
    }

    /// The program has ended. Called by whoever must not wait.
    synchronized void started(Child.Ending ending) {
        program = Optional.empty();
        if (ending.status() != 0 || ending.signal() != 0) {
            end(ending);
        } else {
            done = true;
            listeners.answer(said());
        }
    }

    private void end(Child.Ending ending) {
        if (!ended) {
            ended = true;
            listeners.answer(said());
            over.accept(this, ending);
        }
    }

    public synchronized boolean isDone() {
        return done;
    }

    /// Once its program is done there is nobody who could take his time.
    @Override
    public synchronized boolean signal(int signo) throws SystemCallException {
        if (program.isPresent()) {
            return program.get().signal(signo);
        }
        boolean was = !ended;
        end(new Child.Ending(0, signo));
        return was;
    }

    @Override
    public synchronized void listen(int limitMillis, Consumer<HandsAnswer> reply) {
        if (done || ended) {
            reply.accept(said());
        } else {
            listeners.add(limitMillis, reply, this::said);
        }
    }

    private synchronized HandsAnswer said() {
        return ended
                ? new HandsAnswer.Said(false, "it has exited")
                : done
                        ? new HandsAnswer.Said(true, "its program has completed")
                        : new HandsAnswer.Said(false, "its program has not completed yet");
    }

    @Override
    public synchronized int pid() {
        return pid;
    }
}
