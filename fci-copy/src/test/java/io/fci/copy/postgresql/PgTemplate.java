package io.fci.copy.postgresql;

import static io.fci.copy.testing.Installation.run;
import static io.fci.copy.testing.Installation.words;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.fci.copy.testing.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/// The PostgreSQL in `FCI_TEST_PG_BIN` or else the newest installed one, and a small stopped database that the tests of
/// this JVM copy.
final class PgTemplate {
    static final int SEGMENT_BYTES = 1 << 20;
    static final Path BIN = assertDoesNotThrow(PgTemplate::findPrograms);
    /// Its table `rows` has the row 0.
    static final Path DATA = assertDoesNotThrow(PgTemplate::create);

    private PgTemplate() {}

    private static Path findPrograms() throws IOException {
        var chosen = System.getenv("FCI_TEST_PG_BIN");
        if (chosen != null) {
            return Path.of(chosen);
        }
        var debian = PgData.list(Path.of("/usr/lib/postgresql")).stream()
                .filter(each -> each.getFileName().toString().matches("[0-9]{2}")).sorted(Comparator.reverseOrder())
                .map(each -> each.resolve("bin"));
        return Stream.concat(debian, Stream.of(System.getenv("PATH").split(":", -1)).map(Path::of))
                .filter(bin -> Files.isExecutable(bin.resolve("postgres"))).findFirst()
                .orElseThrow(() -> new IOException("install the PostgreSQL server, or put its programs on the path"));
    }

    private static Path create() throws Exception {
        var directory = Installation.get().newDirectory();
        var data = directory.resolve("data");
        var asUser = words(Installation.asUser(), "env", "--chdir", directory);
        run(asUser, BIN.resolve("initdb"), "--no-sync", "--no-locale", "--auth=trust",
                "--wal-segsize=" + (SEGMENT_BYTES >> 20), data);
        // Drops the segments that initdb has recycled.
        run(asUser, BIN.resolve("pg_resetwal"), data);
        // The templates would be two thirds of every clone.
        run(asUser, "sh", "-c", "echo \"$0\" | \"$@\"", """
                update pg_database set datistemplate = false
                drop database template0
                drop database template1
                create table public.rows as select 0 as id
                """, BIN.resolve("postgres"), "--single", "-F", "-D", data, "--exit_on_error=on", "--wal_recycle=off",
                "postgres");
        return data;
    }
}
