package io.fci.guard.executor.probe;

import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.ProcessClock;
import io.fci.guard.linux.ProcessEvents;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.log.Log;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Remembers what probes have read about this node's processes, so that the next one reads only what has changed.
/// Thread-safe. Nothing that may hang on dead storage runs under its lock.
///
/// A process that has used no CPU time has not changed, and a new process with its pid has another CPU time. A *scan*
/// therefore lists `/proc` and compares CPU clocks. On a crowded host, [ProcessEvents] save the scan for as long as
/// they are complete.
final class ProcessTable implements AutoCloseable {
    /// Reading the events of one CPU costs about as much as scanning this many processes.
    private static final int PROCESSES_PER_CPU = 32;
    /// Below this a scan takes about a millisecond.
    private static final int MIN_CROWD = 256;
    /// No event tells that a zombie is gone.
    private static final long SCAN_INTERVAL_NANOS = 60_000_000_000L;
    private static final int MAX_REJECTION_BYTES = 1_024 * 1_024;
    /// Each takes about 128 bytes.
    private static final int MAX_QUERIES = 2_048;
    /// Reading this many takes a few milliseconds.
    private static final int MAX_UNREAD_PIDS = 100;
    private static final int NAME_BYTES = 64;
    private static final long[] NO_REJECTIONS = {};

    private final int crowd;
    private final Log log;
    private final ProcessClock clock = new ProcessClock();
    private final byte[] nameBuffer = new byte[NAME_BYTES];
    /// The numbers of the bits in [Entry#rejections], by the digest of the query.
    private final Map<String, Integer> queries = new HashMap<>();
    /// Of the entries, and of those that have gone since the last scan.
    private final Set<String> executables = new HashSet<>();
    /// Sorted by pid.
    private List<Entry> entries = new ArrayList<>();
    private Optional<ProcessEvents> events = Optional.empty();
    private boolean eventsTried;
    private boolean clocksAreCurrent;
    private boolean lastUpdateScanned;
    private long scannedAt;
    private int newestPidAtCatchUp;
    private volatile long updatesBegun;
    private long lastCompleteUpdate;

    interface Filter {
        boolean accepts(int pid) throws IOException;
    }

    /// A process that has changed gets a new entry, so a slow search cannot attach an old result to it.
    private static final class Entry {
        final int pid;
        /// Read before everything else; 0 is equal to no later reading.
        final long cpuNanos;
        final String name;
        final String executable;
        long[] rejections = NO_REJECTIONS;
        volatile String mountView = "";

        Entry(int pid, long cpuNanos, String name, String executable) {
            this.pid = pid;
            this.cpuNanos = cpuNanos;
            this.name = name;
            this.executable = executable;
        }

        boolean isRejected(int query) {
            return query / Long.SIZE < rejections.length && (rejections[query / Long.SIZE] & 1L << query) != 0;
        }

        void reject(int query) {
            if (query / Long.SIZE >= rejections.length) {
                rejections = Arrays.copyOf(rejections, query / Long.SIZE + 1);
            }
            rejections[query / Long.SIZE] |= 1L << query;
        }
    }

    ProcessTable(Log log) {
        this(MIN_CROWD + PROCESSES_PER_CPU * Runtime.getRuntime().availableProcessors(), log);
    }

    /// @param crowd the number of processes from which events are worth their cost
    ProcessTable(int crowd, Log log) {
        this.crowd = crowd;
        this.log = log;
    }

    /// Takes in what has changed before this call. Callers that arrive together share the work.
    void update() throws IOException {
        long earlier = updatesBegun;
        synchronized (this) {
            if (lastCompleteUpdate <= earlier) {
                update(false);
            }
        }
    }

    /// Updates the table if many processes have started since the last time, so that no probe has to read them all.
    /// Otherwise it costs one small file.
    synchronized void catchUp() throws IOException {
        if (updatesBegun == 0) {
            return;
        }
        var load = Files.readString(Path.of("/proc/loadavg")).strip();
        int newestPid = Integer.parseInt(load.substring(load.lastIndexOf(' ') + 1));
        if (Math.abs(newestPid - newestPidAtCatchUp) >= MAX_UNREAD_PIDS) {
            newestPidAtCatchUp = newestPid;
            update(false);
            if (needsMaintenance()) {
                maintain();
            }
        }
    }

