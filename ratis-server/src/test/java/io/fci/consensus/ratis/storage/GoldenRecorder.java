package io.fci.consensus.ratis.storage;

import io.fci.consensus.codec.BackupFormat;
import io.fci.consensus.codec.EntryCodec;
import io.fci.consensus.codec.LogSchema;
import io.fci.consensus.codec.StateCodec;
import io.fci.consensus.codec.StateCodec.Snapshot;
import io.fci.consensus.codec.StateDigest;
import io.fci.core.CoreArbitraries;
import io.fci.core.History;
import io.fci.core.MixedLog;
import io.fci.core.state.AddressRouting;
import io.fci.core.state.Feature;
import io.fci.core.state.FileSystem;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Operation;
import io.fci.core.state.State;
import io.fci.core.state.Takeover;
import io.fci.proto.journal.EntryProto;
import io.fci.proto.journal.StateProto;
import io.fci.v1.BackupInfo;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Records what [GoldenTest] reads. Run once for each format that is released, with the name as its argument, and another
/// seed where the log must have something that is rare; never again for the same name.
final class GoldenRecorder {
    private static final int ENTRIES = 600;
    private static final int CANDIDATES = 50_000;
    private static final int STATES = 300;
    private static final long SEED = 20_260_101;

    private GoldenRecorder() {}

    public static void main(String[] args) throws IOException {
        var directory = Path.of("src/test/resources/golden");
        Files.createDirectories(directory);
        long seed = args.length > 1 ? Long.parseLong(args[1]) : SEED;
        try (var log = new DataOutputStream(Files.newOutputStream(directory.resolve(args[0] + ".log")))) {
            for (var bytes : entries(seed)) {
                log.writeInt(bytes.length);
                log.write(bytes);
            }
        }
        LogSchema.freeze();
        var state = state();
        SnapshotFile.write(directory.resolve(args[0] + ".snapshot"), new Snapshot(7, 4_711, state));
        System.out.println("state " + StateDigest.of(state));
        var backup = backup(args[0]);
        try (var out = Files.newOutputStream(directory.resolve(args[0] + ".backup"))) {
            BackupFormat.write(backup, out);
        }
        System.out.println("backup " + StateDigest.of(backup.state()));
    }

    /// The first entries of a random log, and each later one that adds a field or a value.
    private static List<byte[]> entries(long seed) throws IOException {
        var entries = new ArrayList<byte[]>();
        var used = new HashSet<String>();
        for (var entry : CoreArbitraries.log(seed, CANDIDATES)) {
            var bytes = EntryCodec.encode(entry);
            if (used.addAll(LogSchema.used(EntryProto.Entry.parseFrom(bytes))) || entries.size() < ENTRIES) {
                entries.add(bytes);
            }
        }
        return entries;
    }

    /// Of a state that the rules produced, because an arbitrary one cannot be restored.
    private static BackupFormat.Content backup(String release) {
        var state = IntStream.iterate(0, seed -> seed + 1).mapToObj(MixedLog::of)
                .flatMap(log -> log.moments().stream()).map(History.Moment::after)
                .filter(GoldenRecorder::usesEveryFeature)
                .filter(each -> each.groups().values().stream()
                        .anyMatch(g -> g.owner().isPresent() && g.spec().takeover() == Takeover.LEASE))
                .findFirst().orElseThrow();
        var info = BackupInfo.newBuilder().setClusterName("golden").setClusterId(state.clusterId().orElseThrow())
                .setRevision(state.revision()).setRelease(release).setFeatureLevel(state.featureLevel())
                .setGroupCount(state.groups().size());
        info.getCreateTimeBuilder().setSeconds(state.events().lastEntry().getValue().wallMillis() / 1_000);
        state.nodes().forEach((name, node) -> info.putMembers(name.value(), node.addresses().api()));
        return new BackupFormat.Content(info.build(), state);
    }

    private static boolean hasClusterFeatures(State state) {
        return !state.access().users().isEmpty() && !state.notifications().isEmpty()
                && !state.membership().tokens().isEmpty() && state.voterVersion() > 0
                && state.nodes().values().stream().anyMatch(n -> n.keys().isPresent());
    }

    private static boolean usesEveryFeature(State state) {
        var specs = state.groups().values().stream().map(Group::spec).toList();
        return specs.stream().anyMatch(GroupSpec::everyNode)
                && state.groups().values().stream()
                        .anyMatch(group -> group.replication().inSync().size() > 1)
                && hasClusterFeatures(state)
                && specs.stream().anyMatch(spec -> !spec.requires().isEmpty())
                && specs.stream().anyMatch(spec -> !AddressRouting.claims(spec).isEmpty())
                && specs.stream().flatMap(spec -> spec.resources().stream())
                        .anyMatch(resource -> resource.kind() instanceof FileSystem);
    }

    /// A random state, with the nodes, groups and operations of each other one that adds a field or a value.
    private static State state() throws IOException {
        var seeds = new Random(SEED);
        var states = Stream.generate(() -> CoreArbitraries.state(seeds.nextLong())).limit(STATES).toList();
        var first = states.stream().filter(each -> hasClusterFeatures(each) && !each.events().isEmpty()
                && !each.requests().buckets().isEmpty() && !each.settings().values().isEmpty()
                && !each.suspensions().pending().isEmpty()).findFirst().orElseThrow();
        var nodes = new TreeMap<>(first.nodes());
        var groups = new TreeMap<GroupName, Group>();
        var operations = new TreeMap<Long, Operation>();
        var used = new HashSet<String>();
        for (var each : states) {
            if (used.addAll(LogSchema.used(StateProto.State.parseFrom(StateCodec.encode(each))))) {
                each.nodes().forEach(nodes::putIfAbsent);
                each.groups().forEach(groups::putIfAbsent);
                each.operations().forEach(operations::putIfAbsent);
            }
        }
        return new State(first.clusterId(), first.revision(), first.clusterTime(), Feature.NEWEST, nodes, groups,
                operations, first.requests(), first.events(), first.access(), first.membership(), first.notifications())
                .withSettings(first.settings()).withSuspensions(first.suspensions());
    }
}
