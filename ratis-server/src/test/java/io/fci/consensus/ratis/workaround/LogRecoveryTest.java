package io.fci.consensus.ratis.workaround;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Logs are written by Ratis, damaged, recovered, and loaded by Ratis.
class LogRecoveryTest {
    private static final Set<String> PEERS = Set.of("n2", "n3");
    private static final UUID BOOT = new UUID(0, 1);
    private static final UUID NEXT_BOOT = new UUID(0, 2);
    private static final int SECTOR = LogFiles.SECTOR;

    @TempDir
    Path data;

    private Path current;

    private enum Fault {
        NONE, ZEROED_SECTOR, RANDOM_SECTOR, FLIPPED_BIT, ZEROED_TAIL, TRUNCATED_FILE
    }

    @BeforeEach
    void createEmptyLog() throws IOException {
        FileUtils.deleteFully(data.resolve("group"));
        current = Files.createDirectories(data.resolve("group/current"));
        Files.writeString(current.resolve("raft-meta"), "term=3\nvotedFor=n2\n");
    }

    @Test
    void aLargeEntryFollowedByPaddingOpens() throws IOException {
        var entries = List.of(LogFiles.entry(1, 0, new byte[300_000]));
        var file = LogFiles.write(current, entries, true);
        assertThatThrownBy(() -> LogSegment.readSegmentFile(file.toFile(),
                LogSegmentPath.matchLogSegment(file).getStartEnd(), SizeInBytes.valueOf("512KB"),
                CorruptionPolicy.EXCEPTION, null, null)).as("the defect in Ratis").hasMessageContaining("invalid mark");
        try (var recovery = LogRecovery.run(current, PEERS, BOOT)) {
            assertThat(recovery.missingEntries()).isEmpty();
        }
        assertThat(load(-1)).isEqualTo(entries);
    }

    @Test
    void aHoleIsDetectedWithoutAWatermarkAndTheOriginalIsKept() throws IOException {
        var file = LogFiles.write(current, List.of(named(0), named(1), named(2), LogFiles.commitRecord(1, 3)), true);
        LogFiles.erase(current, "entry-1", false);
        var original = Files.readAllBytes(file);
        LogRecovery.run(current, PEERS, BOOT).close();
        try (var recovery = LogRecovery.run(current, PEERS, NEXT_BOOT)) {
            PEERS.forEach(peer -> recovery.floor().peerReported(peer, TermIndex.valueOf(1, 1)));
            assertThat(recovery.floor().admits(TermIndex.valueOf(1, 1))).as("entry 2 was committed").isFalse();
            assertThat(recovery.floor().admits(TermIndex.valueOf(1, 3))).isTrue();
        }
        assertThat(current.resolveSibling("damaged").resolve(file.getFileName())).hasBinaryContent(original);
    }

