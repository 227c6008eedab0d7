package io.fci.guard.executor.ownership;

import io.fci.guard.host.GroupEpoch;
import io.fci.guard.linux.SteeredClock;
import io.fci.guard.log.Log;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/// A small file for each open epoch of a group, from which its processes read whether they may still act, without asking
/// anybody: `<run>/leases/<group>.<epoch>`, readable by every user. `docs/lease-file.md` is for them.
///
/// The lease thread only updates the [LeaseGrant]. Another thread copies that into the files, because the run directory
/// may be on a busy disk. A late extension is harmless: the old deadline is an earlier one.
///
/// A deadline of 0 is final, so a suspension never writes it. The deadline of a suspended lease can move earlier, but
/// moves later only after [#restore].
public final class LeaseFiles {
    private static final String DIRECTORY = "leases";

    private final Path directory;
    private final LeaseGrant lease;
    private final Log log;
    private final boolean left;
    private final Thread writer;
    private final Map<GroupEpoch, Entry> entries = new ConcurrentHashMap<>();
    /// The [LeaseGrant.State#term] in which a suspended lease's addresses were last restored.
    private volatile long restoredTerm = -1;

    /// One file. Its end is written under its lock, and nothing is after that.
    private final class Entry {
        final Path path;
        final LeaseFile file;
        final long incarnation;
        /// Set without the lock, by the lease thread.
        volatile boolean killed;
        private boolean ended;
        private long deadline = Long.MAX_VALUE;

        Entry(Path path, LeaseFile file, long incarnation) {
            this.path = path;
            this.file = file;
            this.incarnation = incarnation;
        }

        synchronized void refresh(Conversion conversion) {
            var state = lease.state();
            if (killed || state.incarnation() != incarnation) {
                end();
            } else if (!ended && (state.deadlineNanos() < deadline || !state.suspended()
                    || state.term() == restoredTerm)) {
                deadline = state.deadlineNanos();
                file.until(conversion.steered(deadline));
            }
        }

        synchronized void end() {
            ended = true;
            file.until(0);
        }
    }

    /// Converts a deadline once for all files, because each conversion reads the clocks five times. The result stays
    /// valid however the clock is steered afterwards.
    private static final class Conversion {
        private long deadline;
        private long steered;

        long steered(long until) {
            if (until != deadline) {
                deadline = until;
                steered = SteeredClock.before(until);
            }
            return steered;
        }
    }

    /// Files of an earlier guard's life say that it is over, also to who has them open, and are gone.
    public LeaseFiles(Path run, LeaseGrant lease, Log log) throws IOException {
        this.directory = run.resolve(DIRECTORY);
        this.lease = lease;
        this.log = log;
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (var old = Files.list(directory)) {
            var files = old.toList();
            this.left = !files.isEmpty();
            files.forEach(LeaseFiles::over);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        this.writer = Thread.ofPlatform().daemon().name("lease files").start(this::run);
        lease.onChange(() -> {
            // A new entry reads the lease itself.
            if (!entries.isEmpty()) {
                LockSupport.unpark(writer);
            }
        });
    }

    private static void over(Path file) {
        try {
            try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.allocate(LeaseFile.BYTES));
            }
            Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Whether an earlier guard held something when it ended.
    public boolean left() {
        return left;
    }

    public Path path(GroupEpoch of) {
        return directory.resolve(of.group() + "." + of.epoch());
    }

    /// Opened again it is the same file.
    public void open(GroupEpoch of, long incarnation) throws IOException {
        if (entries.containsKey(of)) {
            return;
        }
        var path = path(of);
        var entry = new Entry(path, LeaseFile.create(path, of.epoch()), incarnation);
        if (entries.putIfAbsent(of, entry) == null) {
            entry.refresh(new Conversion());
        }
    }

    /// Lets the writer set the deadline to 0, before the kill is verified. Does not block.
    public void killed(GroupEpoch of) {
        var entry = entries.get(of);
        if (entry != null) {
            entry.killed = true;
            LockSupport.unpark(writer);
        }
    }

    /// From now on the file says no, for ever.
    public void end(GroupEpoch of) {
        var entry = entries.remove(of);
        if (entry != null) {
            end(entry);
        }
    }

    /// The incarnation has ended.
    public void endAll() {
        entries.keySet().forEach(this::end);
    }

    private void end(Entry entry) {
        entry.end();
        try {
            Files.deleteIfExists(entry.path);
        } catch (IOException e) {
            log.warn("Cannot remove an expired lease file", "file", entry.path, "error", e.getMessage());
        }
    }

    /// Writes the renewed deadline of a suspended lease, and follows further renewals until it is interrupted again.
    public void restore(long term) {
        restoredTerm = term;
        refresh();
    }

    private void refresh() {
        var conversion = new Conversion();
        entries.values().forEach(entry -> entry.refresh(conversion));
    }

    private void run() {
        while (true) {
            refresh();
            LockSupport.park(this);
        }
    }
}
