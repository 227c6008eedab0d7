package io.fci.acceptance.bench;

import io.fci.client.FailoverInstance;
import java.util.stream.Stream;

/// FCI with the service in one group.
record FciContestant(FciCluster cluster) implements Contestant {
    /// An address, a name and a process.
    static FciContestant create(FciCluster cluster) {
        cluster.client.groups().create(Workload.instance(cluster.testbed.plan(), 0, Service.command()).toGroup());
        return new FciContestant(cluster);
    }

    /// As with keepalived, the server runs on every node outside the cluster. It ends with its node.
    static FciContestant createAddressOnly(FciCluster cluster) {
        var detached = Stream.concat(Stream.of("setsid", "--fork"), Stream.of(Service.command()))
                .toArray(String[]::new);
        cluster.testbed.nodes().forEach(node -> cluster.testbed.on(node, detached).orFail());
        cluster.client.groups()
                .create(FailoverInstance.named(Service.GROUP).address(Service.ADDRESS + "/16").toGroup());
        return new FciContestant(cluster);
    }

    @Override
    public Testbed testbed() {
        return cluster.testbed;
    }

    @Override
    public void settle() {
        cluster.awaitNodes();
        testbed().nodes().forEach(cluster::awaitCaughtUp);
        // The loss of an owner that also leads costs an election, which explains the spread of samples.
        System.err.println("FCI: " + cluster.owner(Service.GROUP) + " owns, " + cluster.leader() + " leads");
    }

    /// Lets every node run the group once, so that the first sample does not pay for loading that code.
    void warmUp() {
        settle();
        testbed().nodes().forEach(_ -> cluster.move(Service.GROUP, nodeAfter(cluster.owner(Service.GROUP))));
    }

    /// Moves the group to the leader, or away from it.
    void place(boolean onTheLeader) {
        var leader = cluster.leader();
        if (cluster.owner(Service.GROUP).equals(leader) != onTheLeader) {
            cluster.move(Service.GROUP, onTheLeader ? leader : nodeAfter(leader));
        }
    }

    @Override
    public void moveFrom(String owner) {
        cluster.client.groups().move(Service.GROUP, move -> move.setNode(nodeAfter(owner)));
    }
}