    /// Whether [#maintain] has work, which no probe should wait for.
    synchronized boolean needsMaintenance() {
        return events.isPresent()
                ? BootClock.now() - scannedAt > SCAN_INTERVAL_NANOS
                : !eventsTried && entries.size() >= crowd;
    }

    synchronized void maintain() throws IOException {
        if (!eventsTried && entries.size() >= crowd) {
            eventsTried = true;
            try {
                events = Optional.of(new ProcessEvents());
            } catch (SystemCallException e) {
                abandonEvents(e);
            }
        }
        update(true);
    }

    /// The paths of the programs that run, as of the last [#update].
    synchronized List<String> executables() {
        return List.copyOf(executables);
    }

    /// @param name of the processes to consider; empty for all
    List<Integer> select(Optional<String> name, Filter skipped, String query, Filter filter) throws IOException {
        return select((each, _) -> name.isEmpty() || name.get().equals(each), skipped, query, filter);
    }

    /// The processes that the filter accepts, as of the last [#update]. It is not asked again about one that it has
    /// rejected, until that process has run.
    ///
    /// @param considered selects by a process's name and executable; runs under the lock
    /// @param skipped runs under the lock, and is not remembered
    /// @param query equal only for filters that give the same answers
    /// @param filter must depend only on what a process changes by running, such as its command line
    List<Integer> select(BiPredicate<String, String> considered, Filter skipped, String query, Filter filter)
            throws IOException {
        var key = CommandFingerprint.digest(query.getBytes(StandardCharsets.UTF_8));
        var open = new ArrayList<Entry>();
        int number;
        synchronized (this) {
            if (queries.size() >= Math.min(MAX_QUERIES, MAX_REJECTION_BYTES * Byte.SIZE / (entries.size() + 1))) {
                queries.clear();
                entries.replaceAll(entry -> new Entry(entry.pid, entry.cpuNanos, entry.name, entry.executable));
            }
            var candidates = current(considered, skipped);
            if (candidates.isEmpty()) {
                return List.of();
            }
            number = queries.computeIfAbsent(key, _ -> queries.size());
            for (var entry : candidates) {
                if (!entry.isRejected(number)) {
                    open.add(entry);
                }
            }
        }
        var accepted = new ArrayList<Integer>();
        for (var entry : open) {
            if (filter.accepts(entry.pid)) {
                accepted.add(entry.pid);
            } else {
                synchronized (this) {
                    entry.reject(number);
                }
            }
        }
        return accepted;
    }

    /// One process for each view of the mounts, as of the last [#update].
    ///
    /// @param view must be the same function in every call
    List<Integer> onePerMountView(IntFunction<String> view) throws IOException {
        var seen = new HashSet<String>();
        var pids = new ArrayList<Integer>();
        for (var entry : current((_, _) -> true, _ -> false)) {
            if (entry.mountView.isEmpty()) {
                entry.mountView = view.apply(entry.pid).intern();
            }
            if (seen.add(entry.mountView)) {
                pids.add(entry.pid);
            }
        }
        return pids;
    }

    /// Events do not cover a process's title, directory, sockets or namespaces, so its clock has to.
    private synchronized List<Entry> current(BiPredicate<String, String> considered, Filter skipped)
            throws IOException {
        var found = new ArrayList<Entry>();
        for (int i = 0; i < entries.size(); i++) {
            var entry = entries.get(i);
            if (considered.test(entry.name, entry.executable) && !skipped.accepts(entry.pid)) {
                if (lastUpdateScanned || isUnchanged(entry)) {
                    found.add(entry);
                } else if (reread(entry.pid)) {
                    found.add(entries.get(i));
                } else {
                    i--;
                }
            }
        }
        return found;
    }

