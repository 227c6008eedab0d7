package io.fci.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogLayoutTest {
    private static String format(boolean journal, Level level, String message, Object... arguments) {
        var context = new LoggerContext();
        var layout = new LogLayout(journal);
        layout.setContext(context);
        layout.start();
        return layout.doLayout(new LoggingEvent("", context.getLogger("io.fci.Part"), level, message, null, arguments));
    }

    @ParameterizedTest
    @CsvSource({"ERROR,3", "WARN,4", "INFO,6", "DEBUG,7"})
    void theJournalGetsAPriorityAndNoTimestamp(String level, int priority) {
        assertThat(format(true, Level.valueOf(level), "Stopped: node={}", "n1"))
                .isEqualTo("<" + priority + ">Part: Stopped: node=n1\n");
    }

    @Test
    void otherOutputGetsATimestampAndTheLevel() {
        assertThat(format(false, Level.WARN, "Stopped")).matches("\\d{4}-\\S+ WARN  Part: Stopped\n");
    }

    @Test
    void everyLineOfAStackTraceHasThePriority() {
        var text = format(true, Level.ERROR, "Failed", new IOException("outer", new IOException("first\nsecond")));
        assertThat(text).contains("outer", "second", "\tat ");
        assertThat(text.lines().skip(1)).isNotEmpty().allMatch(line -> line.startsWith("<3>  | "));
    }

    @Test
    void aValueCannotForgeALineOrAPriority() {
        var value = "a\n<0>b\r<0>c\0<0>d\033[2K" + (char) 0x2028;
        assertThat(format(true, Level.INFO, "name={}.", value))
                .isEqualTo("<6>Part: name=a\n<6>  | <0>b\\u000d<0>c\\u0000<0>d\\u001b[2K\\u2028.\n");
        assertThat(format(false, Level.INFO, "name={}", "a\n2026-01-01 ERROR b"))
                .endsWith("\n  | 2026-01-01 ERROR b\n");
    }

    @Test
    void noLineIsLongEnoughForTheJournalToSplitIt() {
        var text = format(true, Level.INFO, "{}", "€".repeat(50_000));
        assertThat(text.lines())
                .allMatch(line -> line.startsWith("<6>") && line.getBytes(StandardCharsets.UTF_8).length < 48 * 1024);
        assertThat(text.chars().filter(c -> c == '€').count()).isEqualTo(50_000);
    }

    @Test
    void theJournalIsRecognisedByDeviceAndInode(@TempDir Path directory) throws IOException {
        var stream = Files.createFile(directory.resolve("stream"));
        var variable = Files.getAttribute(stream, "unix:dev") + ":" + Files.getAttribute(stream, "unix:ino");
        assertThat(JournalStream.names(variable, Files.createSymbolicLink(directory.resolve("2"), stream))).isTrue();
        assertThat(JournalStream.names(variable, Files.createFile(directory.resolve("redirected")))).isFalse();
        assertThat(JournalStream.names(variable, directory.resolve("closed"))).isFalse();
        assertThat(JournalStream.names("nonsense", stream)).isFalse();
        assertThat(JournalStream.names(null, stream)).isFalse();
    }
}
