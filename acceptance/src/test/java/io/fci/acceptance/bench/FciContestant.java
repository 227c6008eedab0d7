package io.fci.acceptance.bench;

/// FCI with the service as an instance: an address, a name and a process.
record FciContestant(FciCluster cluster) implements Contestant {
    static FciContestant create(FciCluster cluster) {
        cluster.client.groups().create(Workload.instance(cluster.testbed.plan(), 0, Service.command()).toGroup());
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

    @Override
    public void moveFrom(String owner) {
        cluster.client.groups().move(Service.GROUP, move -> move.setNode(nodeAfter(owner)));
    }
}
