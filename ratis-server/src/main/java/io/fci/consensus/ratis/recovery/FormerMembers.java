package io.fci.consensus.ratis.recovery;

import io.fci.config.MemberDirectory;
import io.fci.config.NodeConfig;
import io.fci.consensus.ratis.transport.EraClient;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.transport.tls.Credentials;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// The machines that may still run the cluster that is about to be recovered.
final class FormerMembers {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private final NodeConfig config;
    private final State state;
    /// The member file may be newer than a backup, or than the snapshot of a non-voter.
    private final MemberDirectory directory;

    FormerMembers(NodeConfig config, State state) {
        this.config = config;
        this.state = state;
        this.directory = config.managed() ? MemberDirectory.open(config) : MemberDirectory.of(config);
    }

    /// On a new machine at another address, the former machine of this name must be off too.
    SortedSet<NodeName> mustBeOff(boolean hasData) {
        var names = new TreeSet<>(state.nodes().keySet());
        if (config.managed()) {
            names.addAll(directory.others());
        }
        if (hasData || state.node(config.node())
                .filter(former -> former.addresses().equals(config.addressesOf(config.node()))).isPresent()) {
            names.remove(config.node());
        }
        return names;
    }

    /// The former members and the new ones.
    SortedSet<NodeName> known() {
        var names = new TreeSet<>(state.nodes().keySet());
        names.addAll(directory.current().members().keySet());
        return names;
    }

    /// Asks at the former addresses and at the new ones, on both network paths.
    ///
    /// @return the answers by address
    Map<String, EraClient.Probe> probe(Optional<Credentials> credentials) {
        var byApi = new TreeMap<String, Node.Addresses>();
        directory.others().stream().flatMap(name -> directory.addressesOf(name).stream()).map(config.ports()::at)
                .forEach(each -> byApi.put(each.api(), each));
        state.nodes().values().stream().flatMap(node -> node.allAddresses().stream())
                .forEach(each -> byApi.put(each.api(), each));
        config.addresses().forEach(own -> byApi.remove(config.ports().at(own).api()));
        var running = byApi.values().stream().map(each -> Map.entry(each.api(),
                CompletableFuture.supplyAsync(() -> probe(each, credentials), Thread::startVirtualThread))).toList();
        var answers = new LinkedHashMap<String, EraClient.Probe>();
        running.forEach(probe -> answers.put(probe.getKey(), probe.getValue().join()));
        return answers;
    }

    /// A machine that accepts the connection is on, even if its handshake fails or its daemon hangs. One whose daemon
    /// cannot start still runs its groups.
    private EraClient.Probe probe(Node.Addresses addresses, Optional<Credentials> credentials) {
        var guard = CompletableFuture.supplyAsync(
                () -> GuardDetector.listens(socketAddress(addresses.lease()), socketAddress(addresses.api())),
                Thread::startVirtualThread);
        try (var client = new EraClient(config, addresses.api(), Credentials.forPeers(credentials).get())) {
            var answer = client.status(PROBE_TIMEOUT);
            if (!(answer instanceof EraClient.Probe.Unreached(var why))) {
                return answer;
            }
            if (client.acceptsConnections(PROBE_TIMEOUT)) {
                return new EraClient.Probe.Declined(why);
            }
            return guard.join()
                    ? new EraClient.Probe.Declined("its guard listens at " + addresses.lease() + " and may run groups")
                    : answer;
        }
    }

    private static InetSocketAddress socketAddress(String hostAndPort) {
        return new InetSocketAddress(InetAddress.ofLiteral(Node.Addresses.host(hostAndPort)),
                Integer.parseInt(hostAndPort.substring(hostAndPort.lastIndexOf(':') + 1)));
    }
}
