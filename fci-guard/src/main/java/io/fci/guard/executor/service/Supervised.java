package io.fci.guard.executor.service;

import io.fci.guard.linux.Child;
import io.fci.guard.linux.NotifySocket;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.protocol.HandsAnswer;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The main process of a resource whose program says itself how it is doing. It may name another process as the main one: the resource
/// lives as long as that does. Used by several threads.
final class Supervised implements Service {
    private static final int MOST_AT_ONCE = 32;

    private final Kin kin;
    private final NotifySocket socket;
    private final OwnWord word;
    private final BiConsumer<Supervised, Child.Ending> over;
    private final Listeners listeners;
    private Optional<Child> main = Optional.empty();
    private int pid;
    private boolean ended;
    private boolean ignored;

    /// @param over told once when the main process has ended
    Supervised(Kin kin, NotifySocket socket, OwnWord word, BiConsumer<Supervised, Child.Ending> over) {
        this.kin = kin;
        this.socket = socket;
        this.word = word;
        this.over = over;
        this.listeners = new Listeners(kin);
    }

    /// It was started.
    synchronized Supervised begin(Child process) {
        pid = process.pid();
        main = Optional.of(process);
        return this;
    }

    /// What is on the socket, as far as one look goes: everybody can send there without end, and nobody may wait for that.
    ///
    /// @return whether there may be more
    boolean hear() {
        // Listing the processes of a resource is slow, so a stranger that floods the socket is looked up once.
        var strangers = new HashSet<Integer>();
        try {
            for (int i = 0; i < MOST_AT_ONCE; i++) {
                if (!hearNext(strangers)) {
                    return false;
                }
            }
        } catch (IOException e) {
            kin.warn("Cannot read an sd_notify message", "error", e.getMessage());
        }
        return true;
    }

    /// @return whether there was a message
    private synchronized boolean hearNext(Set<Integer> strangers) throws IOException {
        var next = ended ? Optional.<NotifySocket.Message>empty() : socket.receive();
        if (next.isPresent() && !strangers.contains(next.get().pid())) {
            hear(next.get(), strangers);
        }
        return next.isPresent();
    }

    /// Everybody on this machine can send here, and only processes of the resource are heard.
    private void hear(NotifySocket.Message message, Set<Integer> strangers) throws IOException {
        if (main.filter(process -> process.pid() == message.pid()).isEmpty()
                && !kin.members().contains(message.pid())) {
            if (!ignored) {
                kin.warn("Ignoring sd_notify messages from outside the resource", "pid", message.pid());
            }
            ignored = true;
            strangers.add(message.pid());
            return;
        }
        var named = word.hear(message.text(), kin.timerNanos());
        if (named.isPresent()) {
            become(named.getAsInt());
        }
        if (word.isReady()) {
            listeners.answer(said());
        }
    }

    private void become(int pid) throws IOException {
        if (main.filter(process -> process.pid() == pid).isPresent()) {
            return;
        }
        var next = kin.hold(pid);
        if (next.isPresent()) {
            main = next;
            kin.handedOver();
            kin.watch(next.get(), ending -> ended(next.get(), ending));
        } else {
            kin.warn("Ignoring a MAINPID that is outside the resource", "pid", pid);
        }
    }

    /// One of its processes has ended.
    void ended(Child process, Child.Ending ending) {
        // It may have named another one with its last words.
        hear();
        synchronized (this) {
            if (ended || !main.equals(Optional.of(process))) {
                return;
            }
            ended = true;
            listeners.answer(said());
        }
        over.accept(this, ending);
    }

    /// It was never started.
    synchronized void forget() {
        ended = true;
    }

    synchronized boolean isOver() {
        return ended;
    }

    @Override
    public synchronized void listen(int limitMillis, Consumer<HandsAnswer> reply) {
        if (word.isReady() || ended) {
            reply.accept(said());
        } else {
            listeners.add(limitMillis, reply, this::said);
        }
    }

    private synchronized HandsAnswer said() {
        return ended ? new HandsAnswer.Said(false, "it has exited") : word.said(kin.timerNanos());
    }

    @Override
    public boolean signal(int signo) throws SystemCallException {
        Optional<Child> to;
        synchronized (this) {
            to = main;
            word.signalled();
        }
        return to.isPresent() && to.get().signal(signo);
    }

    /// Of the process that was started, by which everybody else knows it.
    @Override
    public synchronized int pid() {
        return pid;
    }

    NotifySocket socket() {
        return socket;
    }
}
