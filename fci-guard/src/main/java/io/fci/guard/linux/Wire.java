package io.fci.guard.linux;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/// Questions to everybody on one link about who has an address, many at the same time.
///
/// There is one socket for all of them, and whoever asks reads what came for everybody: with a socket and a reader for each,
/// hundreds of questions at once would wake hundreds of readers for each frame.
public final class Wire {
    private static final int MOST_FRAMES = 10_000;
    private static final int MOST_QUESTIONS = 3;
    private static final long OVERSLEPT_NANOS = 20_000_000;
    private static final long FIRST_PAUSE_NANOS = 1_000_000;

    private final int linkIndex;
    private final boolean ipv4;
    private final List<Question> open = new ArrayList<>();
    private Optional<PacketSocket> socket = Optional.empty();
    private long lastAsked;

    private static final class Question {
        final Function<byte[], Optional<byte[]>> reading;
        Optional<byte[]> answer = Optional.empty();
        Optional<SystemCallException> deaf = Optional.empty();

        Question(Function<byte[], Optional<byte[]>> reading) {
            this.reading = reading;
        }
    }

    /// @param ipv4 whether questions are about addresses of IPv4; of IPv6 otherwise
    public Wire(int linkIndex, boolean ipv4) {
        this.linkIndex = linkIndex;
        this.ipv4 = ipv4;
    }

    /// Asks which other machine has `address` and waits up to `millis` for an answer: its hardware address. It is asked by nobody, as
    /// whoever is about to have it asks.
    ///
    /// @param mac of this machine on the link
    /// @param own on all of its links
    public Optional<byte[]> claimant(byte[] mac, Collection<byte[]> own, InetAddress address, int millis)
            throws SystemCallException {
        return ask(EthernetFrames.probe(address, mac), millis, frame -> EthernetFrames.holder(frame, address, own));
    }

    /// Asks like [#claimant], in the name of an address that this machine has on the link.
    public Optional<byte[]> holder(byte[] mac, Collection<byte[]> own, InetAddress address, InetAddress asker,
            int millis) throws SystemCallException {
        return ask(EthernetFrames.question(address, mac, asker), millis,
                frame -> EthernetFrames.holder(frame, address, own));
    }

    /// Who stood still while it waited may have read too early what came late: it asks again.
    private Optional<byte[]> ask(byte[] frame, int millis, Function<byte[], Optional<byte[]>> reading)
            throws SystemCallException {
        var question = new Question(reading);
        begin(question);
        try {
            for (int asked = 1;; asked++) {
                send(question, frame);
                long end = BootClock.now() + millis * 1_000_000L;
                var answer = answer(question, end);
                if (answer.isPresent() || asked == MOST_QUESTIONS || BootClock.now() - end < OVERSLEPT_NANOS) {
                    return answer;
                }
            }
        } finally {
            end(question);
        }
    }

    private synchronized void begin(Question question) throws SystemCallException {
        dropWhatCame();
        if (socket.isEmpty()) {
            socket = Optional.of(PacketSocket.hearing(linkIndex, ipv4));
        }
        open.add(question);
    }

    /// What came before a question says nothing about it.
    private void dropWhatCame() {
        try {
            hear();
        } catch (SystemCallException e) {
            return; // Nor does it that the link was down meanwhile. Whether it still is, the question will tell.
        }
    }

    private synchronized void end(Question question) {
        open.remove(question);
        lastAsked = BootClock.now();
    }

    private synchronized void send(Question question, byte[] frame) throws SystemCallException {
        requireHearing(question);
        try {
            socket.orElseThrow().send(frame);
        } catch (SystemCallException e) {
            // A full queue concerns this question alone.
            if (e.errno() != SystemCallException.ENOBUFS) {
                deafen(e);
            }
            throw e;
        }
    }

    /// Looks once more when the time is over: the answer may lie there already.
    private Optional<byte[]> answer(Question question, long end) throws SystemCallException {
        for (long pause = FIRST_PAUSE_NANOS;; pause *= 2) {
            LockSupport.parkNanos(Math.min(pause, end - BootClock.now()));
            boolean over = BootClock.now() - end >= 0;
            synchronized (this) {
                requireHearing(question);
                hear();
                if (over || question.answer.isPresent()) {
                    return question.answer;
                }
            }
        }
    }

    /// Takes in what has come, for all who ask; a flood is not waited out.
    private synchronized void hear() throws SystemCallException {
        try {
            for (int frames = 0; socket.isPresent() && frames < MOST_FRAMES; frames++) {
                var frame = socket.get().receive();
                if (frame.isEmpty()) {
                    return;
                }
                // In a takeover, each other node sends hundreds of these.
                if (EthernetFrames.isArpProbe(frame.get())) {
                    continue;
                }
                for (var question : open) {
                    if (question.answer.isEmpty()) {
                        question.answer = question.reading.apply(frame.get());
                    }
                }
            }
        } catch (SystemCallException e) {
            deafen(e);
            throw e;
        }
    }

    /// The kernel says once that a socket heard nothing for a while: that concerns all who ask. Silence would be taken for an address that
    /// nobody has.
    private void deafen(SystemCallException e) {
        open.forEach(question -> question.deaf = Optional.of(e));
        socket.ifPresent(PacketSocket::close);
        socket = Optional.empty();
    }

    private static void requireHearing(Question question) throws SystemCallException {
        if (question.deaf.isPresent()) {
            throw question.deaf.get();
        }
    }

    /// Closes its socket if nobody has asked for so long: the kernel copies frames to it, asked for or not. Takes the kernel
    /// some 10 ms.
    public void rest(long idleNanos) {
        Optional<PacketSocket> idle;
        synchronized (this) {
            if (!open.isEmpty() || BootClock.now() - lastAsked < idleNanos) {
                return;
            }
            idle = socket;
            socket = Optional.empty();
        }
        idle.ifPresent(PacketSocket::close);
    }
}
