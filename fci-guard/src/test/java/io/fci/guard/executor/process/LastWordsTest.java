package io.fci.guard.executor.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.log.LogEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Files of programs that run for a moment, written as those do.
class LastWordsTest {
    @TempDir
    Path run;

    private final List<LogEntry> notes = new ArrayList<>();

    private static long kilobytes(Path file) throws Exception {
        var du = new ProcessBuilder("du", "-k", file.toString()).start();
        return Long.parseLong(new String(du.getInputStream().readAllBytes()).split("\t")[0]);
    }

    @Test
    void whoeverPrintsWithoutEndTakesUpNoMoreThanAMegabyteAndLosesNoLastWord() throws Exception {
        var words = new LastWords(run, notes::add);
        var file = words.next();
        words.shorten();
        try (var program = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (int i = 0; i < 5; i++) {
                program.write(new byte[3 << 20]);
                program.write("and %d".formatted(i).getBytes());
                words.shorten();
                assertThat(kilobytes(file)).isLessThanOrEqualTo(LastWords.LIMIT / 1_024 + 8);
            }
            program.write(".".getBytes());
        }
        var said = words.take(file);
        assertThat(said.text()).endsWith("and 4.");
        assertThat(said.whole()).isFalse();
        assertThat(file).doesNotExist();
        assertThat(notes).isEmpty();
    }

    @Test
    void whatAnEarlierGuardWasToldIsGone() throws Exception {
        var file = Files.writeString(new LastWords(run, notes::add).next(), "no");
        var words = new LastWords(run, notes::add);
        assertThat(file).doesNotExist();
        assertThat(words.take(words.next())).isEqualTo(new LastWords.Said("", true));
    }
}
