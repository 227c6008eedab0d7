package io.fci.copy.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// The layout of a primary, for a copy that has to match it.
///
/// @param bytes of all databases; 0 unless sizes were asked for
record PgSource(int version, long bytes, List<Tablespace> tablespaces, VolumeList volumes) {
    /// The catalog does not show a tablespace whose commit still waits for the standbys.
    private static final String QUERY = """
            current_setting('server_version_num')::int / 10000 || ' ' || (pg_control_system()).catalog_version_no
            || ' ' || %s || ' ' || coalesce(encode(pg_read_binary_file('%s', 0, 60000, true), 'hex'), '') || ' .'
            || coalesce((select string_agg(' ' || id || ':' || %s || ':' || encode(textsend(path), 'hex'), '')
                from pg_ls_dir('pg_tblspc', true, false) id, pg_tablespace_location(substring(id, '^[0-9]+$')::oid) path
                where starts_with(path, '/')), '')""";
    private static final int FIRST_TABLESPACE = 5;

    record Tablespace(String id, long bytes, PgVolume volume) {}

    static PgSource of(PgPrimaryAccess access, boolean sizes, Duration timeout)
            throws IOException, InterruptedException {
        var words = access
                .ask(QUERY.formatted(sizes ? "(select sum(pg_database_size(oid)) from pg_database)" : "0",
                        VolumeList.FILE, sizes ? "coalesce(pg_tablespace_size(id::oid), 0)" : "0"), timeout)
                .split(" ", -1);
        var name = "PG_" + words[0] + "_" + words[1];
        return new PgSource(Integer.parseInt(words[0]), Long.parseLong(words[2]),
                Stream.of(words).skip(FIRST_TABLESPACE).map(word -> word.split(":", -1))
                        .map(parts -> new Tablespace(parts[0], Long.parseLong(parts[1]),
                                new PgVolume(Path.of(text(parts[2])), name)))
                        .toList(),
                VolumeList.parse(text(words[3])));
    }

    private static String text(String hex) {
        return new String(HexFormat.of().parseHex(hex), UTF_8);
    }

    /// Whether a rewind would leave each of the directory's tablespaces where the replay expects it.
    boolean matches(Path data) throws IOException {
        return PgVolume.of(data).entrySet().stream().allMatch(own -> tablespaces.stream()
                .allMatch(other -> own.getKey().endsWith(other.id()) == own.getValue().equals(other.volume())));
    }
}
