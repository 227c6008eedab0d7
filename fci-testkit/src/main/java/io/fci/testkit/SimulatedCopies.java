package io.fci.testkit;

import io.fci.core.replication.CopyGoal;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.Replication;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import io.fci.node.copy.CopyLink;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The copies of replicated data in one cluster, with their disks and their links to the nodes' real controllers.
/// Thread-safe.
final class SimulatedCopies {
    /// Both by the name of the copy, such as `db@n1`.
    private final Map<GroupName, SimulatedCopy> running = new ConcurrentHashMap<>();
    private final Map<GroupName, Link> links = new ConcurrentHashMap<>();
    private final Set<DiskKey> paused = new HashSet<>();
    private final Map<DiskKey, SimulatedCopy.Disk> disks = new HashMap<>();
    private final Set<NodeName> active = new HashSet<>();

    /// @param secret unlike a name, it survives a rename and differs for a group that is created again
    private record DiskKey(Replication.Secret secret, NodeName node) {}

    CopyLink.Factory linksOf(NodeName node) {
        return (group, _, receiver) -> new Link(group.on(node), receiver);
    }

    /// @return stops the copy
    AutoCloseable start(GroupName group, NodeName node) {
        var copy = new SimulatedCopy(group, node);
        running.put(group.on(node), copy);
        return () -> stop(copy);
    }

    private synchronized void stop(SimulatedCopy copy) {
        var name = copy.group.on(copy.node);
        running.remove(name, copy);
        Optional.ofNullable(links.get(name)).ifPresent(link -> link.connect(Optional.empty()));
    }

    /// @return false if that was so already
    synchronized boolean setPaused(Group group, NodeName node, boolean pause) {
        var copy = new DiskKey(group.replication().secret(), node);
        return pause ? paused.add(copy) : paused.remove(copy);
    }

    /// Whether the log shows the consequence of a paused standby.
    static boolean hasNoticedPause(State state, Group group, NodeName standby) {
        if (CopyStates.policy(group).asynchronous()) {
            return CopyStates.report(state, group, standby).filter(report -> !report.details().catchingUp()).isEmpty();
        }
        var members = group.replication().members();
        return !members.containsKey(standby) || (members.size() <= CopyStates.minCopies(state, group)
                && group.owner().flatMap(owner -> CopyStates.report(state, group, owner.node()))
                        .filter(report -> report.details().commitsWait()).isPresent());
    }

    /// @param acts whether the node holds its lease, and is not suspended
    synchronized void tick(NodeName node, boolean acts) {
        if (!acts) {
            active.remove(node);
            return;
        }
        active.add(node);
        running.values().stream().filter(copy -> copy.node.equals(node)).forEach(this::step);
    }

    private void step(SimulatedCopy copy) {
        var peers = running.values().stream()
                .filter(peer -> peer.group.equals(copy.group) && replicates(copy) && replicates(peer)).toList();
        copy.goal.filter(goal -> !goal.secret().equals(Replication.Secret.NONE)).ifPresent(goal -> copy.step(goal,
                disks.computeIfAbsent(new DiskKey(goal.secret(), copy.node), _ -> new SimulatedCopy.Disk()), peers));
        Optional.ofNullable(links.get(copy.group.on(copy.node))).ifPresent(link -> {
            link.connect(Optional.of(copy));
            link.receiver.received(copy.status());
        });
    }

    private boolean replicates(SimulatedCopy copy) {
        return active.contains(copy.node)
                && copy.goal.filter(goal -> paused.contains(new DiskKey(goal.secret(), copy.node))).isEmpty();
    }

    private final class Link implements CopyLink {
        private final GroupName name;
        private final Receiver receiver;
        private volatile Optional<SimulatedCopy> connected = Optional.empty();

        Link(GroupName name, Receiver receiver) {
            this.name = name;
            this.receiver = receiver;
        }

        void connect(Optional<SimulatedCopy> copy) {
            if (!connected.equals(copy)) {
                connected = copy;
                receiver.connected(copy.isPresent());
            }
        }

        @Override
        public Map<String, String> environment() {
            return Map.of();
        }

        @Override
        public void start() {
            links.put(name, this);
        }

        @Override
        public void send(CopyGoal goal) {
            connected.ifPresent(copy -> copy.goal = Optional.of(goal));
        }

        @Override
        public void close() {
            links.remove(name, this);
        }
    }
}
