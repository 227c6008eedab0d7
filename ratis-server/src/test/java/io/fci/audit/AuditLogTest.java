package io.fci.audit;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.util.JsonFormat;
import io.fci.api.ApiServer;
import io.fci.api.StartFailed;
import io.fci.api.TestNode;
import io.fci.api.service.OwnLease;
import io.fci.api.validation.AddressProbe;
import io.fci.api.validation.FencingCheck;
import io.fci.api.validation.LackProbe;
import io.fci.config.KnownMembers;
import io.fci.config.MemberDirectory;
import io.fci.config.MemberEntry;
import io.fci.config.NodeConfig;
import io.fci.consensus.FakeJournal;
import io.fci.core.command.Command;
import io.fci.core.command.Proposal;
import io.fci.core.state.Event;
import io.fci.core.state.EventCode;
import io.fci.core.state.Feature;
import io.fci.core.state.Message;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.proto.journal.AuditProto.AuditRecord;
import io.fci.proto.journal.AuditProto.AuditRecord.Type;
import io.fci.time.Clock;
import io.fci.time.SystemClock;
import io.fci.transport.PeerChannels;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditLogTest {
    private static final NodeName N1 = new NodeName("n1");
    private static final Clock CLOCK = new SystemClock();
    private static final AuditRecord LOGIN = AuditRecord.newBuilder().setType(Type.LOGIN).setAuthor("olga").build();

    @TempDir
    private Path data;

    private AuditLog open(NodeConfig.Identity identity, int port) {
        var usual = TestNode.config("127.0.0.1", port, Optional.empty());
        var config = new NodeConfig(identity, new NodeConfig.Directories(data, data), usual.network(), usual.dns(),
                usual.profile(), usual.selfFencing(), usual.security(), usual.programs());
        var directory = MemberDirectory.of(config);
        var members = new TreeMap<NodeName, MemberEntry>();
        identity.nodes().forEach((name, address) -> members.put(name, MemberEntry.founding(name, address)));
        directory.offer(new KnownMembers(1, members, Set.of()));
        return new AuditLog(directory, new PeerChannels(Optional::empty), CLOCK);
    }

    private AuditLog open() {
        return open(TestNode.config("127.0.0.1", 0, Optional.empty()).identity(), 0);
    }

    /// One run of the daemon.
    private State run(State snapshot, Consumer<FakeJournal> entries) {
        var journal = new FakeJournal(N1, snapshot);
        try (var log = open()) {
            log.follow(journal);
            entries.accept(journal);
        }
        return journal.state();
    }

    private static Proposal drain(String author, String node) {
        return new Proposal(Optional.of(new Proposal.Request(author + node, "")), author,
                new Command.DrainNode(new NodeName(node), "hunter2", Optional.empty(), true, false, 1));
    }

    private static void firstEntries(FakeJournal journal) {
        journal.decide(Proposal.of(TestNode.birth()));
        journal.decide(drain("alice", "n1"));
    }

    private List<AuditRecord> read(String name) throws IOException {
        var records = new ArrayList<AuditRecord>();
        for (var line : Files.readAllLines(data.resolve("audit").resolve(name))) {
            var record = AuditRecord.newBuilder();
            JsonFormat.parser().merge(line, record);
            records.add(record.build());
        }
        return records;
    }

    @ParameterizedTest
    @ValueSource(ints = {Feature.OLDEST_RUNNING, Feature.NEWEST})
    void onlyARequestThatChangedSomethingIsRecordedAndWithoutValues(int level) throws IOException {
        run(State.EMPTY.atLevel(level), journal -> {
            firstEntries(journal);
            journal.decide(drain("alice", "n1"));
            journal.decide(drain("bob", "unknown"));
        });

        assertThat(data.resolve("audit/changes.log")).hasContent("""
                {"time":"2023-11-14T22:13:20.000Z","type":"CHANGE","author":"alice","action":"DrainNode","object":"n1",\
                "event":"NODE_PAUSED","revision":"2","requestId":"alicen1"}""");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data.resolve("audit/changes.log"))))
                .isEqualTo("rw-------");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplayRepeatsNoLine(boolean positionLost) throws IOException {
        run(State.EMPTY, AuditLogTest::firstEntries);
        if (positionLost) {
            Files.delete(data.resolve("audit/position"));
        }

        run(State.EMPTY, journal -> {
            firstEntries(journal);
            journal.decide(drain("bob", "n2"));
        });

        assertThat(read("changes.log")).extracting(AuditRecord::getAuthor).containsExactly("alice", "bob");
    }

    @Test
    void aNewClusterInTheSameDirectoryIsNoReplay() throws IOException {
        run(State.EMPTY, AuditLogTest::firstEntries);

        run(State.EMPTY, journal -> {
            journal.advance(1);
            firstEntries(journal);
        });

        assertThat(read("changes.log")).hasSize(2);
    }

    @Test
    void onlyASnapshotWithUnseenRevisionsIsAGap() throws IOException {
        var seen = run(State.EMPTY, journal -> {
            firstEntries(journal);
            journal.decide(Proposal.of(TestNode.guardUp("n2")));
        });

        run(seen, _ -> {});
        run(seen.toBuilder().revision(10).build(), _ -> {});

        assertThat(read("changes.log"))
                .extracting(AuditRecord::getType, AuditRecord::getFirstRevision, AuditRecord::getRevision)
                .containsExactly(tuple(Type.CHANGE, 0L, 2L), tuple(Type.GAP, 4L, 10L));
    }

    @Test
    void aRecoveryIsAChangeAndItsSkippedRevisionsAreNoGap() throws IOException {
        var seen = run(State.EMPTY, AuditLogTest::firstEntries);
        var recovery = new Event(1_000, 0, 0, Event.Severity.CRITICAL, EventCode.CLUSTER_RECOVERED.name(), "cluster",
                Optional.empty(), Message.none(), OptionalLong.empty(), new TreeMap<>(Map.of("source_revision", "3")));

        run(seen.toBuilder().revision(1_000).build().with(List.of(recovery.withAuthor("fci recover"))), _ -> {});

        assertThat(read("changes.log"))
                .extracting(AuditRecord::getType, AuditRecord::getAuthor, AuditRecord::getRevision).containsExactly(
                        tuple(Type.CHANGE, "alice", 2L), tuple(Type.GAP, "", 3L),
                        tuple(Type.CHANGE, "fci recover", 1_000L));
    }

    @Test
    void aPeerCanSendNeitherAChangeNorALargeRecord() {
        var longest = "東".repeat(AuditRecords.MAX_TEXT_LENGTH);
        assertThat(List.of(LOGIN, LOGIN.toBuilder().setAuthor(longest).setAction(longest).setObject(longest)
                .setReason(longest).build())).allMatch(AuditExchange::isAcceptable);
        assertThat(List.of(LOGIN.toBuilder().setType(Type.CHANGE).build(),
                LOGIN.toBuilder().setKey("x".repeat(5_000)).build())).noneMatch(AuditExchange::isAcceptable);
    }

    @Test
    void aFloodOfRefusalsIsLimitedAndDisplacesNoUser() throws IOException {
        try (var log = open()) {
            for (int i = 0; i < AuditLog.MAX_REFUSALS_PER_PERIOD + 7; i++) {
                log.add(AuditRecord.newBuilder().setType(Type.REFUSAL)
                        .setAuthor(i + "\"}\n{\"type\":\"CHANGE\"}" + "x".repeat(1_000)).build());
            }
            List.of(LOGIN, LOGIN, LOGIN).forEach(log::add);
            log.add(AuditRecord.newBuilder().setType(Type.REFUSAL).setAuthor("olga").setKey("listed").build());
            assertThat(log.backlog().dropped()).isEqualTo(7);
        }

        var refusals = read("refusals.log");
        assertThat(refusals.removeLast().getAuthor()).isEqualTo("olga");
        assertThat(refusals).hasSize(AuditLog.MAX_REFUSALS_PER_PERIOD).allMatch(
                line -> line.getType() == Type.REFUSAL && line.getAuthor().length() == AuditRecords.MAX_TEXT_LENGTH);
        assertThat(read("access.log")).extracting(AuditRecord::getType, AuditRecord::getCount)
                .containsExactly(tuple(Type.LOGIN, 0L), tuple(Type.LOGIN, 2L), tuple(Type.DROPPED, 7L));
    }

    @Test
    void aFailingDiskKeepsWhatFitsTheQueueAndCountsTheRest() throws IOException {
        var obstacle = Files.createFile(data.resolve("audit"));
        var file = new AuditFile(data.resolve("audit/access.log"), AuditFile.MAX_BYTES, CLOCK);
        for (int i = 0; i < AuditFile.MAX_QUEUED + 3; i++) {
            file.queue().add(LOGIN);
        }
        assertThatIOException().isThrownBy(file::flush);

        Files.delete(obstacle);
        file.flush();

        assertThat(Files.readAllLines(file.path())).hasSize(AuditFile.MAX_QUEUED + 1).last().asString()
                .endsWith("\"type\":\"DROPPED\",\"count\":\"3\"}");
        assertThat(file.queue().delay()).isZero();
    }

    @Test
    void theFilesAreBoundedAndACutLineSpoilsNoOther() throws IOException {
        var file = new AuditFile(Files.createDirectory(data.resolve("audit")).resolve("access.log"), 50, CLOCK);
        Files.writeString(file.path(), "{\"ty");
        file.queue().add(LOGIN);
        file.flush();
        assertThat(Files.readAllLines(file.path())).hasSize(2);

        for (int i = 1; i <= AuditFile.GENERATIONS + 1; i++) {
            file.queue().add(LOGIN.toBuilder().setCount(i).build());
            file.flush();
        }

        assertThat(data.resolve("audit").toFile().list()).hasSize(AuditFile.GENERATIONS);
        assertThat(read("access.log.4")).extracting(AuditRecord::getCount).containsExactly(2L);
    }

    @Test
    void aWitnessSendsItsRecordsToTheHostsAndKeepsNone() throws InterruptedException, StartFailed {
        var received = new LinkedBlockingQueue<AuditRecord>();
        var host = TestNode.config("127.0.0.1", 0, Optional.empty());
        var name = new NodeName("w");
        var identity = new NodeConfig.Identity(TestNode.CLUSTER, "test", name,
                new TreeMap<>(Map.of(N1, host.address(), name, InetAddress.ofLiteral("127.0.0.2"))), Optional.empty(),
                Optional.of(new NodeConfig.Managed(Optional.empty(), true, Map.of())));
        var journal = new FakeJournal(name);
        try (var exchange = new AuditExchange(MemberDirectory.of(host), new PeerChannels(Optional::empty), CLOCK,
                received::add);
                var server = ApiServer.start(host, Optional.empty(), new FakeJournal(N1), AddressProbe.NONE,
                        OwnLease.NONE, FencingCheck.NONE, TestNode.OUTPUTS, TestNode.AGENTS, LackProbe.NONE,
                        List.of(exchange));
                var witness = open(identity, server.port())) {
            witness.follow(journal);
            firstEntries(journal);
            witness.add(LOGIN);

            assertThat(received.poll(scaled(Duration.ofSeconds(30)).toMillis(), TimeUnit.MILLISECONDS)).isNotNull()
                    .extracting(AuditRecord::getAuthor, AuditRecord::getNode).containsExactly("olga", "w");
        }
        assertThat(data).isEmptyDirectory();
    }
}
