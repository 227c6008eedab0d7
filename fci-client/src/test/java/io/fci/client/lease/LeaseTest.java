package io.fci.client.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.client.lease.LeaseException.Reason;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaseTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    Path directory;

    @Test
    void readsTheEpochAndFollowsTheDeadline() throws IOException {
        var file = write(7, after(HOUR));
        try (var lease = Lease.fromEnvironment(Map.of("FCI_LEASE_FILE", file.toString(), "FCI_EPOCH", "7"))) {
            assertThat(lease.epoch()).isEqualTo(7);
            assertThat(lease.remaining()).isBetween(HOUR.minusMinutes(5), HOUR);
            assertThat(lease.validFor(HOUR)).isFalse();

            write(7, after(HOUR.multipliedBy(2)));
            assertThat(lease.validFor(HOUR)).isTrue();

            write(7, after(Duration.ZERO));
            assertThat(lease.remaining()).isZero();
            assertThat(lease.validFor(Duration.ofSeconds(-1))).isFalse();
        }
    }

    @Test
    void theEndOfOwnershipRunsEveryCallback() throws IOException, InterruptedException {
        var file = write(7, after(HOUR));
        var lost = new CountDownLatch(2);
        try (var lease = Lease.open(file)) {
            lease.onLost(() -> {
                Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> lost.countDown());
                throw new IllegalStateException("a bug in the first callback");
            });
            lease.onLost(lost::countDown);
            assertThat(lost.getCount()).isEqualTo(2);

            // A restarted guard clears the whole file.
            write(0, 0);
            Files.delete(file);
            lost.await();
            assertThat(lease.remaining()).isZero();
            assertThat(lease.epoch()).isEqualTo(7);

            var late = new CountDownLatch(1);
            lease.onLost(late::countDown);
            late.await();
        }
    }

    @Test
    void aDeadlineThatIsNotExtendedIsALoss() throws IOException, InterruptedException {
        long deadline = after(Duration.ofMillis(100));
        var lost = new CountDownLatch(1);
        try (var lease = Lease.open(write(7, deadline))) {
            lease.onLost(lost::countDown);
            lost.await();
            assertThat(BootClock.nanos()).isGreaterThanOrEqualTo(deadline);
        }
    }

    @Test
    void aSuspensionIsALossButNotTheEnd() throws IOException, InterruptedException {
        var file = write(7, after(HOUR));
        var losses = new AtomicInteger();
        var ended = new CountDownLatch(1);
        try (var lease = Lease.open(file, HOUR)) {
            lease.onEnded(ended::countDown);
            for (int suspension = 1; suspension <= 3; suspension++) {
                var lost = new CountDownLatch(1);
                lease.onLost(() -> {
                    losses.incrementAndGet();
                    lost.countDown();
                });
                write(7, after(Duration.ofMillis(100)));
                lost.await();
                write(7, after(HOUR));
                assertThat(lease.validFor(Duration.ofMinutes(1))).isTrue();
                assertThat(losses).as("each callback runs once").hasValue(suspension);
            }
            assertThat(ended.getCount()).isOne();

            write(7, 0);
            ended.await();
            var late = new CountDownLatch(1);
            lease.onEnded(late::countDown);
            late.await();
        }
    }

    @Test
    void aProcessThatRunsOnWithAnExpiredLeaseEndsForGood() throws IOException, InterruptedException {
        var ended = new CountDownLatch(1);
        try (var lease = Lease.open(write(7, 1), Duration.ofMillis(60))) {
            lease.onEnded(ended::countDown);
            ended.await();
            write(7, after(HOUR));
            assertThat(lease.remaining()).isZero();
        }
    }

    @Test
    void closingEndsTheThreadWithoutACallback() throws IOException, InterruptedException {
        var called = new AtomicBoolean();
        var lease = Lease.open(write(7, after(HOUR)));
        lease.onLost(() -> called.set(true));
        lease.onEnded(() -> called.set(true));
        var threads = Thread.getAllStackTraces().keySet().stream().filter(t -> t.getName().equals("fci-lease"))
                .toList();
        assertThat(threads).isNotEmpty();

        lease.close();
        for (var thread : threads) {
            thread.join();
        }
        assertThat(called).isFalse();
        assertThat(lease.remaining()).isZero();
    }

    @Test
    void anInterruptedThreadCanCheck() throws IOException {
        try (var lease = Lease.open(write(7, after(HOUR)))) {
            Thread.currentThread().interrupt();
            assertThat(lease.validFor(Duration.ZERO)).isTrue();
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void badInputNamesItsCause() throws IOException {
        assertFails(() -> Lease.fromEnvironment(Map.of()), Reason.NOT_MANAGED, "FCI_LEASE_FILE");
        assertFails(() -> Lease.open(directory.resolve("gone")), Reason.MISSING, "gone");
        assertFails(() -> Lease.open(directory), Reason.MALFORMED, "regular file");
        var text = Files.writeString(directory.resolve("text"), "short");
        assertFails(() -> Lease.open(text), Reason.MALFORMED, "24 bytes");
        Files.writeString(text, "abcdefgh".repeat(3));
        assertFails(() -> Lease.open(text), Reason.MALFORMED, "too far ahead");
        var loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
        assertFails(() -> Lease.open(loop), Reason.UNREADABLE, "loop");
        var file = write(0, 0);
        assertFails(() -> Lease.open(file), Reason.MALFORMED, "no epoch");
        write(7, after(HOUR));
        assertFails(() -> Lease.fromEnvironment(Map.of("FCI_LEASE_FILE", file.toString(), "FCI_EPOCH", "8")),
                Reason.MALFORMED, "FCI_EPOCH is 8");
    }

    @Test
    void theClockRoundsUpAndRejectsAContainersUptime() throws IOException {
        var clock = BootClock.open(proc());
        assertThat(clock.read(120_089_000_000L)).isEqualTo(120_090_000_000L);
        assertThat(clock.read(5)).as("after a suspend").isEqualTo(120_090_000_000L);
        assertFails(() -> clock.read(121_000_000_000L), Reason.NO_CLOCK, "container");
        assertFails(() -> BootClock.open(directory.resolve("hidden")), Reason.NO_CLOCK, "hidden");
        Files.writeString(directory.resolve("uptime"), "");
        assertFails(() -> clock.read(0), Reason.NO_CLOCK, "uptime");
    }

    /// After a suspend, such a clock can lag and still be ahead of the monotonic one.
    @Test
    void anUptimeFromAnotherFileSystemIsRejected() throws IOException {
        Files.writeString(directory.resolve("uptime"), "120.08 230.11\n");
        var self = Files.createSymbolicLink(directory.resolve("self"), Path.of("/proc/self"));
        assertFails(() -> BootClock.open(directory), Reason.NO_CLOCK, "container runtime");
        Files.delete(self);
    }

    @Test
    void aShiftedTimeNamespaceIsRejected() throws IOException {
        var offsets = proc().resolve("self/timens_offsets");
        Files.writeString(offsets, "monotonic           0         0\nboottime            0         0\n");
        assertThat(BootClock.open(directory).read(0)).isPositive();
        for (var shifted : List.of("monotonic -1000 0\nboottime -1000 0\n", "monotonic 0 0\nboottime 0 500\n")) {
            Files.writeString(offsets, shifted);
            assertFails(() -> BootClock.open(directory), Reason.NO_CLOCK, "time namespace");
        }
    }

    /// Opening a file fails once the process has run out of file descriptors.
    @Test
    void readingTheClockOpensNoFile() throws IOException {
        var clock = BootClock.open(proc());
        Files.delete(Files.writeString(directory.resolve("uptime"), "121.00 231.00\n"));
        assertThat(clock.read(0)).isEqualTo(121_010_000_000L);
    }

    private Path proc() throws IOException {
        Files.createDirectory(directory.resolve("self"));
        Files.writeString(directory.resolve("uptime"), "120.08 230.11\n");
        return directory;
    }

    private static void assertFails(ThrowingCallable call, Reason reason, String text) {
        assertThatThrownBy(call).hasMessageContaining(text)
                .isInstanceOfSatisfying(LeaseException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    private static long after(Duration duration) {
        return BootClock.nanos() + duration.toNanos();
    }

    /// Writes in place, as the guard does.
    private Path write(long epoch, long deadline) throws IOException {
        var path = directory.resolve("orders.7");
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.write(ByteBuffer.allocate(24).order(ByteOrder.nativeOrder())
                    .putLong(epoch).putLong(deadline).putLong(deadline).array());
        }
        return path;
    }
}
