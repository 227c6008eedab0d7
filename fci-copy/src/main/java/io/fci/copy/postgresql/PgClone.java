package io.fci.copy.postgresql;

import io.fci.copy.driver.ChildProcesses;
import io.fci.copy.driver.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/// One run of `pg_basebackup`. The stale copy stays until it is complete, if every volume has room for both.
record PgClone(PgDriver driver, PgPrimaryAccess access, PgSource source, PgReplacement replacement) {
    /// @param mayErase whether the clone is expected to work
    /// @return whether the stale copy has to be erased first
    boolean requireRoom(boolean mayErase) throws IOException, InterruptedException {
        // A clone needs two, and this question has one of them.
        if (!access.ask("(select count(*) from pg_stat_replication) < current_setting('max_wal_senders')::int",
                PgLayout.TOOL_TIMEOUT).equals("true")) {
            throw new IOException("a clone needs two of the primary's max_wal_senders, and only one is free");
        }
        var erasable = new HashMap<Object, Long>();
        for (var path : mayErase ? replacement.erasable() : List.<Path>of()) {
            erasable.merge(device(path.getParent()), PgData.size(List.of(path)), Long::sum);
        }
        boolean tight = false;
        for (var need : needs().entrySet()) {
            var store = Files.getFileStore(HostMounts.existing(need.getKey()));
            long old = erasable.getOrDefault(device(need.getKey()), 0L);
            // Diverged WAL goes first, because the spool may have the only copy of acknowledged commits.
            if (device(need.getKey()).equals(device(driver.layout.home()))) {
                driver.divergedWal.makeRoom(need.getValue() - old - store.getUsableSpace());
            }
            if (device(need.getKey()).equals(device(driver.layout.spool()))) {
                driver.archive().makeRoom(need.getValue() - old - store.getUsableSpace());
            }
            long free = store.getUsableSpace();
            if (free + old < need.getValue()) {
                throw new IOException("a clone needs " + (need.getValue() >> 20) + " MB, and " + need.getKey() + " has "
                        + ((free + old) >> 20) + " MB free");
            }
            // The WAL of a clone has no known size, so the old WAL stands in for it.
            tight |= old > 0 && free < (need.getValue() == 0 ? old : 2 * need.getValue());
        }
        return tight;
    }

    /// The bytes for each file system, by one of its directories.
    private Map<Path, Long> needs() throws IOException {
        var parts = new LinkedHashMap<Path, Long>();
        parts.put(driver.layout.data(),
                source.bytes() - source.tablespaces().stream().mapToLong(PgSource.Tablespace::bytes).sum());
        source.tablespaces().forEach(each -> parts.put(each.volume().directory(), each.bytes()));
        replacement.volumes().forEach(volume -> parts.putIfAbsent(volume.directory(), 0L));
        var first = new HashMap<Object, Path>();
        var needs = new LinkedHashMap<Path, Long>();
        for (var part : parts.entrySet()) {
            needs.merge(first.computeIfAbsent(device(part.getKey()), _ -> part.getKey()), part.getValue(), Long::sum);
        }
        return needs;
    }

    private static Object device(Path path) throws IOException {
        return Files.getAttribute(HostMounts.existing(path), "unix:dev");
    }

    /// @param rateBytes per second; 0: no limit
    /// @param verifies whether a damaged page fails the clone
    void run(long rateBytes, boolean verifies) throws IOException, InterruptedException {
        var arguments = new ArrayList<>(List.of("--pgdata", replacement.work.toString(), "--dbname", access.forTools(),
                "--slot", access.slot(), "--wal-method=stream", "--checkpoint=fast", "--no-manifest", "--no-password"));
        for (var volume : replacement.volumes()) {
            var staging = volume.staging().directory();
            arguments.add(volume.isWal()
                    ? "--waldir=" + staging
                    : "--tablespace-mapping=" + escaped(volume.directory()) + "=" + escaped(staging));
        }
        if (!verifies) {
            arguments.add("--no-verify-checksums");
        }
        if (rateBytes > 0) {
            arguments.add("--max-rate=" + (rateBytes >> 10));
        }
        driver.layout.run(PgPrimary.UNBOUNDED, "pg_basebackup", arguments.toArray(String[]::new));
    }

    private static String escaped(Path path) {
        return path.toString().replace("=", "\\=");
    }

    /// In whole percent, because each change is written to the cluster's log. A child of the tool writes the WAL.
    String progress() {
        return ChildProcesses.of(ProcessHandle.current()).stream()
                .filter(child -> child.info().command().orElse("").endsWith("/pg_basebackup"))
                .flatMapToLong(PgClone::written)
                .mapToObj(bytes -> Math.min(99, 100 * bytes / Math.max(1, source.bytes())) + "% of "
                        + (source.bytes() >> 20) + " MB")
                .findFirst().orElse("");
    }

    private static LongStream written(ProcessHandle process) {
        try {
            return DurableFile.read(Path.of("/proc/" + process.pid() + "/io")).lines()
                    .filter(line -> line.startsWith("wchar: "))
                    .mapToLong(line -> Long.parseLong(line.split(" ", 2)[1]));
        } catch (IOException e) {
            // It has exited.
            return LongStream.empty();
        }
    }
}
