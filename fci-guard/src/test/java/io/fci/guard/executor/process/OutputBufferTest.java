package io.fci.guard.executor.process;

import static io.fci.guard.executor.process.OutputBuffer.BLOCK_BYTES;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.executor.process.OutputBuffer.Batch;
import io.fci.guard.executor.process.OutputBuffer.Dropped;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OutputBufferTest {
    private static final OutputSource WEB = new OutputSource("orders", "web");
    private static final OutputSource DB = new OutputSource("orders", "db");
    private static final OutputSource QUIET = new OutputSource("billing", "web");
    private static final int PER_SOURCE = 4 * BLOCK_BYTES;
    private static final int TOTAL = 6 * BLOCK_BYTES;

    private final OutputBuffer buffer = new OutputBuffer(PER_SOURCE, TOTAL);

    private void print(OutputSource source, String text) {
        buffer.append(source, US_ASCII.encode(text));
    }

    private Batch take(OutputSource source) {
        return buffer.take(source, ByteBuffer.allocate(TOTAL));
    }

    private static String text(Batch batch) {
        return US_ASCII.decode(batch.bytes().duplicate()).toString();
    }

    private static String lines(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "line " + i + "\n").collect(Collectors.joining());
    }

    @Test
    void outputWithinTheLimitIsCompleteAndLeavesNothingBehind() throws InterruptedException {
        print(WEB, lines(0, 1_000));
        print(WEB, lines(1_000, 2_000) + "no end");
        assertThat(buffer.awaitPending(0)).containsExactly(WEB);
        var batch = take(WEB);
        assertThat(text(batch)).isEqualTo(lines(0, 2_000) + "no end");
        assertThat(batch.dropped()).isEqualTo(Dropped.NOTHING);
        buffer.finish(batch, true);
        assertThat(buffer.sources()).isEmpty();
    }

    @Test
    void theOldestLinesAreDroppedWholeAndCounted() {
        print(WEB, lines(0, 20_000));
        var batch = take(WEB);
        int dropped = (int) batch.dropped().lines();
        assertThat(text(batch)).isEqualTo(lines(dropped, 20_000)).hasSizeBetween(2 * BLOCK_BYTES, PER_SOURCE);
        assertThat(batch.dropped().bytes()).isEqualTo(lines(0, dropped).length());
    }

    @Test
    void theTotalLimitTakesFromTheLargestBacklog() {
        print(QUIET, "first\n");
        print(WEB, lines(0, 20_000));
        print(DB, lines(0, 20_000));
        print(QUIET, "second\n");
        var web = text(take(WEB));
        var db = text(take(DB));
        assertThat(text(take(QUIET))).isEqualTo("first\nsecond\n");
        assertThat(web).endsWith("line 19999\n");
        assertThat(db).endsWith("line 19999\n");
        assertThat(web.length() + db.length()).isLessThanOrEqualTo(TOTAL - BLOCK_BYTES);
    }

    @Test
    void aFailedWriteIsReportedWithTheNextOutput() {
        print(WEB, "a\nb\n");
        buffer.finish(take(WEB), false);
        print(WEB, "c\n");
        buffer.finish(take(WEB), false);
        print(WEB, "d\n");
        var batch = take(WEB);
        assertThat(batch.dropped()).isEqualTo(new Dropped(3, 6));
        assertThat(text(batch)).isEqualTo("d\n");
    }

    @Test
    void onlyLineBreaksCountAsLines() {
        var bytes = ByteBuffer.allocate(3 * 256 + 1);
        for (int value = 0; value < 256; value++) {
            bytes.put((byte) '\n').put((byte) value).put((byte) value);
        }
        buffer.append(WEB, bytes.put((byte) '\n').flip());
        buffer.finish(take(WEB), false);
        print(WEB, "next\n");
        assertThat(take(WEB).dropped()).isEqualTo(new Dropped(256 + 2 + 1, bytes.capacity()));
    }

    @Test
    void aWaiterWaitsForEarlierOutputOnly() {
        var calls = new AtomicInteger();
        buffer.afterWritten(WEB, calls::incrementAndGet);
        assertThat(calls).hasValue(1);
        print(WEB, "earlier\n");
        var batch = take(WEB);
        buffer.afterWritten(WEB, calls::incrementAndGet);
        print(WEB, "later\n");
        assertThat(calls).hasValue(1);
        buffer.finish(batch, true);
        assertThat(calls).hasValue(2);
    }
}