    @Test
    void afterARebootATornEntryCountsAsAcknowledgedUntilAllPeersLackIt() throws IOException {
        LogFiles.write(current, List.of(named(0)), true);
        LogRecovery.run(current, PEERS, BOOT).close();
        LogFiles.tear(current);
        try (var recovery = LogRecovery.run(current, PEERS, NEXT_BOOT)) {
            recovery.floor().peerReported("n2", TermIndex.valueOf(1, 0));
            assertThat(recovery.missingEntries().orElseThrow()).contains("start or reconnect n3.");
            recovery.floor().peerReported("n3", TermIndex.valueOf(1, 0));
            assertThat(recovery.missingEntries()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFloorReplacesOnlyALogThatWasReadBeforeItsLoss(boolean discarded) throws IOException {
        var file = LogFiles.write(current, List.of(named(0), named(1)), true);
        LogRecovery.run(current, PEERS, BOOT).close();
        if (discarded) {
            LogRecovery.discard(current.getParent());
        } else {
            Files.delete(file);
        }

        for (int start = 0; start < 2; start++) {
            try (var recovery = LogRecovery.run(current, PEERS, NEXT_BOOT)) {
                assertThat(recovery.floor().replacesLog()).isEqualTo(discarded);
            }
        }
    }

    @Test
    void aDeletedSegmentIsDetected() throws IOException {
        LogFiles.write(current, List.of(named(0)), false);
        var open = LogFiles.write(current, List.of(named(1)), true);
        LogRecovery.run(current, PEERS, BOOT).close();
        Files.delete(open);
        try (var recovery = LogRecovery.run(current, PEERS, NEXT_BOOT)) {
            assertThat(recovery.missingEntries().orElseThrow()).contains("lost entries 1 to 1");
            recovery.acknowledge(1, 1);
            assertThat(recovery.missingEntries()).isEmpty();
        }
    }

    @Test
    void anAppliedEntryThatNoNodeHasIsNotDiscarded() throws IOException {
        LogFiles.write(current, List.of(named(0), named(1), named(2)), true);
        try (var recovery = LogRecovery.run(current, PEERS, BOOT)) {
            recovery.commit(1, 1);
        }
        LogFiles.erase(current, "entry-1", true);
        for (int start = 0; start < 2; start++) {
            try (var recovery = LogRecovery.run(current, PEERS, NEXT_BOOT)) {
                recovery.commit(1, 0);
                PEERS.forEach(peer -> recovery.floor().peerReported(peer, TermIndex.valueOf(1, 0)));
                assertThat(recovery.missingEntries().orElseThrow()).contains("committed entries");
                recovery.floor().peerReported("n3", TermIndex.valueOf(1, 1));
                assertThat(recovery.floor().admits(TermIndex.valueOf(1, 1))).as("entry 2 was not committed").isTrue();
            }
        }
    }

    @Test
    void damageThatTheSnapshotCoversLosesNothing() throws IOException {
        LogFiles.write(current, List.of(named(0), named(1), named(2), named(3)), true);
        snapshotAt(named(2));
        LogFiles.erase(current, "entry-1", false);
        try (var recovery = LogRecovery.run(current, PEERS, BOOT)) {
            assertThat(recovery.missingEntries()).isEmpty();
        }
        assertThat(load(2)).containsExactly(named(3));
    }

    @Test
    @Tag("thorough")
    @Timeout(value = 15, unit = TimeUnit.MINUTES) // The full form syncs 3,000 logs.
    void everyLogOpensAndNoCandidateWithoutTheAcknowledgedEntriesGetsAVote() {
        var replay = Long.getLong("fci.seed");
        long first = replay != null ? replay : new Random().nextLong();
        int runs = replay != null ? 1 : Boolean.getBoolean("fci.full") ? 3_000 : 150;
        for (long seed = first; seed < first + runs; seed++) {
            try {
                createEmptyLog();
                crashAndRecover(new SplittableRandom(seed));
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError("replay: ./scripts/test --all -Dtest=LogRecoveryTest"
                        + " -Dsurefire.failIfNoSpecifiedTests=false -Dfci.seed=" + seed, e);
            }
        }
    }

    private void crashAndRecover(SplittableRandom random) throws IOException {
        var entries = new ArrayList<LogEntryProto>();
        var files = new ArrayList<Path>();
        int terms = random.nextInt(1, 4);
        int openStart = 0;
        for (int term = 1; term <= terms; term++) {
            openStart = entries.size();
            for (int count = random.nextInt(1, 7); count > 0; count--) {
                entries.add(LogFiles.entry(term, entries.size(), payload(random)));
            }
            files.add(LogFiles.write(current, entries.subList(openStart, entries.size()), term == terms));
        }
        int acknowledged = random.nextInt(Math.max(0, openStart - 1), entries.size());
        try (var watermark = new LogWatermark(current.resolveSibling("acknowledged"), BOOT)) {
            watermark.advance(entries.get(acknowledged).getTerm(), acknowledged, -1);
        }
        int snapshot = random.nextBoolean() ? -1 : random.nextInt(acknowledged + 1);
        if (snapshot >= 0) {
            snapshotAt(entries.get(snapshot));
        }
        boolean powerLoss = random.nextBoolean();
        int flushed = fileSize(entries.subList(openStart, acknowledged + 1));
        crash(files.getLast(), flushed, fileSize(entries.subList(openStart, entries.size())), powerLoss, random);
        var fault = Fault.values()[random.nextInt(Fault.values().length)];
        var victim = files.get(random.nextInt(files.size()));
        damage(victim, victim.equals(files.getLast()) ? flushed : (int) Files.size(victim), fault, random);

        // The second start finds repaired files and must reach the same conclusion.
        for (int start = 0; start < 2; start++) {
            try (var recovery = LogRecovery.run(current, PEERS, powerLoss ? NEXT_BOOT : BOOT)) {
                var loaded = load(snapshot);
                int last = snapshot + loaded.size();
                assertThat(loaded.equals(entries.subList(snapshot + 1, last + 1))).as("an unchanged prefix").isTrue();
                if (fault == Fault.NONE) {
                    assertThat(last).isGreaterThanOrEqualTo(acknowledged);
                    assertThat(powerLoss || recovery.missingEntries().isEmpty()).as("votes at once").isTrue();
                }
                checkVotes(recovery.floor(), entries, last, acknowledged);
            }
        }
    }

    /// n2 lacks the last acknowledged entry and n3 has it.
    private static void checkVotes(VoteFloor floor, List<LogEntryProto> entries, int last, int acknowledged) {
        var behind = acknowledged == 0 ? TermIndex.PROTO_DEFAULT : TermIndex.valueOf(entries.get(acknowledged - 1));
        floor.peerReported("n2", behind);
        assertThat(last < acknowledged && floor.admits(behind)).as("votes for n2 without n3").isFalse();
        floor.peerReported("n3", TermIndex.valueOf(entries.get(acknowledged)));
        assertThat(last < acknowledged && floor.admits(behind)).as("votes for n2").isFalse();
        assertThat(floor.admits(TermIndex.valueOf(entries.get(Math.max(last, acknowledged)))))
                .as("the best log can be elected").isTrue();
    }

    private static byte[] payload(SplittableRandom random) {
        var bytes = new byte[switch (random.nextInt(10)) {
            case 0 -> random.nextInt(256 * 1024, 481 * 1024);
            case 1, 2 -> (1 << random.nextInt(7, 19)) - random.nextInt(64);
            default -> random.nextInt(1_500);
        }];
        if (random.nextInt(5) > 0) {
            random.nextBytes(bytes);
        }
        return bytes;
    }

    /// A killed process leaves a prefix of its unflushed data; a power loss may also leave holes in that.
    private static void crash(Path file, int flushed, int written, boolean powerLoss, SplittableRandom random)
            throws IOException {
        int end = random.nextInt(flushed, written + 1);
        LogFiles.resize(file, end);
        if (random.nextInt(4) > 0) {
            LogFiles.pad(file);
        }
        for (int holes = powerLoss ? random.nextInt(3) : 0; holes > 0; holes--) {
            int from = Math.max(flushed, random.nextInt(flushed, end + 1) / SECTOR * SECTOR);
            LogFiles.overwrite(file, from, new byte[SECTOR - from % SECTOR]);
        }
    }

    private static void damage(Path file, int size, Fault fault, SplittableRandom random) throws IOException {
        int offset = random.nextInt(3) == 0 ? size - 1 : random.nextInt(size);
        int sector = offset / SECTOR * SECTOR;
        var noise = new byte[SECTOR];
        random.nextBytes(noise);
        switch (fault) {
            case NONE -> {
            }
            case ZEROED_SECTOR -> LogFiles.overwrite(file, sector, new byte[SECTOR]);
            case RANDOM_SECTOR -> LogFiles.overwrite(file, sector, noise);
            case FLIPPED_BIT -> LogFiles.overwrite(file, offset,
                    new byte[]{(byte) (Files.readAllBytes(file)[offset] ^ (1 << random.nextInt(Byte.SIZE)))});
            case ZEROED_TAIL -> LogFiles.overwrite(file, sector, new byte[(int) Files.size(file) - sector]);
            case TRUNCATED_FILE -> LogFiles.resize(file, offset);
        }
    }

    private static int fileSize(List<LogEntryProto> entries) {
        return SegmentFile.HEADER.length() + entries.stream()
                .mapToInt(entry -> CodedOutputStream.computeMessageSizeNoTag(entry) + Integer.BYTES).sum();
    }

    private static LogEntryProto named(long index) {
        return LogFiles.entry(1, index, ("entry-" + index).getBytes(StandardCharsets.US_ASCII));
    }

    private void snapshotAt(LogEntryProto entry) throws IOException {
        Files.createFile(Files.createDirectories(current.resolveSibling("sm"))
                .resolve(SimpleStateMachineStorage.getSnapshotFileName(entry.getTerm(), entry.getIndex())));
    }

    /// The entries behind the snapshot as Ratis reads them, with the conditions that it has for a list of segments.
    private List<LogEntryProto> load(long snapshot) throws IOException {
        var entries = new ArrayList<LogEntryProto>();
        try (var files = Files.list(current)) {
            var segments = files.map(LogSegmentPath::matchLogSegment).filter(Objects::nonNull)
                    .sorted(Comparator.comparing(LogSegmentPath::getStartEnd)).toList();
            for (var segment : segments) {
                int before = entries.size();
                LogSegment.readSegmentFile(segment.getPath().toFile(), segment.getStartEnd(),
                        SizeInBytes.valueOf("512KB"), CorruptionPolicy.EXCEPTION, null, entries::add);
                long first = entries.get(before).getIndex();
                long last = entries.getLast().getIndex();
                assertThat(first).isEqualTo(entries.getFirst().getIndex() + before);
                assertThat(segment.getPath().getFileName().toString()).isIn(SegmentFile.name(first, last, false),
                        SegmentFile.name(first, last, segment.equals(segments.getLast())));
            }
        }
        assertThat(entries.isEmpty() || entries.getLast().getIndex() >= snapshot).as("reaches the snapshot").isTrue();
        return entries.stream().filter(entry -> entry.getIndex() > snapshot).toList();
    }
}
