package io.fci.copy.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.copy.driver.CopyFailure;
import io.fci.core.state.CopyPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The rules about a copy's files that need no server.
class PgFilesTest {
    private static final int SEGMENT_BYTES = 1 << 20;
    private static final int FORK = 200_000;

    @TempDir
    private Path parent;

    private Path database(Path directory, String identifier) throws IOException {
        Files.createDirectories(directory.resolve("global"));
        Files.writeString(directory.resolve("global/pg_control"), identifier);
        Files.writeString(directory.resolve("PG_VERSION"), "15");
        return directory;
    }

    private PgData data(String owner) {
        return new PgData(new PgLayout(parent.resolve("main"), parent, parent, 0), owner);
    }

    @Test
    void anIdCountsOnlyForItsGroupNodeAndDatabase() throws IOException {
        var main = database(parent.resolve("main"), "database");
        data("group n1").identify("c1");
        assertThat(data("group n1").id()).contains("c1");
        assertThat(data("group n2").mayErase()).isFalse();
        assertThat(data("other n1").mayErase()).isFalse();
        Files.createFile(main.resolve("backup_label"));
        assertThat(data("group n1").mayErase()).as("a restored backup").isFalse();
        Files.delete(main.resolve("backup_label"));
        database(main, "another!");
        assertThat(data("group n1").mayErase()).isFalse();
    }

    @Test
    void dataThatIsRestoredDuringARebuildIsSetAside() throws IOException, InterruptedException {
        var data = data("group n1");
        var replacement = new PgReplacement(data.volumes().layout(), data, List.of());
        for (var aside : List.of("main.before-fci", "main.before-fci.2")) {
            database(replacement.work, "database");
            PgData.deleteTree(parent.resolve("main"));
            Files.writeString(database(parent.resolve("main"), "database").resolve("mine"), aside);
            replacement.install();
            assertThat(parent.resolve(aside).resolve("mine")).hasContent(aside);
            assertThat(data.id()).as("before it has caught up").isEmpty();
        }
    }

    private Path segment(int timeline, int filled, long seed) throws IOException {
        var bytes = new byte[SEGMENT_BYTES];
        new Random(seed).nextBytes(bytes);
        Arrays.fill(bytes, filled, SEGMENT_BYTES, (byte) 0);
        return Files.write(parent.resolve("0000000" + timeline + "0000000000000003"), bytes);
    }

