package io.fci.consistency;

import io.fci.consensus.ratis.Lab;
import io.fci.consistency.ClientProgram.Issued;
import io.fci.core.state.NodeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/// Runs the client programs concurrently. Three clients fail over between the nodes. Three impatient ones stay with one
/// node each, so that a faulty node keeps getting calls and outcomes stay unknown.
final class ClientTraffic implements AutoCloseable {
    /// How far a client runs ahead of the fault schedule. Keeps a history far below the request IDs that a cluster remembers.
    private static final int STEPS_AHEAD = 15;
    private static final List<Duration> ATTEMPTS = List.of(Duration.ofSeconds(2), Duration.ofSeconds(1),
            Duration.ofMillis(300));
    private static final Duration BUDGET = Duration.ofSeconds(10);
    private static final Duration PINNED_BUDGET = Duration.ofMillis(500);

    private final FaultyCluster cluster;
    private final CallLog log;
    private final List<Semaphore> permits = new ArrayList<>();
    private final List<CompletableFuture<Void>> threads = new ArrayList<>();
    private volatile boolean stopped;

    ClientTraffic(FaultyCluster cluster, List<List<RunPlan.Instruction>> programs, CallLog log) {
        this.cluster = cluster;
        this.log = log;
        var clients = new ArrayList<RecordingClient>();
        for (int i = 0; i < Lab.NAMES.size(); i++) {
            var order = new ArrayList<>(Lab.NAMES);
            Collections.rotate(order, i);
            clients.add(new RecordingClient("roaming-" + i, cluster.client(order, ATTEMPTS.get(i), BUDGET, 2), log));
            var node = Lab.NAMES.get(i);
            clients.add(new RecordingClient(pinnedTo(node),
                    cluster.client(List.of(node), PINNED_BUDGET, PINNED_BUDGET, 1), log));
        }
        var issued = new CopyOnWriteArrayList<Issued>();
        for (int i = 0; i < clients.size(); i++) {
            var program = new ClientProgram(clients.get(i), programs.get(i), log, issued);
            var steps = new Semaphore(0);
            permits.add(steps);
            threads.add(CompletableFuture.runAsync(() -> {
                for (steps.acquireUninterruptibly(); !stopped; steps.acquireUninterruptibly()) {
                    program.step();
                }
            }, Thread.ofPlatform().daemon()::start));
        }
    }

    static String pinnedTo(NodeName node) {
        return "pinned-" + node.value();
    }

    /// Keeps the clients running until `count` calls that begin from now on match. They are still busy afterwards.
    void await(String what, int count, Predicate<RecordedCall> matches) {
        long since = log.now();
        cluster.await(what, () -> {
            threads.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            permits.forEach(steps -> steps.release(Math.max(0, STEPS_AHEAD - steps.availablePermits())));
            return log.countSince(since, matches) >= count;
        });
    }

    /// Returns when the calls in flight are recorded.
    @Override
    public void close() {
        stopped = true;
        permits.forEach(Semaphore::release);
        Lab.await("the clients stop", FaultyCluster.TIMEOUT,
                () -> threads.stream().allMatch(CompletableFuture::isDone));
        threads.forEach(CompletableFuture::join);
    }
}
