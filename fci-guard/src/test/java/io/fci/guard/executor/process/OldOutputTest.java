package io.fci.guard.executor.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.log.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a group printed can be read for a while after it is deleted or has left the node, and not for ever.
class OldOutputTest {
    private static final Instant NOW = Instant.parse("2026-03-01T00:00:00Z");

    @TempDir
    Path data;

    private final List<LogEntry> notes = new ArrayList<>();

    private Path write(String file, long daysAgo) throws IOException {
        var path = data.resolve("output").resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, "ready\n");
        Files.setLastModifiedTime(path, FileTime.from(NOW.minus(Duration.ofDays(daysAgo))));
        return path;
    }

    @Test
    void whatIsOldAndOfNoGroupHereIsRemoved() throws IOException {
        var outputs = new OutputFiles(data, notes::add);
        outputs.removeOld(_ -> false, NOW);
        var old = write("deleted/web.log", 31);
        write("deleted/web.log.1", 40);
        var silent = write("silent/web.log", 300);
        var late = write("moved/web.log", 29);
        var early = write("moved/db.log", 90);
        outputs.removeOld("silent"::equals, NOW);
        assertThat(old.getParent()).doesNotExist();
        assertThat(List.of(silent, late, early)).allMatch(Files::exists);
        outputs.append(new OutputSource("deleted", "web"), OutputBuffer.Dropped.NOTHING,
                ByteBuffer.wrap(new byte[]{'x'}));
        assertThat(old).hasContent("x");
        assertThat(notes).isEmpty();
    }
}