    private void fork(int timeline) throws IOException {
        Files.writeString(parent.resolve(PgTimelines.fileName(timeline)),
                "1\t0/" + Integer.toHexString(3 * SEGMENT_BYTES + FORK) + "\tno reason\n");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8_192, FORK - 1})
    void aPartlyStreamedSegmentOfAForkIsCompleted(int streamed) throws IOException {
        var old = segment(1, FORK, 1);
        var next = segment(3, streamed, 1);
        fork(3);
        new PgTimelines(parent).prepareStart();
        assertThat(next).hasSameBinaryContentAs(old);
    }

    /// Timeline 1 ends at the first offset in the segment, timeline 2 at the second, and so on.
    private Path history(int... ends) throws IOException {
        var text = new StringBuilder();
        for (int i = 0; i < ends.length; i++) {
            text.append("%d\t0/%X\tno reason\n\n".formatted(i + 1, 3 * SEGMENT_BYTES + ends[i]));
        }
        return Files.writeString(parent.resolve(PgTimelines.fileName(ends.length + 1)), text);
    }

    @Test
    void aForkIsCompletedAcrossATimelineWithoutWal() throws IOException {
        var old = segment(1, FORK, 1);
        var next = segment(3, 8_192, 1);
        history(FORK, FORK);
        new PgTimelines(parent).prepareStart();
        assertThat(next).hasSameBinaryContentAs(old);
    }

    @Test
    void anOlderForkOfTheHistoryIsCompletedToo() throws IOException {
        var old = segment(1, FORK, 1);
        var next = segment(2, 8_192, 1);
        history(FORK, 2 * FORK);
        new PgTimelines(parent).completeForkSegments(false);
        assertThat(next).hasSameBinaryContentAs(old);
    }

    @Test
    void aHistoryNamesNoTimelineThatTheReplayDidNotReach() throws IOException {
        var file = history(100, 2 * FORK, 3 * FORK, FORK);
        segment(5, FORK, 1);
        new PgTimelines(parent).prepareStart();
        assertThat(PgTimelines.ancestors(Files.readString(file))).containsExactly(
                new CopyPosition(1, 3 * SEGMENT_BYTES + 100), new CopyPosition(2, 3 * SEGMENT_BYTES + FORK));
    }

    @Test
    void aHistoryNamesNoTimelineWithoutWal() throws IOException {
        var file = history(100, FORK, FORK);
        new PgTimelines(parent).correctHistory(4);
        assertThat(PgTimelines.ancestors(Files.readString(file))).containsExactly(
                new CopyPosition(1, 3 * SEGMENT_BYTES + 100), new CopyPosition(2, 3 * SEGMENT_BYTES + FORK));
    }

    @Test
    void twoHistoriesDivergeWhereTheFirstLeavesTheirCommonTimeline() throws IOException {
        history(FORK);
        segment(2, FORK, 1);
        var timelines = new PgTimelines(parent);
        var fork = new CopyPosition(1, 3 * SEGMENT_BYTES + FORK);
        var later = new CopyPosition(2, 5 * SEGMENT_BYTES);

        assertThat(timelines.divergence(List.of(fork), 2)).isEqualTo(new CopyPosition(2, Long.MAX_VALUE));
        assertThat(timelines.divergence(List.of(fork, later), 4)).isEqualTo(later);
        assertThat(timelines.divergence(List.of(fork), 3)).as("a sibling").isEqualTo(fork);
        assertThat(timelines.divergence(List.of(new CopyPosition(1, 100)), 2)).as("another timeline 2")
                .isEqualTo(new CopyPosition(1, 100));
    }

    @Test
    void anAbandonedTimelineIsNoRecoveryTarget() throws IOException {
        var timelines = new PgTimelines(parent);
        var old = segment(1, FORK, 1);
        segment(2, 8_192, 1);
        fork(2);
        timelines.abandonAfter(1);
        timelines.prepareStart();
        assertThat(timelines.newest()).isEqualTo(1);
        assertThat(old).exists();
    }

    @Test
    void aSegmentThatIsNoPartOfTheOldOneStays() throws IOException {
        segment(1, FORK, 1);
        var before = Files.readAllBytes(segment(2, 8_192, 2));
        fork(2);
        new PgTimelines(parent).prepareStart();
        assertThat(parent.resolve("000000020000000000000003")).hasBinaryContent(before);
    }

    @Test
    void aStartForgetsTimelinesWithoutWal() throws IOException {
        var timelines = new PgTimelines(parent);
        segment(3, FORK, 1);
        fork(3);
        fork(5);
        timelines.skipTo(8);
        timelines.prepareStart();
        assertThat(timelines.newest()).isEqualTo(3);
        assertThat(parent.resolve(PgTimelines.fileName(2))).isEmptyFile();
    }

    @Test
    void aVolumeOfTheFstabIsMissedOnlyForPathsOnIt() throws IOException {
        var fstab = Files.writeString(parent.resolve("fstab"),
                "# a /x ext4\n\nb /no/my\\040wal xfs nofail 0 2\nc none swap sw\nd /cd udf ro,noauto\n");
        var point = Path.of("/no/my wal");
        assertThat(HostMounts.configured(fstab)).containsExactly(point);
        assertThat(new HostMounts(List.of(Path.of("/no"))).lacks(point, point.resolve("15"))).isTrue();
        assertThat(new HostMounts(List.of(Path.of("/no"))).lacks(point, Path.of("/no/my wal2"))).isFalse();
        assertThat(new HostMounts(List.of(point)).lacks(point, point.resolve("15"))).isFalse();
    }

    @Test
    void aMemberIsNotClonedOntoWhatLiesUnderAMissingVolume() throws IOException {
        var data = data("group n1");
        var layout = data.volumes().layout();
        var primary = new PgSource(15, 0, List.of(),
                new VolumeList("group n2", Map.of(new PgVolume(layout.data(), VolumeList.DATA), parent.toRealPath())));

        assertThat(PgReplacement.prepare(layout, data, primary, false).volumes()).isEmpty();
        assertThatThrownBy(() -> PgReplacement.prepare(layout, data, primary, true))
                .hasMessageContaining("is not mounted");
        Files.createFile(Files.createDirectory(layout.home()).resolve("accept-mounts"));
        assertThat(PgReplacement.prepare(layout, data, primary, true).volumes()).isEmpty();
    }

    @Test
    void aDamagedListOrSlotNeverCrashesItsReader() {
        var list = new VolumeList("group n1",
                Map.of(new PgVolume(Path.of("/a b/%+\n"), PgVolume.WAL), Path.of("/a b")));
        var text = list.text();
        assertThat(VolumeList.parse(text)).isEqualTo(list);
        for (int at = 0; at < text.length(); at++) {
            assertThat(VolumeList.parse(text.substring(0, at) + "%0" + text.substring(at)).mounts()).hasSizeLessThan(2);
            assertThat(SlotFile.parse(new byte[8 * at])).isEmpty();
        }
    }

    @Test
    void onlyATestedMajorVersionPasses() throws CopyFailure, IOException, InterruptedException {
        var program = parent.resolve("postgres");
        var layout = new PgLayout(parent.resolve("main"), parent, parent, 0);
        Files.writeString(program, "#!/bin/sh\necho 'postgres (PostgreSQL) 18.6'\n").toFile().setExecutable(true);
        PgVersions.requireTested(layout);

        Files.writeString(program, "#!/bin/sh\necho 'postgres (PostgreSQL) 99beta1'\n");
        assertThatThrownBy(() -> PgVersions.requireTested(layout)).hasMessageContainingAll("PostgreSQL 99",
                "allow_untested_version");
    }
}
