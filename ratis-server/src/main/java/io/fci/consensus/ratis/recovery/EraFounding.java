package io.fci.consensus.ratis.recovery;

import io.fci.config.Era;
import io.fci.config.NodeConfig;
import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.consensus.ratis.storage.DataMarker;
import io.fci.consensus.ratis.storage.EraDirectory;
import io.fci.consensus.ratis.transport.EraClient;
import io.fci.consensus.ratis.transport.EraStatus;
import io.fci.core.Recoveries;
import io.fci.core.command.Command;
import io.fci.core.command.Recovery;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.time.Clock;
import io.fci.transport.tls.Credentials;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.server.protocol.TermIndex;

/// Begins a new era on this node. The caller holds the lock of the data directory.
public final class EraFounding {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private final NodeConfig config;
    private final Optional<Credentials> credentials;
    private final RecoverySource source;
    private final List<String> warnings = new ArrayList<>();
    /// The highest revision and the latest time that anything but the source shows.
    private long knownRevision;
    private long knownMillis;

    /// @param config in the era that the data directory has now
    public EraFounding(NodeConfig config, Optional<Credentials> credentials, RecoverySource source) {
        this.config = config;
        this.credentials = credentials;
        this.source = source;
        this.knownRevision = Era.revisionOf(config.era());
        this.knownMillis = source.wallMillis();
    }

    /// @param declaredOff may be empty in a dry run, which then only shows the plan
    public void run(Optional<Set<String>> declaredOff, long epochsAbove, boolean dryRun, Clock clock,
            Consumer<String> out) throws RecoveryRefused, CannotStart, IOException {
        boolean hasData = new DataMarker(config).exists();
        var mustBeOff = mustBeOff(hasData);
        var off = dryRun && declaredOff.isEmpty() ? mustBeOff : checked(declaredOff.orElse(Set.of()), mustBeOff);
        if (Era.isSuperseded(config)) {
            warnings.add("The cluster was recovered without this node before, and this source may lack every change"
                    + " since then. If the recovered cluster still exists, use 'fci recover --join' instead.");
        }
        if (source.isBackup() && hasData) {
            compareOwnLog();
        }
        probeOthers();
        long now = clock.wallMillis();
        var members = config.nodes().keySet().stream()
                .map(name -> new Command.ClusterInit.Member(name, config.addressesOf(name), true)).toList();
        var recovery = new Recovery(config.node(), source.isBackup(), members, List.copyOf(off),
                revision(now, epochsAbove), now);
        State first = Recoveries.apply(source.state(), recovery);
        RecoveryReport.plan(source, recovery, first, warnings).forEach(out);
        if (!dryRun) {
            var directory = new EraDirectory(config.inEra(Optional.of(new Era(UUID.randomUUID(), first.revision()))));
            directory.found(first);
            RecoveryReport.done(recovery, Optional.of(directory.kept()).filter(_ -> hasData)).forEach(out);
        }
    }

    /// On a new machine at another address, the former machine of this name must be off too.
    private SortedSet<NodeName> mustBeOff(boolean hasData) {
        var names = new TreeSet<>(source.state().nodes().keySet());
        if (hasData || source.state().node(config.node())
                .filter(former -> former.addresses().equals(config.addressesOf(config.node()))).isPresent()) {
            names.remove(config.node());
        }
        return names;
    }

    private SortedSet<NodeName> checked(Set<String> declared, SortedSet<NodeName> required) throws RecoveryRefused {
        var known = new TreeMap<String, NodeName>();
        source.state().nodes().keySet().forEach(name -> known.put(name.value(), name));
        config.nodes().keySet().forEach(name -> known.put(name.value(), name));
        var off = new TreeSet<NodeName>();
        for (var name : declared) {
            if (!known.containsKey(name)) {
                throw RecoveryRefused.invalid("'" + name + "' is not a node of this cluster (nodes: "
                        + String.join(", ", known.keySet()) + ")");
            }
            off.add(known.get(name));
        }
        if (!off.containsAll(required)) {
            throw RecoveryRefused.invalid("the former nodes " + RecoveryReport.list(required) + " must all be off, or"
                    + " have FCI stopped; check that, and name each of them in --others-are-off");
        }
        return off;
    }

    private void compareOwnLog() {
        try {
            var own = RecoverySource.ofLog(config);
            knownRevision = Math.max(knownRevision, own.state().revision());
            knownMillis = Math.max(knownMillis, own.wallMillis());
            if (own.state().revision() > source.state().revision()) {
                warnings.add("This node's own log is newer than the backup (revision " + own.state().revision()
                        + "). To keep its changes, recover without --from.");
            }
        } catch (RecoveryRefused e) {
            warnings.add("This node's own log could not be compared with the backup: " + e.getMessage());
        }
    }

    /// Asks at the former addresses and at the new ones.
    private void probeOthers() throws RecoveryRefused {
        var addresses = new TreeSet<>(config.apiAddresses().values());
        source.state().nodes().values().forEach(node -> addresses.add(node.addresses().api()));
        addresses.remove(config.addressesOf(config.node()).api());
        var probes = new LinkedHashMap<String, CompletableFuture<EraClient.Probe>>();
        addresses.forEach(address -> probes.put(address, CompletableFuture.supplyAsync(() -> {
            try (var client = new EraClient(config, address, Credentials.forPeers(credentials).get())) {
                return client.status(PROBE_TIMEOUT);
            }
        }, Thread::startVirtualThread)));
        for (var probe : probes.entrySet()) {
            switch (probe.getValue().join()) {
                case EraClient.Probe.Reported(var status) -> judge(status);
                case EraClient.Probe.Declined(var why) -> throw RecoveryRefused.notNow("a node is running at "
                        + probe.getKey() + " and does not report its state (" + why + "); stop it first");
                case EraClient.Probe.Unreached _ -> {
                    // As the operator declared.
                }
            }
        }
    }

    private void judge(EraStatus peer) throws RecoveryRefused {
        var node = "node " + peer.node();
        long era = Era.revisionOf(peer.era());
        if (era > Era.revisionOf(config.era())) {
            throw RecoveryRefused.notNow(node + " has been recovered already; to join it, run 'fci recover --join "
                    + peer.node() + "'");
        }
        if (peer.leader().isPresent()) {
            throw RecoveryRefused.notNow(node + " is running and has a leader (" + peer.leader().get()
                    + "), so the cluster has a quorum; a recovery would cause split-brain");
        }
        boolean newer = source.lastEntry()
                .map(own -> peer.era().equals(config.era())
                        && TermIndex.valueOf(peer.term(), peer.index()).compareTo(own) > 0)
                .orElse(peer.revision() > source.state().revision());
        if (newer) {
            throw RecoveryRefused.notNow(node + " is running and has newer data; stop it and run 'fci recover' there");
        }
        knownRevision = Math.max(knownRevision, peer.revision());
        warnings.add("FCI is still running on " + peer.node() + ", without a leader and without newer data. Stop it.");
    }

    private long revision(long now, long epochsAbove) throws RecoveryRefused {
        try {
            return Recoveries.revision(source.state(), knownRevision, knownMillis, now, epochsAbove);
        } catch (IllegalArgumentException e) {
            throw RecoveryRefused.notNow(e.getMessage());
        }
    }
}
