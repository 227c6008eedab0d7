package io.fci.consistency;

import io.fci.consensus.ratis.Lab;
import io.fci.consistency.ApiReply.MaybeDone;
import io.fci.consistency.ApiReply.NotDone;
import io.fci.consistency.ApiReply.Written;
import io.fci.consistency.ApiRequest.Write;
import io.fci.consistency.RunPlan.FaultKind;
import io.fci.consistency.RunPlan.PlannedFault;
import io.fci.core.state.NodeName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Executes one plan on a new cluster. Every phase ends on a condition, never after a time.
final class ConsistencyRun {
    private static final Duration ATTEMPT = Duration.ofSeconds(2);
    private static final Duration BUDGET = Duration.ofSeconds(10);
    private static final int WATCH_LOSES_EVERY = 5;
    private static final Predicate<RecordedCall> WRITTEN = call -> call.reply() instanceof Written;

    /// A fault that has been injected and ended.
    record InjectedFault(FaultKind kind, NodeName node, long start, long end) {
        @Override
        public String toString() {
            return RecordedCall.millis(start) + "-" + RecordedCall.millis(end) + " ms " + kind + " " + node;
        }
    }

    record Recording(List<RecordedCall> calls, List<WatchLog> watches, WatchLog cache, List<InjectedFault> faults,
            int lostResponses, int delayedAttempts) {
        List<String> problems() {
            return HistoryChecker.problems(calls, Stream.concat(watches.stream(), Stream.of(cache)).toList());
        }
    }

    private final FaultyCluster cluster;
    private final CallLog log = new CallLog();
    private final List<WatchRecorder> watches = new ArrayList<>();
    private final CacheRecorder cache = new CacheRecorder();
    private final List<InjectedFault> faults = new ArrayList<>();

    private ConsistencyRun(FaultyCluster cluster) {
        this.cluster = cluster;
    }

    static Recording record(RunPlan plan, Path data) {
        try (var cluster = new FaultyCluster(data)) {
            cluster.start();
            var run = new ConsistencyRun(cluster);
            try {
                return run.execute(plan);
            } finally {
                run.watches.forEach(WatchRecorder::close);
                run.cache.close();
            }
        }
    }

    private Recording execute(RunPlan plan) {
        startWatches();
        try (var traffic = new ClientTraffic(cluster, plan.programs(), log)) {
            for (var fault : plan.faults()) {
                traffic.await("writes before " + fault + " and after " + faults, fault.writes(), WRITTEN);
                inject(fault, traffic);
            }
            traffic.await("writes after " + faults, 20, WRITTEN);
        }
        finish(new RecordingClient("final", cluster.client(Lab.NAMES, BUDGET.dividedBy(2), BUDGET, 1), log));
        return new Recording(log.calls(), watches.stream().map(WatchRecorder::log).toList(), cache.log(), faults,
                cluster.lostResponses(), cluster.delayedAttempts());
    }

    /// A pinned watch has to resume on its node after each fault there, and needs a new snapshot when the node got one.
    private void startWatches() {
        watch("roaming", Lab.NAMES, false);
        watch("roaming-selector", Lab.NAMES.reversed(), true);
        Lab.NAMES.forEach(node -> watch(ClientTraffic.pinnedTo(node), List.of(node), node.equals(Lab.NAMES.get(1))));
        cache.start(cluster.client(Lab.NAMES, ATTEMPT, BUDGET, WATCH_LOSES_EVERY).fci());
        cluster.await("the first snapshots", () -> watches.stream().allMatch(
                watch -> watch.log().deliveries().stream().anyMatch(WatchLog.Synced.class::isInstance)));
    }

    private void watch(String name, List<NodeName> nodes, boolean selector) {
        watches.add(new WatchRecorder(name, cluster.client(nodes, ATTEMPT, BUDGET, WATCH_LOSES_EVERY).fci(), selector));
    }

