package io.fci.copy.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.testing.Installation;
import io.fci.copy.testing.ServerTest;
import io.fci.copy.testing.TestCopy;
import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.CopyStatus;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.NodeWarning;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A Redis server that answers with an error is alive.
@ServerTest
class RedisRefusalTest {
    @RegisterExtension
    private final RedisGroup group = new RedisGroup();
    private final TestCopy n1 = group.addCopy();

    private CopyStatus awaitFault(CopyFacts.Fault fault) throws Exception {
        var status = n1.await("reports " + fault, each -> each.details().facts().has(fault));
        assertThat(n1.statuses()).allMatch(each -> each.trouble().isEmpty());
        return status;
    }

    @ParameterizedTest
    @CsvSource({"requirepass, changed", "maxclients, 1"})
    void theDriverKeepsItsConnection(String setting, String value) throws Exception {
        group.set(n1, "requirepass " + TestCopy.PASSWORD);
        group.start(n1, "key");
        group.call(n1, "CONFIG", "SET", setting, value);
        assertThat(n1.seal().details().end()).isPresent();
        assertThat(n1.statuses()).allMatch(each -> each.trouble().isEmpty());
    }

    @Test
    void aServerWithoutAFreeConnectionWarns() throws Exception {
        group.start(n1, "key");
        group.call(n1, "CONFIG", "SET", "maxclients", "1");
        var status = n1.await("warns", each -> each.warnings().stream()
                .anyMatch(warning -> warning.kind() == NodeWarning.Kind.CONNECTIONS_EXHAUSTED));
        assertThat(status.trouble()).isEmpty();
    }

    @Test
    void aSilentServerHangsOnlyIfItUsesNoCpu() throws Exception {
        // The script then blocks the server as a slow command does, without the reply BUSY.
        group.set(n1, "lua-time-limit 3600000");
        group.start(n1, "key");
        var pid = group.info(n1, "process_id");
        var command = new BackgroundJob<>(() -> group.call(n1, "EVAL", "while true do end", "0"), () -> {});
        try {
            assertThat(awaitFault(CopyFacts.Fault.REFUSES_FCI).details().note()).contains("long command");
            Installation.run("kill", "-STOP", pid);
            n1.await("hangs", status -> !status.trouble().isEmpty());
        } finally {
            command.cancel();
            n1.crash();
        }
    }

    /// Redis then answers one request per round, as it does while it loads a large dump. The daemon would kill a copy
    /// that is silent for the sum of a step's requests.
    @Test
    void theCopyKeepsReportingWhileEachAnswerIsSlow() throws Exception {
        // Its stop then takes several requests, all of them slow.
        group.set(n1, "enable-debug-command yes", "save \"\"");
        group.start(n1, "key");
        group.call(n1, "ACL", "SETUSER", "default", "-client|kill");
        // With two clients, one always has a command waiting.
        var other = new BackgroundJob<>(() -> group.call(n1, "-r", "-1", "DEBUG", "SLEEP", "1"), () -> {});
        try {
            group.call(n1, "DEBUG", "SLEEP", "1");
            for (int i = 0; i < 3; i++) {
                int before = n1.statuses().size();
                group.call(n1, "-r", "3", "DEBUG", "SLEEP", "1");
                assertThat(n1.statuses()).hasSizeGreaterThan(before).allMatch(each -> each.trouble().isEmpty());
            }
            n1.stop();
            assertThat(n1.statuses()).as("what extends the time for a stop").anyMatch(CopyStatus::saving);
        } finally {
            other.cancel();
            n1.crash();
        }
    }

    @Test
    void aDemotionNeedsNoChannel() throws Exception {
        group.start(n1, "key");
        group.call(n1, "ACL", "SETUSER", "default", "resetchannels");
        assertThat(n1.seal().details().end()).isPresent();
    }

    @Test
    void aPrimaryThatRefusesItsDemotionSavesAndStops() throws Exception {
        group.start(n1, "unsaved");
        group.call(n1, "ACL", "SETUSER", "default", "-info", "-replicaof");
        awaitFault(CopyFacts.Fault.REFUSES_FCI);
        n1.order(new CopyGoal.Seal());
        n1.awaitExit();
        n1.start().seal();
        assertThat(group.keys(n1)).containsExactly("unsaved");
    }

    @ParameterizedTest
    @CsvSource({"min-replicas-to-write, 1", "maxmemory, 1"})
    void aPrimaryThatRefusesWritesSaysWhy(String setting, String value) throws Exception {
        group.start(n1, "key");
        group.call(n1, "CONFIG", "SET", setting, value);
        assertThat(awaitFault(CopyFacts.Fault.REFUSES_WRITES).details().facts().remarks()).contains(setting);
    }

    @Test
    void aFailedSnapshotIsAFaultOfTheHost() throws Exception {
        group.start(n1, "key");
        Files.createDirectories(n1.disk.resolve("dump.rdb/in the way"));
        group.call(n1, "BGSAVE");
        assertThat(awaitFault(CopyFacts.Fault.CANNOT_STORE).details().cannotStore()).isTrue();
    }

    @Test
    void aSlowSaveIsReportedAsProgress() throws Exception {
        group.set(n1, "rdb-key-save-delay 5000", "rdbcompression no", "daemonize yes");
        group.start(n1, "key");
        assertThat(n1.status().details().facts().remarks()).isEqualTo("FCI overrides daemonize");
        group.call(n1, "EVAL", "for i = 1, 600 do redis.call('set', i, string.rep('x', 5000)) end", "0");
        n1.stop();
        assertThat(n1.statuses()).anyMatch(CopyStatus::saving);
    }

    @Test
    void copiesReplicateWithTlsAlone() throws Exception {
        var n2 = group.addCopy();
        var key = n1.directory.resolve("key");
        var certificate = n1.directory.resolve("certificate");
        Installation.run(Installation.asUser(), "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj",
                "/CN=cache", "-keyout", key, "-out", certificate);
        for (var copy : List.of(n1, n2)) {
            group.set(copy, "port 0", "tls-port " + group.port(), "tls-replication yes", "tls-key-file " + key,
                    "tls-cert-file " + certificate, "tls-ca-cert-file " + certificate);
        }
        group.adoptAndPromote(n1);
        n2.start().order(group.follow());
        n2.awaitIdOtherThan("");
        group.awaitPrimary("lists its replica", primary -> primary.followers().size() == 1);
    }
}
