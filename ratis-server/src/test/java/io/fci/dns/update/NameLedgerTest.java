package io.fci.dns.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NameLedgerTest {
    @TempDir
    private Path data;

    @Test
    void aStalledWriteHoldsNothingBackAndLosesNoChange() throws InterruptedException {
        var stalled = new ArrayDeque<Runnable>();
        var ledger = new NameLedger(data, stalled::add);
        ledger.update(Map.of("a.fci.test", "1"));
        assertThat(ledger.save()).isEmpty();
        ledger.update(Map.of("b.fci.test", "2"));
        assertThat(ledger.save()).isEmpty();
        assertThat(stalled).hasSize(1);

        stalled.remove().run();
        ledger.save();
        stalled.remove().run();
        assertThat(new NameLedger(data, Runnable::run).update(Map.of())).extracting(NameLedger.Entry::name)
                .containsExactly("a.fci.test", "b.fci.test");
    }

    @Test
    void aFailedWriteIsReportedAndRepeated() throws IOException, InterruptedException {
        var missing = data.resolve("missing");
        var ledger = new NameLedger(missing, Runnable::run);
        ledger.update(Map.of("a.fci.test", "1"));
        assertThat(ledger.save()).isPresent();
        Files.createDirectory(missing);
        assertThat(ledger.save()).isEmpty();
        assertThat(missing.resolve(NameLedger.FILE)).hasContent("a.fci.test 1");
    }
}