    private void update(boolean mustScan) throws IOException {
        long number = updatesBegun + 1;
        // An update that has failed has lost the events that it took.
        boolean continuous = lastCompleteUpdate == updatesBegun;
        updatesBegun = number;
        var changed = IntStream.builder();
        boolean complete = false;
        try {
            complete = events.isPresent() && events.get().drain(changed);
        } catch (SystemCallException e) {
            abandonEvents(e);
        }
        for (int pid : changed.build().sorted().distinct().toArray()) {
            reread(pid);
        }
        lastUpdateScanned = mustScan || !complete || !continuous;
        if (lastUpdateScanned) {
            scan();
        }
        lastCompleteUpdate = number;
    }

    private void abandonEvents(SystemCallException cause) {
        log.info("Process events are unavailable, so each probe lists all processes", "error", cause.getMessage());
        events.ifPresent(ProcessEvents::close);
        events = Optional.empty();
    }

    private void scan() throws IOException {
        if (scannedAt == 0) {
            clocksAreCurrent = !hasTicklessCpus();
        }
        var pids = list();
        var next = new ArrayList<Entry>(pids.length);
        int old = 0;
        for (int pid : pids) {
            while (old < entries.size() && entries.get(old).pid < pid) {
                old++;
            }
            if (old < entries.size() && entries.get(old).pid == pid && isUnchanged(entries.get(old))) {
                next.add(entries.get(old));
            } else {
                read(pid).ifPresent(next::add);
            }
        }
        entries = next;
        executables.clear();
        next.forEach(entry -> executables.add(entry.executable));
        scannedAt = BootClock.now();
    }

    /// With `nohz_full`, the clock of a running process may be a second behind.
    private static boolean hasTicklessCpus() throws IOException {
        try {
            return Files.readString(Path.of("/sys/devices/system/cpu/nohz_full"), StandardCharsets.ISO_8859_1).chars()
                    .anyMatch(Character::isDigit);
        } catch (NoSuchFileException unsupported) {
            return false;
        }
    }

    private static int[] list() throws IOException {
        var names = new File("/proc").list();
        if (names == null) {
            throw new IOException("cannot list /proc");
        }
        var pids = new int[names.length];
        int count = 0;
        for (var name : names) {
            if (Character.isDigit(name.charAt(0))) {
                pids[count++] = Integer.parseInt(name);
            }
        }
        Arrays.sort(pids, 0, count);
        return Arrays.copyOf(pids, count);
    }

    private boolean isUnchanged(Entry entry) {
        return clocksAreCurrent && entry.cpuNanos != 0 && entry.cpuNanos == clock.nanos(entry.pid);
    }

    /// Adds, replaces or removes the entry.
    ///
    /// @return whether the process exists
    synchronized boolean reread(int pid) throws IOException {
        var entry = read(pid);
        int low = 0;
        for (int high = entries.size(); low < high;) {
            int middle = (low + high) >>> 1;
            if (entries.get(middle).pid < pid) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        boolean known = low < entries.size() && entries.get(low).pid == pid;
        if (entry.isPresent() && known) {
            entries.set(low, entry.get());
        } else if (entry.isPresent()) {
            entries.add(low, entry.get());
        } else if (known) {
            entries.remove(low);
        }
        return entry.isPresent();
    }

    /// Empty if the process has exited.
    private Optional<Entry> read(int pid) throws IOException {
        long cpuNanos = clock.nanos(pid);
        var directory = new File("/proc/" + pid);
        // Most events are of processes that are gone, and an exception costs more than this test.
        if (cpuNanos == 0 && !directory.exists()) {
            return Optional.empty();
        }
        try (var in = new FileInputStream(new File(directory, "comm"))) {
            // A thread may have reused the pid of an event. It has no process clock, but a hidden directory.
            if (cpuNanos == 0 && !Files.readString(directory.toPath().resolve("status"), StandardCharsets.ISO_8859_1)
                    .contains("\nTgid:\t" + pid + "\n")) {
                return Optional.empty();
            }
            int length = Math.max(0, in.read(nameBuffer) - 1);
            var name = new String(nameBuffer, 0, length, StandardCharsets.ISO_8859_1).intern();
            var executable = ProcessFiles.executable(pid).intern();
            executables.add(executable);
            return Optional.of(new Entry(pid, cpuNanos, name, executable));
        } catch (IOException e) {
            if (directory.exists()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    @Override
    public synchronized void close() {
        events.ifPresent(ProcessEvents::close);
        events = Optional.empty();
    }
}
