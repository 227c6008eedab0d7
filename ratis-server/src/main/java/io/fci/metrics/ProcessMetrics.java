package io.fci.metrics;

import io.prometheus.metrics.model.snapshots.Labels;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// The daemon's JVM and process, under the names that Prometheus' client libraries use. The library's own collectors
/// would add five jars and a listener that runs at every garbage collection.
final class ProcessMetrics {
    private ProcessMetrics() {}

    static void write(MetricWriter out) {
        var memory = ManagementFactory.getMemoryMXBean();
        var areas = Map.of(Labels.of("area", "heap"), memory.getHeapMemoryUsage(), Labels.of("area", "nonheap"),
                memory.getNonHeapMemoryUsage()).entrySet();
        out.gauges("jvm_memory_used_bytes",
                "Used heap and nonheap memory of the daemon. Labels: area.",
                areas, Map.Entry::getKey,
                area -> area.getValue().getUsed());
        out.gauges("jvm_memory_committed_bytes",
                "Committed JVM memory. Labels: area.",
                areas, Map.Entry::getKey,
                area -> area.getValue().getCommitted());
        out.gauges("jvm_memory_max_bytes",
                "Limit of JVM memory; -1 if there is none. Labels: area.",
                areas, Map.Entry::getKey,
                area -> area.getValue().getMax());
        var collectors = ManagementFactory.getGarbageCollectorMXBeans();
        out.counters("jvm_gc_collections_total",
                "Garbage collections. Labels: gc.",
                collectors, ProcessMetrics::labels,
                collector -> Math.max(0, collector.getCollectionCount()));
        out.counters("jvm_gc_collection_seconds_total",
                "Time spent in garbage collections. Labels: gc.",
                collectors,
                ProcessMetrics::labels, collector -> Math.max(0, collector.getCollectionTime()) / 1e3);
        out.gauge("jvm_threads_current", "Platform threads.", ManagementFactory.getThreadMXBean().getThreadCount());
        out.gauge("process_start_time_seconds", "Unix time at which the daemon started.",
                ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
        ProcessHandle.current().info().totalCpuDuration().ifPresent(
                cpu -> out.counter("process_cpu_seconds_total", "CPU time of the daemon.", cpu.toMillis() / 1e3));
        try (var descriptors = Files.list(Path.of("/proc/self/fd"))) {
            out.gauge("process_open_fds", "Open file descriptors.", (double) descriptors.count());
            for (var line : Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1)) {
                if (line.startsWith("VmRSS:")) {
                    out.gauge("process_resident_memory_bytes", "Resident memory of the daemon.",
                            Double.parseDouble(line.replaceAll("\\D", "")) * 1024);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read /proc/self", e);
        }
    }

    private static Labels labels(GarbageCollectorMXBean collector) {
        return Labels.of("gc", collector.getName());
    }
}
