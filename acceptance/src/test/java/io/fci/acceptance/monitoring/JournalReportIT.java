package io.fci.acceptance.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.DebianMachines;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `fci report` where the log is in the journal, which the daemon's user cannot read.
@Tag("packages")
class JournalReportIT {
    @Test
    void theReportHasTheJournalFromBeforeARestart() throws IOException {
        try (var machines = DebianMachines.up(1)) {
            machines.install();
            machines.cluster("relaxed");
            machines.on("n1", "logger another-service; systemctl restart fci").orFail();
            machines.awaitNodes();
            // The journal attributes this line to fci.service, like that of a database which logs to syslog.
            machines.on("n1", "{ echo '#!/bin/sh'; echo '{ echo child-syslog; sleep 3; } | logger'; }"
                    + " > /usr/local/bin/child;"
                    + " chmod 755 /usr/local/bin/child; fci notify add child --program /usr/local/bin/child"
                    + " && fci notify test child").orFail();
            assertThat(machines.on("n1", "journalctl --sync; journalctl -u fci").orFail().out())
                    .contains("child-syslog");
            assertThat(machines.on("n1", "fci report /tmp/report.zip").orFail().err()).doesNotContain("Incomplete");
            var archive = Base64.getMimeDecoder().decode(machines.on("n1", "base64 /tmp/report.zip").orFail().out());
            assertThat(logIn(archive)).contains("fci-guard: ").containsPattern("(?s) serves .* serves ")
                    .contains("Stopping fci.service").doesNotContain("another-service", "child-syslog");
        }
    }

    private static String logIn(byte[] archive) throws IOException {
        try (var zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.getName().endsWith("/n1/fci.log")) {
                    return new String(zip.readAllBytes(), StandardCharsets.UTF_8);
                }
            }
        }
        throw new AssertionError("the report has no log");
    }
}
