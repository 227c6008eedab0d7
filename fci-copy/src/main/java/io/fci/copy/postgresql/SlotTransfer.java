package io.fci.copy.postgresql;

import io.fci.copy.driver.DurableFile;
import io.fci.core.state.PostgresSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Gives a rebuilt copy the primary's declared slots, with the WAL that they need. A rewind or a clone leaves them out.
///
/// @param work the data directory, after the tool has filled it. Its catalogs then have the rows that a slot needs
/// @param urgent whether commits wait for this copy, so that it has no time for a long backlog
record SlotTransfer(PgPrimaryAccess access, Path work, BooleanSupplier urgent) {
    private static final int MAX_URGENT_SEGMENTS = 4;

    /// A slot that is left out is reported until its client has caught up with this copy.
    void fetch(List<PostgresSettings.Slot> slots) throws InterruptedException {
        for (var slot : slots) {
            try {
                fetch(slot);
            } catch (IOException e) {
                System.err.println("fci-copy: cannot copy the slot " + slot.name() + ": " + e.getMessage());
            }
        }
    }

    private void fetch(PostgresSettings.Slot slot) throws IOException, InterruptedException {
        var directory = "pg_replslot/" + slot.name();
        var file = SlotFile
                .parse(HexFormat.of()
                        .parseHex(ask("coalesce((select encode(pg_read_binary_file('" + directory
                                + "/state'), 'hex') from pg_replication_slots" + " where slot_name = '" + slot.name()
                                + "' and wal_status <> 'lost'), '')")))
                .filter(each -> each.restart() > 0 && (slot.logical() ? each.failsOver() : each.isPhysical()));
        if (file.isEmpty()) {
            return;
        }
        long restart = file.get().restart();
        if (slot.logical()) {
            // Without it, decoding could skip the transactions that were open at that position.
            var snapshot = "pg_logical/snapshots/%X-%X.snap".formatted(restart >>> 32, (int) restart);
            long size = size(snapshot);
            if (size > 0) {
                download(snapshot, size);
            } else if (!ask("exists (select from pg_replication_slots where slot_name = '" + slot.name()
                    + "' and restart_lsn - '0/0' = " + restart + ")").equals("true")) {
                throw new IOException("it has moved on meanwhile");
            }
        }
        fetchWal(restart);
        // The server does not start with a slot that has no file, but ignores this name.
        file.get().storeForStandby(work.resolve(directory + ".tmp"));
        PgData.move(work.resolve(directory + ".tmp"), work.resolve(directory));
    }

    private void fetchWal(long restart) throws IOException, InterruptedException {
        var wal = new WalFiles(work.resolve(PgVolume.WAL),
                Long.parseLong(ask("(pg_control_init()).bytes_per_wal_segment")));
        long first = restart / wal.segmentBytes();
        long present = wal.segmentsIn(wal.directory()).stream().mapToLong(WalFiles.Segment::number).min().orElse(0);
        if (2 * (present - first) * wal.segmentBytes() > Files.getFileStore(wal.directory()).getUsableSpace()) {
            throw new IOException("there is no room for its WAL");
        }
        var forks = access.history();
        // Backwards, so that the files never have a gap.
        for (long number = present - 1; number >= first; number--) {
            if (urgent.getAsBoolean() && number - first >= MAX_URGENT_SEGMENTS) {
                throw new IOException("commits cannot wait for its WAL");
            }
            var segment = wal.segment(number, forks, access.primary().term());
            download("pg_wal/" + wal.name(segment), wal.segmentBytes());
            Files.write(wal.done(segment), new byte[0]);
        }
        // A sender reads the end of a timeline from the next one's file, and passes that one's history on.
        for (int i = 1; i < forks.size(); i++) {
            long number = forks.get(i - 1).offset() / wal.segmentBytes();
            if (number >= first) {
                fetchIfMissing(wal, new WalFiles.Segment(WalFiles.HISTORIES, forks.get(i).term()));
                fetchIfMissing(wal, new WalFiles.Segment(forks.get(i).term(), number));
            }
        }
    }

    private void fetchIfMissing(WalFiles wal, WalFiles.Segment file) throws IOException, InterruptedException {
        var name = "pg_wal/" + wal.name(file);
        long size = Files.exists(wal.file(file)) ? 0 : size(name);
        if (size > 0) {
            download(name, size);
            Files.write(wal.done(file), new byte[0]);
        }
    }

    /// 0 if the primary does not have it.
    private long size(String name) throws IOException, InterruptedException {
        return Long.parseLong(ask("coalesce((pg_stat_file('" + name + "', true)).size, 0)"));
    }

    private void download(String name, long bytes) throws IOException, InterruptedException {
        var partial = work.resolve(name).resolveSibling("xlogtemp.fci");
        try {
            access.download(name, bytes, partial);
            if (Files.size(partial) != bytes) {
                throw new IOException("the primary no longer has " + name);
            }
            DurableFile.sync(partial);
            PgData.move(partial, work.resolve(name));
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private String ask(String column) throws IOException, InterruptedException {
        return access.ask(column, PgLayout.TOOL_TIMEOUT);
    }
}
