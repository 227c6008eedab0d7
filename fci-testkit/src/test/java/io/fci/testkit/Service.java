package io.fci.testkit;

import static io.fci.testing.TestTimeouts.scaled;

import io.fci.client.FailoverInstance;
import io.fci.client.lease.Lease;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A user's service that records its starts and stops.
final class Service implements InstanceFactory {
    final List<String> history = new CopyOnWriteArrayList<>();
    private final BlockingQueue<Run> runs = new LinkedBlockingQueue<>();

    record Run(InstanceContext context, Lease lease) {}

    static FailoverInstance orders() {
        return FailoverInstance.named("orders").address("192.0.2.50/24").process("/opt/orders/bin/server");
    }

    /// Registers a new service and waits until it is online on n1.
    static Service online(TestCluster cluster) {
        var service = new Service();
        cluster.register("orders", service);
        cluster.client().groups().create(orders().preferredNodes(List.of("n1", "n2", "n3")).toGroup());
        cluster.awaitOnline("orders");
        return service;
    }

    @Override
    public AutoCloseable start(InstanceContext context) {
        history.add("start " + context.node());
        runs.add(new Run(context, Lease.fromEnvironment(context.environment())));
        return () -> history.add("stop " + context.node());
    }

    Run nextRun() throws InterruptedException {
        var run = runs.poll(scaled(30), TimeUnit.SECONDS);
        if (run == null) {
            throw new AssertionError("no instance started after " + history);
        }
        return run;
    }
}
