package io.fci.copy.postgresql;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts the unlogged tables that have data, in all databases, from their files. One thread uses it.
final class UnloggedTables {
    private final PgLayout layout;
    /// Of each database, so that only changed directories are read again.
    private Map<Path, Listing> listings = Map.of();
    private long filesRead;

    /// @param confirmed it was read twice with this time; a change within one tick of the clock would not alter that
    /// @param tables the first file of each relation that has an init fork
    private record Listing(long modified, boolean confirmed, List<Path> tables) {}

    UnloggedTables(PgLayout layout) {
        this.layout = layout;
    }

    /// How many directory entries the last count has read.
    long filesRead() {
        return filesRead;
    }

    int count() throws IOException {
        filesRead = 0;
        var databases = new ArrayList<>(PgData.list(layout.data().resolve("base")));
        for (var volume : PgVolume.of(layout.data()).values()) {
            databases.addAll(volume.isWal() ? List.of() : PgData.list(volume.directory().resolve(volume.name())));
        }
        var next = new HashMap<Path, Listing>();
        for (var database : databases) {
            if (Files.isDirectory(database)) {
                next.put(database, list(database));
            }
        }
        listings = next;
        return next.values().stream().mapToInt(listing -> count(listing.tables())).sum();
    }

    /// The init fork of an index or a sequence is not empty. Without a table, all are sequences, whose values are in
    /// the server's memory.
    private static int count(List<Path> relations) {
        var tables = relations.stream().filter(each -> Path.of(each + "_init").toFile().length() == 0).toList();
        return tables.isEmpty()
                ? relations.size()
                : (int) tables.stream().filter(table -> table.toFile().length() > 0).count();
    }

    private Listing list(Path database) throws IOException {
        long modified = database.toFile().lastModified();
        var last = listings.get(database);
        if (last != null && last.confirmed() && last.modified() == modified) {
            return last;
        }
        var files = PgData.list(database);
        filesRead += files.size();
        return new Listing(modified, last != null && last.modified() == modified,
                files.stream().map(Path::toString).filter(name -> name.endsWith("_init"))
                        .map(name -> Path.of(name.substring(0, name.length() - "_init".length()))).toList());
    }
}
