package io.fci.consensus.ratis.storage;

import io.fci.consensus.codec.BackupFormat;
import io.fci.consensus.codec.EntryCodec;
import io.fci.consensus.codec.StateCodec.Snapshot;
import io.fci.consensus.codec.StateDigest;
import io.fci.core.CoreArbitraries;
import io.fci.core.MixedLog;
import io.fci.core.state.AddressRouting;
import io.fci.core.state.Feature;
import io.fci.core.state.FileSystem;
import io.fci.core.state.Group;
import io.fci.core.state.State;
import io.fci.core.state.Takeover;
import io.fci.v1.BackupInfo;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;

/// Records what [GoldenTest] reads. Run once for each format that is released, with the name as its argument, and another
/// seed where the log must have something that is rare; never again for the same name.
final class GoldenRecorder {
    private static final int ENTRIES = 600;
    private static final long SEED = 20_260_101;

    private GoldenRecorder() {}

    public static void main(String[] args) throws IOException {
        var directory = Path.of("src/test/resources/golden");
        Files.createDirectories(directory);
        long seed = args.length > 1 ? Long.parseLong(args[1]) : SEED;
        try (var log = new DataOutputStream(Files.newOutputStream(directory.resolve(args[0] + ".log")))) {
            for (var entry : CoreArbitraries.log(seed, ENTRIES)) {
                var bytes = EntryCodec.encode(entry);
                log.writeInt(bytes.length);
                log.write(bytes);
            }
        }
        var state = state();
        SnapshotFile.write(directory.resolve(args[0] + ".snapshot"), new Snapshot(7, 4_711, state));
        System.out.println("state " + StateDigest.of(state));
        var backup = backup(args[0]);
        try (var out = Files.newOutputStream(directory.resolve(args[0] + ".backup"))) {
            BackupFormat.write(backup, out);
        }
        System.out.println("backup " + StateDigest.of(backup.state()));
    }

    /// Of a state that the rules produced, because an arbitrary one cannot be restored.
    private static BackupFormat.Content backup(String release) {
        var state = IntStream.iterate(0, seed -> seed + 1).mapToObj(seed -> MixedLog.of(seed).end())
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

    private static boolean usesEveryFeature(State state) {
        var specs = state.groups().values().stream().map(Group::spec).toList();
        return !state.access().users().isEmpty() && !state.notifications().isEmpty()
                && !state.membership().tokens().isEmpty() && state.voterVersion() > 0
                && state.nodes().values().stream().anyMatch(n -> n.keys().isPresent())
                && specs.stream().anyMatch(spec -> !spec.requires().isEmpty())
                && specs.stream().anyMatch(spec -> !AddressRouting.claims(spec).isEmpty())
                && specs.stream().flatMap(spec -> spec.resources().stream())
                        .anyMatch(resource -> resource.kind() instanceof FileSystem);
    }

    /// The first that has some of everything.
    private static State state() {
        for (long seed = SEED;; seed++) {
            var state = CoreArbitraries.state(seed);
            if (state.featureLevel() == Feature.NEWEST && usesEveryFeature(state) && state.groups().size() == 3
                    && !state.requests().buckets().isEmpty()
                    && state.nodes().values().stream().anyMatch(n -> n.fencing().job().isPresent())
                    && state.nodes().values().stream().anyMatch(n -> n.pauseState().draining().isPresent())
                    && !state.events().isEmpty()
                    && state.groups().values().stream().anyMatch(g -> !g.holds().locked().isEmpty())
                    && state.groups().values().stream().anyMatch(g -> !g.former().isEmpty())
                    && state.groups().values().stream().anyMatch(g -> !g.kept().isEmpty())
                    && state.groups().values().stream().anyMatch(g -> g.waiting().isPresent())
                    && state.operations().values().stream().anyMatch(o -> o.group().isEmpty())) {
                return state;
            }
        }
    }
}
