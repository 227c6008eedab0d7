package io.fci.testkit;

import io.fci.config.NodeConfig;
import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.command.Proposal;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership;
import io.fci.core.state.SuspensionTerms;
import io.fci.guard.protocol.Profile;
import io.fci.transport.guard.GroupClaim;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/// The nodes of a cluster and their faults. It replaces failure detection and elections: each fault commits at once
/// what the guards and the leader would conclude a moment later.
///
/// Faults are serialised and wait for the user's instances, so the methods that those may call take no lock.
final class Members {
    private static final Profile PROFILE = Profile.LAN;

    private final UUID clusterId = InstanceAddresses.newClusterId();
    private final ClusterContext shared;
    private final SharedLog log;
    private final String zone;
    private final SortedMap<NodeName, InetSocketAddress> addresses = new TreeMap<>();
    /// The latest run of each node.
    private final Map<NodeName, TestNode> nodes = new ConcurrentSkipListMap<>();
    private final Set<NodeName> frozen = new HashSet<>();
    private boolean partitioned;

    Members(int count, String zone, ClusterContext shared) {
        this.shared = shared;
        this.log = shared.log();
        this.zone = zone;
        for (int i = 1; i <= count; i++) {
            addresses.put(new NodeName("n" + i), LoopbackPorts.next());
        }
    }

    synchronized void start() {
        log.commit(Proposal.founding(new Command.ClusterInit(clusterId(), addresses.keySet().stream().map(name -> {
            var address = endpoint(name);
            return new Command.ClusterInit.Member(name, new Node.Addresses(address, address, address), true);
        }).toList())));
        log.commit(new Command.RaiseLevel(Feature.NEWEST));
        addresses.keySet().forEach(name -> nodes.put(name, new TestNode(config(name), shared)));
        settle();
    }

    private NodeConfig config(NodeName name) {
        var hosts = new TreeMap<NodeName, InetAddress>();
        addresses.forEach((node, address) -> hosts.put(node, address.getAddress()));
        return new NodeConfig(new NodeConfig.Identity(clusterId, "fci-testkit", name, hosts),
                new NodeConfig.Directories(shared.directory(), shared.directory()),
                new NodeConfig.Network(new NodeConfig.Ports(addresses.get(name).getPort(), 0, 0, 0), List.of(), false),
                NodeConfig.Dns.of(zone), PROFILE, NodeConfig.SelfFencing.KILL,
                new NodeConfig.Security(Optional.empty(), Optional.empty(), false), NodeConfig.Programs.DEFAULT);
    }

    String clusterId() {
        return clusterId.toString();
    }

    List<NodeName> names() {
        return List.copyOf(addresses.keySet());
    }

    String endpoint(NodeName name) {
        return LoopbackPorts.text(addresses.get(name));
    }

    /// Without a quorum, the state still names owners that have lost their lease.
    boolean holdsLease(Ownership.Owned owner) {
        return nodes.get(owner.node()).incarnation() == owner.incarnation() && !isSuspended(owner.node());
    }

    boolean isSuspended(NodeName name) {
        return nodes.get(name).isSuspended();
    }

    /// The state shows an exit only after the instance is closed.
    boolean hasStoppingProcess(Group group) {
        return group.owner().filter(owner -> nodes.get(owner.node())
                .hasStoppingProcess(new GroupClaim(owner.incarnation(), group.name().value(), owner.epoch())))
                .isPresent();
    }

    void tick() {
        nodes.values().forEach(TestNode::tick);
    }

    synchronized void crash(NodeName name, boolean keepInstances) {
        var node = nodes.get(name);
        if (!node.isRunning()) {
            throw new IllegalStateException("node " + name + " is already down");
        }
        node.halt();
        if (keepInstances) {
            frozen.add(name);
        } else {
            node.killInstances();
            node.awaitInstancesStopped();
        }
        settle();
    }

    synchronized void suspend(NodeName name) {
        var node = nodes.get(name);
        if (node.incarnation() == 0 || node.isSuspended()) {
            throw new IllegalStateException(
                    "node " + name + (node.isSuspended() ? " is already suspended" : " holds no lease"));
        }
        var state = log.state();
        state.groups().ownedBy(name).forEach(group -> SuspensionTerms.of(state, group).obstacle().ifPresent(why -> {
            throw new IllegalStateException("FCI would kill group '" + group.name() + "' instead of suspending it ("
                    + why.kind() + "); test that with crash()");
        }));
        node.suspend();
    }

    synchronized void resume(NodeName name) {
        if (!isSuspended(name)) {
            throw new IllegalStateException("node " + name + " is not suspended");
        }
        nodes.get(name).resume();
    }

    synchronized void restart(NodeName name) {
        var previous = nodes.get(name);
        if (previous.isRunning()) {
            throw new IllegalStateException("node " + name + " is running; crash it first");
        }
        if (log.state().node(name).isEmpty()) {
            throw new IllegalStateException("node " + name + " was removed from the cluster");
        }
        frozen.remove(name);
        previous.killInstances();
        previous.awaitInstancesStopped();
        nodes.put(name, new TestNode(config(name), shared));
        settle();
    }

    synchronized void loseQuorum() {
        if (partitioned) {
            throw new IllegalStateException("loseQuorum() was already called; call restoreQuorum() first");
        }
        partitioned = true;
        settle();
    }

    synchronized void restoreQuorum() {
        if (!partitioned) {
            throw new IllegalStateException("loseQuorum() was not called" + (log.leader().isPresent()
                    ? ""
                    : "; the quorum is lost because too many nodes are down, so restart one of them"));
        }
        partitioned = false;
        settle();
    }

    private void settle() {
        var running = nodes.values().stream().filter(TestNode::isRunning).toList();
        if (partitioned || running.size() < log.state().majority()) {
            log.setLeader(Optional.empty());
            running.forEach(TestNode::killInstances);
            running.forEach(TestNode::awaitInstancesStopped);
            return;
        }
        var joining = running.stream().filter(node -> node.incarnation() == 0).toList();
        // A new incarnation is evidence that the old instances have stopped, and an earlier wait may have timed out.
        joining.forEach(TestNode::awaitInstancesStopped);
        log.setLeader(log.leader().filter(leader -> nodes.get(leader).isRunning())
                .or(() -> Optional.of(running.getFirst().name())));
        joining.forEach(TestNode::join);
        log.state().nodes().values().stream().filter(node -> node.isUp() && !nodes.get(node.name()).isRunning())
                .forEach(lost -> declareLost(lost, running));
    }

    private void declareLost(Node lost, List<TestNode> witnesses) {
        if (!frozen.contains(lost.name())) {
            nodes.get(lost.name()).awaitInstancesStopped();
        }
        var acceptors = new TreeMap<NodeName, Long>();
        witnesses.forEach(witness -> acceptors.put(witness.name(),
                log.state().node(witness.name()).flatMap(Node::guard).orElseThrow().incarnation()));
        log.commit(new Command.NodeLost(lost.name(), lost.life().last(),
                new Evidence.Attests(acceptors, TimeUnit.NANOSECONDS.toMillis(PROFILE.acceptorWaitNanos()))));
    }

    /// Reports failures to [ClusterContext#errors], so that one blocked instance does not keep the others running.
    synchronized void stop() {
        log.setLeader(Optional.empty());
        nodes.values().forEach(TestNode::halt);
        nodes.values().forEach(TestNode::killInstances);
        for (var node : nodes.values()) {
            try {
                node.awaitInstancesStopped();
            } catch (IllegalStateException e) {
                shared.errors().accept(e);
            }
        }
    }
}
