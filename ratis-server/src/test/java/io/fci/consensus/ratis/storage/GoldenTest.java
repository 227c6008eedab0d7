package io.fci.consensus.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.codec.BackupFormat;
import io.fci.consensus.codec.EntryCodec;
import io.fci.consensus.codec.LogSchema;
import io.fci.consensus.codec.StateDigest;
import io.fci.core.Invariants;
import io.fci.core.RecoveredState;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Proposal;
import io.fci.core.command.RecoveryDecision;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.NotificationTarget;
import io.fci.core.state.State;
import io.fci.proto.journal.EntryProto;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What was recorded once is understood for ever. A failure here means that a node could not read its own disk after an
/// upgrade: change the code, never the files or the digests.
class GoldenTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden");

    @Test
    void theFirstLogStillSaysWhatItSaid() throws IOException {
        var entries = log("v1");
        assertThat(entries).hasSize(60);
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command).map(Object::getClass)
                .collect(Collectors.toSet())).hasSize(12);
        assertThat(digest(entries)).isEqualTo("6665b2a94c1678d8306e777b78ea7287be5baef575654734cdf54cf33fec205c");
    }

    @Test
    void theFirstSnapshotStillSaysWhatItSaid() throws IOException {
        var snapshot = SnapshotFile.read(GOLDEN.resolve("v1.snapshot"), 7, 4_711);
        assertThat(StateDigest.of(snapshot.state()).hex())
                .isEqualTo("36fe668a564d50b3d48efb3eba54711595088eef32eeb1a3e37f15b16a67888f");
    }

    /// Recorded when nodes could be fenced and groups could wait.
    @Test
    void theLogThatKnowsFencingStillSaysWhatItSaid() throws IOException {
        var entries = log("fencing");
        assertThat(entries).hasSize(120);
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command).map(Object::getClass)
                .collect(Collectors.toSet())).hasSize(17);
        assertThat(digest(entries)).isEqualTo("0747a5ababd7c86a794530b08716781cd26b65b2c4182830fb307c6d271e36f5");
    }

    @Test
    void theSnapshotThatKnowsFencingStillSaysWhatItSaid() throws IOException {
        var snapshot = SnapshotFile.read(GOLDEN.resolve("fencing.snapshot"), 7, 4_711);
        assertThat(StateDigest.of(snapshot.state()).hex())
                .isEqualTo("2bf9f43e45ee53f0e30c72188b5e55a4c3652ccfc9aa3c1a0e3d5f28291e722b");
    }

    /// Recorded when nodes could be drained, groups went back and were kept apart, and events were remembered.
    @Test
    void theLogThatKnowsPlacementStillSaysWhatItSaid() throws IOException {
        var entries = log("placement");
        assertThat(entries).hasSize(200);
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command).map(Object::getClass)
                .collect(Collectors.toSet())).hasSize(23);
        assertThat(digest(entries)).isEqualTo("96e0a1fb5d619aa441f4e1239fe09bfd0722096c5d39897676e32ff5e01447e3");
    }

    @Test
    void theSnapshotThatKnowsPlacementStillSaysWhatItSaid() throws IOException {
        var snapshot = SnapshotFile.read(GOLDEN.resolve("placement.snapshot"), 7, 4_711);
        assertThat(StateDigest.of(snapshot.state()).hex())
                .isEqualTo("b425a1c0ee2d64c8221ed5ce6cfc092f473e256c3557bfa5da110240a92c68c4");
    }

    /// Recorded when persons could maintain and lock, act on single resources, and defer changes.
    @Test
    void theLogThatKnowsHoldsStillSaysWhatItSaid() throws IOException {
        var entries = log("holds");
        assertThat(entries).hasSize(200);
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command).map(Object::getClass)
                .collect(Collectors.toSet())).hasSize(26);
        assertThat(digest(entries)).isEqualTo("b2822ee92cfea79582107de9ed83245d15dbb12185d650c1f2311fe3768d17c7");
    }

    @Test
    void theSnapshotThatKnowsHoldsStillSaysWhatItSaid() throws IOException {
        var snapshot = SnapshotFile.read(GOLDEN.resolve("holds.snapshot"), 7, 4_711);
        assertThat(StateDigest.of(snapshot.state()).hex())
                .isEqualTo("303fefb731cf84fafcd6215cb08e1535d86f7d22ce046e74a1089869ba557383");
    }

    /// Recorded when groups could be renamed and nodes removed; states are as before.
    @Test
    void theLogThatKnowsMembersStillSaysWhatItSaid() throws IOException {
        var entries = log("members");
        assertThat(entries).hasSize(200);
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command).map(Object::getClass)
                .collect(Collectors.toSet())).hasSize(28);
        assertThat(digest(entries)).isEqualTo("bf287b57354330a1e629d4d4e715d8976f8a1a31b8a34111029f49a51ddc8dd8");
    }

    /// Recorded when resources could be mended, and addresses and names said what they do for clients.
    @Test
    void theLogThatKnowsClientsStillSaysWhatItSaid() throws IOException {
        var entries = log("clients");
        assertThat(entries).hasSize(200);
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command)
                .filter(c -> c instanceof Command.ReportResource r && r.report() instanceof Command.Report.Mended))
                .isNotEmpty();
        assertThat(digest(entries)).isEqualTo("71fae926323acf0485d8f531b95da1bcd5251b664aeab527a3a99939ab9cf336");
    }

    @Test
    void theSnapshotThatKnowsClientsStillSaysWhatItSaid() throws IOException {
        var snapshot = SnapshotFile.read(GOLDEN.resolve("clients.snapshot"), 7, 4_711);
        assertThat(StateDigest.of(snapshot.state()).hex())
                .isEqualTo("4ce36d0abb2dcacf6f08d3ca919b38f5e8b79740b491c7647b4f0f9115097de6");
    }

    /// Recorded when there were IPv6 tunnels, and guards said whether they can make them.
    @Test
    void theLogThatKnowsTunnelsStillSaysWhatItSaid() throws IOException {
        var entries = log("tunnels");
        assertThat(entries).hasSize(200);
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command)
                .filter(c -> c instanceof Command.CreateGroup create && create.spec().hasTunnels())).isNotEmpty();
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command)
                .filter(c -> c instanceof Command.GuardUp up && up.tunnels())).isNotEmpty();
        assertThat(digest(entries)).isEqualTo("b5a3e68b6b567c0024a80dd197110a73976bdc512af75a64ca8fefa1c5c1a58c");
    }

    @Test
    void theSnapshotThatKnowsTunnelsStillSaysWhatItSaid() throws IOException {
        var snapshot = SnapshotFile.read(GOLDEN.resolve("tunnels.snapshot"), 7, 4_711);
        assertThat(StateDigest.of(snapshot.state()).hex())
                .isEqualTo("c8b616b5dcfdaa5ee6648fd2f65e00c15268492a4f5f992f8a3c37431758c284");
    }

    /// Recorded when nodes said where they see addresses.
    @Test
    void theLogThatKnowsSightsStillSaysWhatItSaid() throws IOException {
        var entries = log("sights");
        assertThat(entries).hasSize(200);
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command)
                .filter(c -> c instanceof Command.ReportResource r
                        && r.report() instanceof Command.Report.Seen))
                .isNotEmpty();
        assertThat(digest(entries)).isEqualTo("c0903f3cf24aaf86fc486a58ddd1839f4a1d1ee0ce657fe89445f4cc8960e7d6");
    }

    /// Recorded when names had other names.
    @Test
    void theLogThatKnowsOtherNamesStillSaysWhatItSaid() throws IOException {
        var entries = log("names");
        assertThat(entries).hasSize(200);
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command)
                .filter(c -> c instanceof Command.CreateGroup create && create.spec().networkName()
                        .filter(name -> !name.aliases().isEmpty()).isPresent()))
                .isNotEmpty();
        assertThat(digest(entries)).isEqualTo("144f7dece4af8681830222ff4196dd4a3335331f93130d7be8ed0f38ed673250");
    }

    /// Recorded when nodes told which networks they are in, and programs why a resource failed.
    @Test
    void theLogThatKnowsNetworksStillSaysWhatItSaid() throws IOException {
        var entries = log("networks");
        assertThat(entries).hasSize(200);
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command)
                .filter(Command.ReportNetworks.class::isInstance)).isNotEmpty();
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command)
                .filter(c -> c instanceof Command.ReportResource r
                        && r.report() instanceof Command.Report.Failed failed && failed.cause().isPresent()))
                .isNotEmpty();
        assertThat(digest(entries)).isEqualTo("838aa215c26895e27313c9627c5a5ab52b374228b97c8b83818862bfcd3e35ac");
    }

    /// Recorded by commit 18084d3, at feature level 2.
    @Test
    void theLogAndSnapshotOfTheSecondReleaseAreUnchanged() throws IOException {
        assertThat(digest(log("second-release")))
                .isEqualTo("1317654f8e4b9c2256173c054caf18968a53893fb9b5d3c392a897dcd990b000");
        var snapshot = SnapshotFile.read(GOLDEN.resolve("second-release.snapshot"), 7, 4_711);
        assertThat(StateDigest.of(snapshot.state()).hex())
                .isEqualTo("036df7ebc8c5b2227929f4ab93cbac0a5361a0f266a6e65f0cf72c4307e4db51");
    }

    /// Recorded by commit 8e47cbb4, at feature level 3.
    @Test
    void theLogAndSnapshotOfTheThirdReleaseAreUnchanged() throws IOException {
        var entries = log("third-release");
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command).map(Object::getClass)
                .collect(Collectors.toSet())).hasSize(48);
        assertThat(digest(entries)).isEqualTo("f8d748c35841a25b0117f24b395684fd763ba88bd0b3f4bcda232c32638759de");
        var snapshot = SnapshotFile.read(GOLDEN.resolve("third-release.snapshot"), 7, 4_711);
        assertThat(StateDigest.of(snapshot.state()).hex())
                .isEqualTo("d6c7f0653f7a6ff5628ba962a190e937e734dd650c944c07abdf07c756528294");
    }

    /// Recorded by commit 6bcf2058, at feature level 4.
    @Test
    void theLogAndSnapshotOfTheFourthReleaseAreUnchanged() throws IOException {
        assertThat(digest(log("fourth-release")))
                .isEqualTo("535112c11a42ffb791969a8e8def6647b2963f1ed285ea5c73cdd1e88f2307c2");
        var state = SnapshotFile.read(GOLDEN.resolve("fourth-release.snapshot"), 7, 4_711).state();
        assertThat(StateDigest.of(state).hex())
                .isEqualTo("e04ebc92e489178efb601ef71f1a0a96ff36070410bb2ff613ca50cd9c5cd63d");
        assertThat(state.groups().values()).anyMatch(group -> group.spec().everyNode())
                .anyMatch(group -> !group.replication().inSync().isEmpty());
    }

    /// Recorded by commit c1c76e6f, at feature level 5.
    @Test
    void theLogAndSnapshotOfTheFifthReleaseAreUnchanged() throws IOException {
        assertThat(digest(log("fifth-release")))
                .isEqualTo("59967d4be7f94621e5f5fa10dd65bce4ba63b11ad5fa83f1f9533e8066693c67");
        var state = SnapshotFile.read(GOLDEN.resolve("fifth-release.snapshot"), 7, 4_711).state();
        assertThat(StateDigest.of(state).hex())
                .isEqualTo("b3972573aa8cd7618a8703afbdfed62efe2958bf8931a6a840c2b5868698ce19");
        assertThat(state.featureLevel()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"fourth-release, 4, 62", "fifth-release, 5, 63"})
    void theLogOfAReleaseHasEveryCommandFieldAndValueOfItsLevel(String release, int level, int commands)
            throws IOException {
        var released = LogSchema.released();
        var missing = LogSchema.declared(EntryProto.Entry.getDescriptor());
        missing.removeIf(element -> released.getOrDefault(element, Integer.MAX_VALUE) > level
                || LogSchema.isOnlyInSnapshots(element));
        assertThat(missing).anyMatch(element -> element.startsWith("GroupSpec.every_node="))
                .anyMatch(element -> element.startsWith("Command.change_copies="));
        var entries = log(release);
        for (var entry : entries) {
            missing.removeAll(LogSchema.used(EntryProto.Entry.parseFrom(EntryCodec.encode(entry))));
        }
        assertThat(missing).isEmpty();
        assertThat(entries.stream().flatMap(e -> e.proposals().stream()).map(Proposal::command).map(Object::getClass)
                .collect(Collectors.toSet())).hasSize(commands);
    }

    /// Format 1, written by the commits 8e47cbb4, 6bcf2058 and c1c76e6f.
    @ParameterizedTest
    @CsvSource({"third-release, 5729f1cd6bbee57db292c74ed774655862814f747a758014d145c2be07cae951",
            "fourth-release, 9e510f4d7cd356f381f9449b543a4e2c4e2853100b0db234472455c7a51b9783",
            "fifth-release, 591d75c7164dde4c1ec184ca76a83194f1048324a9e3c92c59f0917b9354c228"})
    void theBackupOfAReleaseRestores(String release, String digest) throws IOException {
        final State before;
        try (var in = Files.newInputStream(GOLDEN.resolve(release + ".backup"))) {
            before = BackupFormat.read(in).state();
        }
        assertThat(StateDigest.of(before).hex()).isEqualTo(digest);

        var node = new NodeName("new");
        var member = new Command.ClusterInit.Member(node, new Node.Addresses("new:1", "new:2", "new:3"), true);
        var after = RecoveredState.apply(before, new RecoveryDecision(node, true, List.of(member),
                List.copyOf(before.nodes().keySet()), before.revision() + 1_000, 1_800_000_000_000L));

        assertThat(Invariants.broken(after)).isEmpty();
        assertThat(after.featureLevel()).isEqualTo(Feature.NEWEST);
        assertThat(after.voters()).containsExactly(node);
        assertThat(after.access()).isEqualTo(before.access());
        assertThat(after.notifications().values()).map(NotificationTarget::spec)
                .isEqualTo(before.notifications().values().stream().map(NotificationTarget::spec).toList());
        assertThat(after.groups().values()).isNotEmpty().allMatch(group -> group.owner().isEmpty()).map(Group::spec)
                .isEqualTo(before.groups().values().stream().map(Group::spec).toList());
    }

    private static List<Entry> log(String name) throws IOException {
        var entries = new ArrayList<Entry>();
        try (var in = new DataInputStream(Files.newInputStream(GOLDEN.resolve(name + ".log")))) {
            while (in.available() > 0) {
                entries.add(EntryCodec.decodeEntry(in.readNBytes(in.readInt())));
            }
        }
        return entries;
    }

    /// Of what was understood, in the words of today's records.
    private static String digest(List<Entry> entries) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (var entry : entries) {
            bytes.write(EntryCodec.encode(entry));
        }
        return HexFormat.of().formatHex(StateDigest.sha256(bytes.toByteArray()));
    }
}
