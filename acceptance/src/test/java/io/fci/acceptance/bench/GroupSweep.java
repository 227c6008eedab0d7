package io.fci.acceptance.bench;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// A client of many groups. It waits for one group at a time, so that it takes little CPU time from the failover.
final class GroupSweep {
    private static final int CALL_MILLIS = 20;
    private static final Duration PAUSE = Duration.ofMillis(5);

    private final List<Integer> groups;
    private final String node;
    private final CompletableFuture<Double> outage;

    /// Returns when each of the groups has answered from that node, so that the client knows its hardware address.
    GroupSweep(List<Integer> groups, String node) {
        this.groups = groups;
        this.node = node;
        groups.forEach(group -> await(group, node::equals));
        this.outage = CompletableFuture.supplyAsync(this::measure, Thread.ofPlatform().daemon()::start);
    }

    /// From the last answer of the node until every group has answered from another one.
    double outageMillis() {
        return outage.join();
    }

    private double measure() {
        long lastAnswer = System.nanoTime();
        long deadline = lastAnswer + FciCluster.PATIENCE.toNanos();
        for (var owner = Optional.of(node); owner.filter(name -> !name.equals(node)).isEmpty();) {
            lastAnswer = owner.isPresent() ? System.nanoTime() : lastAnswer;
            pause(groups.getFirst(), deadline);
            owner = call(groups.getFirst());
        }
        groups.forEach(group -> await(group, name -> !name.equals(node)));
        return (System.nanoTime() - lastAnswer) / 1e6;
    }

    private static void await(int group, Predicate<String> owner) {
        long deadline = System.nanoTime() + FciCluster.PATIENCE.toNanos();
        while (call(group).filter(owner).isEmpty()) {
            pause(group, deadline);
        }
    }

    private static void pause(int group, long deadline) {
        if (System.nanoTime() - deadline > 0) {
            throw new AssertionError(Workload.name(group) + " does not answer from the expected node");
        }
        Machine.pass(PAUSE);
    }

    private static Optional<String> call(int group) {
        return Service.call(Workload.address(group), Workload.port(group), CALL_MILLIS).map(Service.Server::node);
    }
}
