package io.fci.acceptance.bench;

import io.fci.v1.Group;
import java.time.Duration;
import java.util.List;
import java.util.stream.DoubleStream;

/// A closed loop of writes: each client changes the description of its own group, and does so again when that is acknowledged.
record WriteLoad(Samples millis, double perSecond) {
    /// @param groups one for each client; they exist
    /// @param connections shared evenly by the clients
    static WriteLoad run(List<Store> connections, List<Group> groups, Duration time) {
        long before = versions(connections.getFirst(), groups);
        long begun = System.nanoTime();
        var latencies = Parallel.map(groups.size(), groups.size(),
                i -> write(connections.get(i % connections.size()), groups.get(i), begun + time.toNanos()));
        double seconds = (System.nanoTime() - begun) / 1e9;
        var millis = new Samples(latencies.stream().flatMapToDouble(each -> each));
        long committed = versions(connections.getFirst(), groups) - before;
        if (committed != millis.count()) {
            throw new AssertionError(
                    millis.count() + " writes were acknowledged, but " + committed + " changes committed");
        }
        return new WriteLoad(millis, committed / seconds);
    }

    private static DoubleStream write(Store store, Group group, long end) {
        var millis = DoubleStream.builder();
        for (long begun = System.nanoTime(); begun - end < 0; begun = System.nanoTime()) {
            store.write(group.toBuilder().setSpec(group.getSpec().toBuilder().setDescription("" + begun)).build());
            millis.add((System.nanoTime() - begun) / 1e6);
        }
        return millis.build();
    }

    private static long versions(Store store, List<Group> groups) {
        return groups.stream().mapToLong(group -> store.version(group.getName())).sum();
    }
}