    private void inject(PlannedFault fault, ClientTraffic traffic) {
        var leader = cluster.leader();
        var node = switch (fault.kind()) {
            case KILL_LEADER, PARTITION_LEADER, PAUSE_LEADER, KILL_ALL -> leader;
            default -> FaultyCluster.others(leader).get(fault.variant() % 2);
        };
        long start = log.now();
        Runnable endLoss = fault.lossy() ? cluster.loseResponses() : () -> {};
        Runnable end = switch (fault.kind()) {
            case KILL_FOLLOWER, KILL_LEADER -> cluster.kill(List.of(node));
            case KILL_ALL -> cluster.kill(Lab.NAMES);
            case PARTITION_FOLLOWER, PARTITION_LEADER -> cluster.partition(node);
            case PAUSE_FOLLOWER, PAUSE_LEADER -> cluster.pause(node);
            case STALL_APPLYING -> cluster.stallApplying(node);
            case LOSE_RESPONSES -> cluster.loseResponses();
            case INSTALL_SNAPSHOT -> fault.variant() < 2 ? cluster.partition(node) : cluster.kill(List.of(node));
        };
        awaitEffect(fault, node, traffic);
        if (fault.kind() == FaultKind.INSTALL_SNAPSHOT) {
            // The node missed this revision, so only a leader can give it a snapshot that has it.
            long missed = cluster.newestRevision();
            cluster.purgeLogs(FaultyCluster.others(node));
            end.run();
            cluster.await("a snapshot on " + node, () -> cluster.restoredRevision(node) >= missed);
        } else {
            end.run();
        }
        endLoss.run();
        faults.add(new InjectedFault(fault.kind(), node, start, log.now()));
    }

    private void awaitEffect(PlannedFault fault, NodeName node, ClientTraffic traffic) {
        var during = " during " + fault + " and after " + faults;
        if (fault.kind() == FaultKind.KILL_ALL) {
            traffic.await("a failed write" + during, 1,
                    call -> call.request() instanceof Write && call.reply() instanceof NotDone);
            return;
        }
        // On a busy machine a stalled follower may win an election, after which no write can succeed.
        traffic.await("writes" + during, fault.writes(),
                WRITTEN.or(_ -> fault.kind() == FaultKind.STALL_APPLYING && cluster.leads(node)));
        if (fault.kind() == FaultKind.LOSE_RESPONSES) {
            traffic.await("unknown outcomes" + during, 2, call -> call.reply() instanceof MaybeDone);
        } else {
            // The node has missed writes by now, so any answer that it still gives is likely to be stale.
            traffic.await("a call to the faulty node" + during, 1,
                    call -> call.client().equals(ClientTraffic.pinnedTo(node)));
        }
    }

    /// Settles every unknown outcome through the API. With all groups deleted, a repeat succeeds only if the request was
    /// applied before, or if it is a create; those come last, and their revision shows when they were applied.
    private void finish(RecordingClient client) {
        cluster.untilAnswered(client, log.newId(), new ApiRequest.ListAll());
        var unknown = new LinkedHashMap<String, ApiRequest>();
        log.calls().stream().filter(call -> call.reply() instanceof MaybeDone)
                .forEach(call -> unknown.put(call.id(), call.request()));
        RunPlan.NAMES.forEach(
                name -> cluster.untilAnswered(client, log.newId(), new ApiRequest.Delete(name, Optional.empty())));
        unknown.entrySet().stream()
                .sorted(Comparator.comparing(request -> request.getValue() instanceof ApiRequest.Create))
                .forEach(request -> cluster.untilAnswered(client, request.getKey(), request.getValue()));
        // Every watch selects the markers. A watch has delivered a whole snapshot or revision once a later one arrives.
        createAndAwait(client, "marker");
        cluster.untilAnswered(client, log.newId(), new ApiRequest.ListAll());
        createAndAwait(client, "end-marker");
    }

    private void createAndAwait(RecordingClient client, String name) {
        var id = log.newId();
        cluster.untilAnswered(client, id,
                new ApiRequest.Create(name, id, Map.of(ClientProgram.TIER, ClientProgram.GOLD)));
        watches.forEach(watch -> cluster.await("watch " + watch.log().watcher() + " delivers " + name,
                () -> watch.log().deliveries().reversed().stream()
                        .anyMatch(delivery -> delivery instanceof WatchLog.Put put && put.name().equals(name))));
        cluster.await("the cache's listener knows " + name, () -> cache.hasCaughtUpWith(name));
    }
}
