package io.fci.copy.program;

import static io.fci.copy.testing.DiskStep.Operation.RENAME;
import static io.fci.core.state.CopyReport.Phase.STANDBY;
import static io.fci.core.state.CopyReport.Phase.STARTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.testing.Await;
import io.fci.copy.testing.Installation;
import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.CopyStatus;
import io.fci.core.state.FinalPosition.Persistence;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The roles and the files of Redis copies.
class RedisDriverTest extends RedisFixture {
    /// Otherwise Valkey 9.1 turns the dump that it has received into its append-only file, in one step.
    private static final String REWRITE_AFTER_CLONE = "aof-use-rdb-preamble no";

    /// If root runs the test, the dump belongs to root, so that the driver can rename it but cannot link it.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDumpThatTheServerHasNotLoadedIsSetAside(boolean hasKeys) throws Exception {
        group.start(n1, "replicated");
        group.use(RedisGroup.Persistence.APPEND_ONLY, n2);
        var dump = n2.disk.resolve("dump.rdb");
        if (hasKeys) {
            group.createData(n2, "earlier");
            Files.delete(dump);
        }
        Files.writeString(dump, "not loaded");
        group.attach(n2.start());
        assertThat(group.dumpsSetAside(n2)).contains("not loaded").filteredOn(each -> each.contains("earlier"))
                .hasSize(hasKeys ? 1 : 0);
    }

    @Test
    void aCloneHasNoIdWhileItsAppendOnlyFileHasTheOldData() throws Exception {
        group.start(n1, "replicated");
        group.use(RedisGroup.Persistence.APPEND_ONLY, n2);
        group.set(n2, REWRITE_AFTER_CLONE);
        group.createData(n2, "earlier");
        try (var rewrite = n2.hold(step -> step.is(RENAME, "temp-rewriteaof-bg-.*"))) {
            n2.start().order(group.follow());
            rewrite.awaitHeld();
            n2.settle();
            n2.crash();
        }
        var found = n2.start().seal().dataId();
        assertThat(group.keys(n2)).containsExactly("earlier");
        assertThat(found).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"APPEND_ONLY, temp-rewriteaof-bg-.*, append-only file", "DISKLESS_LOAD, dump.rdb, dump"})
    void aCloneThatCannotStoreItsDataStreamsAndSaysSo(RedisGroup.Persistence persistence, String file, String name)
            throws Exception {
        group.start(n1, "first");
        group.use(persistence, n2);
        group.set(n2, REWRITE_AFTER_CLONE);
        var permissions = Files.getPosixFilePermissions(n2.disk);
        try {
            try (var write = n2.hold(step -> step.is(RENAME, file))) {
                n2.start().order(group.follow());
                write.awaitHeld();
                group.put(n1, "second");
                Await.until("the clone streams", () -> group.keys(n2).contains("second"));
                Files.setPosixFilePermissions(n2.disk, PosixFilePermissions.fromString("r-x------"));
            }
            assertThat(n2.await("names the file", status -> status.details().note().contains(name)).dataId()).isEmpty();
        } finally {
            Files.setPosixFilePermissions(n2.disk, permissions);
        }
        group.awaitCaughtUp(n2);
        n2.await("has no problem", status -> status.details().note().isEmpty());
    }

    @Test
    void aServerThatStopsAnsweringForAWhileIsNotClonedAgain() throws Exception {
        group.start(n1, "replicated");
        group.use(RedisGroup.Persistence.APPEND_ONLY, n2);
        group.set(n2, REWRITE_AFTER_CLONE);
        try (var rewrite = n2.hold(step -> step.is(RENAME, "temp-rewriteaof-bg-.*"))) {
            n2.start().order(group.follow());
            rewrite.awaitHeld();
            var server = group.info(n2, "process_id");
            Installation.run("kill", "-STOP", server);
            n2.await("reports the silence", status -> status.details().note().contains("does not answer"));
            int reports = n2.statuses().size();
            n2.await("has timed out again", _ -> n2.statuses().size() > reports);
            Installation.run("kill", "-CONT", server);
        }
        group.awaitCaughtUp(n2);
        assertThat(group.info(n1, "sync_full")).isEqualTo("1");
    }

    @Test
    void aCloneThatOverflowsThePrimarysBufferNamesTheLimitAndEndsOnceItIsRaised() throws Exception {
        group.start(n1, "replicated");
        group.call(n1, "CONFIG", "SET", "client-output-buffer-limit", "replica 1mb 0 0", "rdb-key-save-delay",
                "3000000");
        n2.start().order(group.follow());
        Await.until("the primary has dropped the clone, which points to it", () -> {
            var remarks = n2.status().details().facts().remarks();
            // From Redis 7.2, an attempt that is dropped at once is too short to be seen.
            if (remarks.contains("receiving all")) {
                group.call(n1, "EVAL", "redis.call('set', 'large', string.rep('x', 2000000))", "0");
            }
            return remarks.contains("client-output-buffer-limit");
        });
        assertThat(Integer.parseInt(group.info(n1, "sync_full"))).isGreaterThan(1);
        group.call(n1, "CONFIG", "SET", "client-output-buffer-limit", "replica 256mb 0 0", "rdb-key-save-delay", "0");
        group.awaitCaughtUp(n2);
        assertThat(group.keys(n2)).containsExactlyInAnyOrder("replicated", "large");
    }

    @Test
    void aSaveThatRedisKillsDoesNotCount() throws Exception {
        group.start(n1, "replicated");
        group.use(RedisGroup.Persistence.DISKLESS_LOAD, n2);
        group.createData(n2, "earlier");
        n2.start().seal();
        try (var save = n2.hold(step -> step.is(RENAME, "dump.rdb")
                && Files.exists(n2.disk.resolve("dump.rdb.before-fci")))) {
            n2.order(group.follow());
            save.awaitHeld();
            // A second full synchronisation kills the save, and leaves its status at "ok".
            group.call(n2, "REPLICAOF", "NO", "ONE");
            group.call(n2, "REPLICAOF", n1.address, group.info(n1, "tcp_port"));
            Await.until("the clone streams again", () -> group.info(n2, "master_link_status").equals("up"));
        }
        n2.awaitIdOtherThan("");
        n2.crash();
        n2.start().seal();
        assertThat(group.keys(n2)).containsExactly("replicated");
    }

    @Test
    void aServerThatServesNoStaleDataHasItsKeysSetAside() throws Exception {
        group.start(n1, "replicated");
        group.createData(n2, "earlier");
        n2.start().seal();
        group.call(n2, "CONFIG", "SET", "replica-serve-stale-data", "no");
        group.attach(n2);
        assertThat(group.dumpsSetAside(n2)).singleElement().asString().contains("earlier");
        assertThat(group.call(n2, "CONFIG", "GET", "replica-serve-stale-data")).endsWith("no");
    }

    @Test
    void thePartialDumpsOfACrashAreDeleted() throws Exception {
        group.start(n1, "replicated");
        // No process has this pid.
        var abandoned = List.of("temp-9999999.rdb", "temp-1700000000.9999999.rdb", "temp-rewriteaof-bg-9999999.aof");
        var kept = List.of("temp-" + ProcessHandle.current().pid() + ".rdb", "temp-20240101.rdb");
        for (var name : Stream.concat(abandoned.stream(), kept.stream()).toList()) {
            Files.writeString(n2.disk.resolve(name), "partial");
        }
        group.attach(n2.start());
        assertThat(abandoned).allSatisfy(name -> assertThat(n2.disk.resolve(name)).doesNotExist());
        assertThat(kept).allSatisfy(name -> assertThat(n2.disk.resolve(name)).exists());
        assertThat(group.call(n2, "CONFIG", "GET", "replica-lazy-flush")).endsWith("yes");
    }

    @Test
    void aRestartedStandbySaysThatItIsBehindUntilItStreams() throws Exception {
        group.start(n1, "replicated");
        group.attach(n2.start());
        n2.crash();
        group.attach(n2.start());
        n2.await("streams", status -> !status.details().catchingUp());
        var standby = n2.statuses().stream().filter(status -> status.phase() == STANDBY).toList();
        assertThat(standby.getFirst().details().catchingUp()).isTrue();
        assertThat(standby).allSatisfy(
                status -> assertThat(status.details().note().isEmpty()).isNotEqualTo(status.details().catchingUp()));
    }

    @Test
    void aDemotionUnderWritesLeavesOnlyAStreamingStandbyAtTheFinalPosition() throws Exception {
        var n3 = group.addCopy();
        group.start(n1, "first");
        group.attach(n2.start());
        group.attach(n3.start());
        n3.seal();
        var writer = new BackgroundJob<>(() -> Installation.attempt("redis-cli", "-e", "-h", n1.address, "-p",
                group.port(), "-r", "-1", "INCR", "count"), () -> {});
        try {
            Await.until("the writer runs", () -> group.keys(n2).contains("count"));
            var end = n1.seal().details().end().orElseThrow();
            assertThat(end.isReachedBy(n2.seal().offer().orElseThrow())).isTrue();
            assertThat(end.isReachedBy(n3.seal().offer().orElseThrow())).isFalse();
            assertThat(group.call(n2, "GET", "count")).isEqualTo(group.call(n1, "GET", "count"));
            assertThat(group.call(n1, "SET", "late", "")).startsWith("READONLY");
        } finally {
            writer.cancel();
        }
    }

    @Test
    void aPrimaryThatLeavesItsNodeWaitsForAStandbyToReconnect() throws Exception {
        group.start(n1, "first");
        group.attach(n2.start());
        n2.seal();
        group.put(n1, "last");
        // A primary that is being demoted no longer reports its fork.
        var follow = group.follow();
        n1.needed = true;
        n1.order(new CopyGoal.Seal());
        n1.await("asks for more time", CopyStatus::saving);
        n2.order(follow);
        assertSuccessorHasTheLastWrite();
    }

    @Test
    void aRestartOfTheOnlyStandbyDoesNotEndAHandover() throws Exception {
        group.start(n1, "first");
        group.attach(n2.start());
        var follow = group.follow();
        n2.crash();
        group.put(n1, "last");
        n1.needed = true;
        n1.order(new CopyGoal.Seal());
        n1.await("waits for the handover", CopyStatus::saving);
        n1.needed = false;
        n1.order(new CopyGoal.Seal());
        n2.start().order(follow);
        assertSuccessorHasTheLastWrite();
    }

    @Test
    void aShutdownExtendsTheWaitOfADemotionThatHasBegun() throws Exception {
        group.start(n1, "first");
        group.attach(n2.start());
        group.call(n2, "CLIENT", "PAUSE", "600000", "WRITE");
        group.put(n1, "last");
        n1.order(new CopyGoal.Seal());
        Await.until("the demotion waits", () -> group.call(n1, "INFO", "commandstats").contains("cmdstat_publish"));
        n1.needed = true;
        n1.order(new CopyGoal.Seal());
        n1.await("waits for the handover", CopyStatus::saving);
        group.call(n2, "CLIENT", "UNPAUSE");
        assertSuccessorHasTheLastWrite();
    }

    @ParameterizedTest
    @CsvSource({"SNAPSHOTS, AT_STOP", "APPEND_ONLY, AT_STOP", "NONE, NONE"})
    void aFormerPrimarySaysWhetherItKeepsItsDataThroughAStop(RedisGroup.Persistence setting, Persistence expected)
            throws Exception {
        group.use(setting, n1);
        group.start(n1, "first");
        group.attach(n2.start());
        group.put(n1, "last");
        var end = n1.seal().details().end().orElseThrow();
        assertThat(end.persistence()).isEqualTo(expected);
        n1.stop();
        long offset = n1.start().seal().offer().orElseThrow().position().offset();
        assertThat(group.keys(n1).contains("last")).isEqualTo(expected != Persistence.NONE);
        assertThat(expected != Persistence.AT_STOP || offset == end.position().offset()).as("offset " + offset)
                .isTrue();
    }

    @Test
    void aRepeatedCloneDoesNotSetThePrimarysDataAside() throws Exception {
        group.start(n1, "replicated");
        group.use(RedisGroup.Persistence.APPEND_ONLY, n2);
        group.set(n2, REWRITE_AFTER_CLONE);
        try (var rewrite = n2.hold(step -> step.is(RENAME, "temp-rewriteaof-bg-.*"))) {
            n2.start().order(group.follow());
            rewrite.awaitHeld();
            assertThat(n2.seal().dataId()).isEmpty();
        }
        group.attach(n2);
        assertThat(group.dumpsSetAside(n2)).isEmpty();
    }

    @Test
    void aDisklessCloneWithoutPersistenceLeavesNoDumpToLoad() throws Exception {
        group.start(n1, "replicated");
        group.use(RedisGroup.Persistence.DISKLESS_LOAD, n2);
        group.createData(n2, "earlier");
        n2.start().seal();
        group.call(n2, "CONFIG", "SET", "save", "");
        group.attach(n2);
        assertThat(n2.disk.resolve("dump.rdb")).doesNotExist();
        assertThat(group.dumpsSetAside(n2)).singleElement().asString().contains("earlier");
    }

    @Test
    void aMoveKeepsTheKeysAndTheIds() throws Exception {
        group.start(n1, "first");
        group.attach(n2.start());
        var ids = List.of(n1.dataId(), n2.dataId());
        n1.seal();
        assertThat(group.call(n1, "SET", "late", "")).startsWith("READONLY");
        group.promote(n2);
        group.put(n2, "second");
        group.attach(n1);
        assertThat(group.keys(n1)).containsExactly("first", "second");
        assertThat(List.of(n1.dataId(), n2.dataId())).isEqualTo(ids);
    }

    @Test
    void aSealedCopyReceivesNothing() throws Exception {
        group.start(n1, "first");
        group.attach(n2.start());
        n2.seal();
        group.put(n1, "second");
        n2.settle();
        assertThat(group.keys(n2)).containsExactly("first");
    }

    @Test
    void aRestartedPrimaryIsAStandbyDespiteItsOldOrder() throws Exception {
        group.start(n1, "first");
        n1.crash();
        n1.start().order(group.lead(List.of()));
        n1.await("has started", status -> status.phase() != STARTING);
        assertThat(n1.settle().phase()).isEqualTo(STANDBY);
        assertThat(group.call(n1, "SET", "late", "")).startsWith("READONLY");
    }

    @Test
    void anUntestedVersionIsAdoptedOnlyIfTheGroupAllowsItAndThenKeepsRunning() throws Exception {
        group.createData(n1, "earlier");
        group.useUntestedVersion(n1.directory);
        n1.start().orderAdoption();
        assertThat(n1.awaitExit()).containsPattern("(Redis|Valkey) 1;.*allow_untested_version");
        assertThat(n1.disk.resolve(RedisVerbs.ID_FILE)).doesNotExist();

        n1.requiresTestedVersion = false;
        n1.start().adopt();
        n1.stop();
        n1.requiresTestedVersion = true;
        group.promote(n1.start());
        assertThat(group.keys(n1)).containsExactly("earlier");
        assertThat(n1.status().details().facts().remarks()).contains("has not been tested");
    }

    @Test
    void aDiskFromAnotherNodeHasNoId() throws Exception {
        n1.start().adopt();
        n1.stop();
        n2.restore(n1.snapshot());
        assertThat(n2.start().seal().dataId()).isEmpty();
    }

    private void assertSuccessorHasTheLastWrite() throws Exception {
        var end = n1.seal().details().end().orElseThrow();
        assertThat(end.isReachedBy(n2.seal().offer().orElseThrow())).isTrue();
        assertThat(group.keys(n2)).contains("last");
    }
}
