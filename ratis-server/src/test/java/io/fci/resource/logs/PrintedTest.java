package io.fci.resource.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.time.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrintedTest {
    @TempDir
    Path data;

    private Path file;
    private Printed printed;

    @BeforeEach
    void begin() throws IOException {
        file = data.resolve("output/orders/web.log");
        Files.createDirectories(file.getParent());
        printed = new Printed(data, new SystemClock(), Duration.ofMinutes(1));
    }

    private void print(byte[] bytes) throws IOException {
        Files.write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private void print(String text) throws IOException {
        print(text.getBytes());
    }

    /// As the guard does when the file has grown.
    private void cut() throws IOException {
        Files.copy(file, file.resolveSibling("web.log.new"));
        Files.newByteChannel(file, StandardOpenOption.WRITE).truncate(0).close();
        Files.move(file.resolveSibling("web.log.new"), file.resolveSibling("web.log.1"));
    }

    private String words() {
        return printed.lastWords("orders", "web", text -> text.replace("secret", "***")).join();
    }

    @Test
    void whoPrintsNothingHasNoLastWords() throws IOException {
        printed.starts("orders", "web");
        assertThat(words()).isEmpty();
        print("\n \n");
        assertThat(words()).isEmpty();
    }

    @Test
    void aStartDoesNotWaitForAStalledDiskAndIsRecordedLater() throws IOException {
        var stalled = new ArrayList<Runnable>();
        printed = new Printed(data, new SystemClock(), Duration.ofMillis(1), stalled::add);
        print("earlier\n");
        printed.starts("orders", "web");
        stalled.forEach(Runnable::run);
        print("own\n");
        var excerpts = printed.read("orders", List.of(new OutputQuery("web", new OutputQuery.From.Start())));
        assertThat(excerpts.getFirst().lines()).containsExactly("own");
    }

    @Test
    void theDelayedOutputOfAnEarlierProcessIsNotQuoted() throws IOException {
        printed.starts("orders", "web");
        print("ocf-exit-reason:an old reason\n\nfci-next-process: any text\n");
        assertThat(words()).isEmpty();
        print("own\n");
        assertThat(words()).isEqualTo("; last output: own");
    }

    @Test
    void whatAnOcfAgentGivesAsItsReasonIsAllThatCounts() throws IOException {
        printed.starts("orders", "web");
        print("ocf-exit-reason:no such file\nDummy: ERROR: no such file\n");
        assertThat(words()).isEqualTo(": no such file");
    }

    @Test
    void onlyTheLastLinesCount() throws IOException {
        printed.starts("orders", "web");
        print("1\n2\n3\n\n4\nno end of a line");
        assertThat(words()).isEqualTo("; last output: 3 / 4 / no end of a line");
    }

    @Test
    void whatNotEverybodyMayReadIsTakenOutBeforeItIsCut() throws IOException {
        printed.starts("orders", "web");
        print("secret" + "x".repeat(294) + "\n");
        assertThat(words()).isEqualTo("; last output: ***" + "x".repeat(294));
    }

    @Test
    void theFileMayBeCutAfterTheStart() throws IOException {
        print("an earlier process\n");
        printed.starts("orders", "web");
        print("first\n");
        cut();
        assertThat(words()).isEqualTo("; last output: first");
        print("and a second line that makes the file longer than it was\n");
        assertThat(words()).isEqualTo(
                "; last output: first / and a second line that makes the file longer than it was");
    }

    @Test
    void veryMuchAndWhatIsNoTextIsShortAndReadable() throws IOException {
        printed.starts("orders", "web");
        print("x".repeat(5_000_000));
        print(new byte[]{'\n', 'a', (byte) 0xff, 0, 27, '[', '3', '1', 'm', 'r', 'e', 'd', 27, '[', '0', 'm',
                (byte) 0xc2, (byte) 0x9b, '\r', '\n'});
        assertThat(words()).startsWith("; last output: ...xxx").endsWith("xxx / a\uFFFDred").hasSizeLessThan(330);
    }

    @Test
    void whatIsReadMayBeginWithinASecret() throws IOException {
        printed.starts("orders", "web");
        print("secret" + "\n".repeat((16 << 10) - 3));
        assertThat(words()).isEmpty();
    }

    /// Half of a character would be another one in every log.
    @Test
    void noCharacterIsCut() throws IOException {
        printed.starts("orders", "web");
        print("\uD83D\uDE00".repeat(1_000));
        assertThat(words()).isEqualTo("; last output: ..." + "\uD83D\uDE00".repeat(148));
    }

    @Test
    void ofALineWithoutEndTheEndIsShown() throws IOException {
        print("x".repeat(3_000_000) + "!");
        var shown = printed.read("orders", List.of(new OutputQuery("web", new OutputQuery.From.Last(10)))).getFirst();
        assertThat(shown.lines()).singleElement().asString().endsWith("xxx!").hasSize(1 << 20);
        print("\n1\n");
        var next = printed.read("orders", List.of(new OutputQuery("web", new OutputQuery.From.Place(shown.place()))));
        assertThat(next.getFirst().lines()).contains("1");
    }
}
