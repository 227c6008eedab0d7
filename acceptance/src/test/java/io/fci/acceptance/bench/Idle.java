package io.fci.acceptance.bench;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/// The cost of nodes that nobody asks anything. It is their mean, since the median would leave out the leader or master.
record Idle(Duration settle, Duration window) {
    static final String CPU = "idle node: % of a processor";
    static final String RSS = "idle node: RSS, MB";
    static final String WAKE_UPS = "quietest idle node: wake-ups per second";

    private record Reading(Usage usage, long nanos, double processorMillis, long packets) {
        Reading(Usage usage) {
            this(usage, System.nanoTime(), usage.processorMillis(), usage.packetsSent());
        }
    }

    void measure(Testbed testbed, Results results, String subject) {
        Machine.pass(settle);
        var serving = Service.await();
        var before = read(testbed);
        Machine.pass(window);
        var after = read(testbed);
        if (!Service.await().equals(serving)) {
            throw new AssertionError(subject + " was not idle: its service moved or started anew");
        }
        results.add(CPU, subject, perNodeSecond(before, after, Reading::processorMillis) / 10);
        results.add("idle node: PSS, MB", subject, sum(after, node -> node.usage.megabytes("Pss")) / after.size());
        results.add(RSS, subject, sum(after, node -> node.usage.megabytes("Rss")) / after.size());
        results.add("idle node: packets sent a second", subject, perNodeSecond(before, after, Reading::packets));
    }

    /// For a cluster without the [Service].
    double cpuPercent(Testbed testbed) {
        Machine.pass(settle);
        var before = read(testbed);
        Machine.pass(window);
        return perNodeSecond(before, read(testbed), Reading::processorMillis) / 10;
    }

    /// Where the processor time and the memory of FCI's nodes go.
    void profile(Testbed testbed, Results results, Results profile, String subject) {
        var column = "a second of an idle node, " + subject;
        long begun = System.nanoTime();
        var before = ThreadTimes.of(testbed);
        Machine.pass(window);
        double nodeSeconds = testbed.nodes().size() * (System.nanoTime() - begun) / 1e9;
        var after = ThreadTimes.of(testbed);
        after.since(before, nodeSeconds, profile, column);
        results.add(WAKE_UPS, subject, after.minTurnsOfANodeSince(before) * testbed.nodes().size() / nodeSeconds);
        var megabytes = new TreeMap<String, Double>();
        for (var node : testbed.nodes()) {
            new Usage(node).programsOfFci().forEach((program, pid) -> Usage.residentMegabytes(pid)
                    .forEach((kind, size) -> megabytes.merge("RSS of the " + program + ": " + kind + ", MB", size,
                            Double::sum)));
        }
        megabytes.forEach((what, size) -> profile.add(what, column, size / testbed.nodes().size()));
    }

    private static List<Reading> read(Testbed testbed) {
        return testbed.nodes().stream().map(Usage::new).map(Reading::new).toList();
    }

    private static double perNodeSecond(List<Reading> before, List<Reading> after, ToDoubleFunction<Reading> counter) {
        double nodeSeconds = IntStream.range(0, before.size()).mapToLong(i -> after.get(i).nanos - before.get(i).nanos)
                .sum() / 1e9;
        return (sum(after, counter) - sum(before, counter)) / nodeSeconds;
    }

    private static double sum(List<Reading> nodes, ToDoubleFunction<Reading> value) {
        return nodes.stream().mapToDouble(value).sum();
    }

    String method() {
        return "Idle: %d s after %d s of rest, mean of the nodes. PSS divides shared files among the nodes of this one machine; RSS counts them for each process."
                .formatted(window.toSeconds(), settle.toSeconds());
    }
}
