package io.fci.acceptance.bench;

import static io.fci.acceptance.Eventually.eventuallySucceeds;

import io.fci.acceptance.TextFiles;
import io.fci.acceptance.Unchecked;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the [SoakLoad] for a long time, and fails if memory, threads, descriptors or disk use keep growing.
final class SoakBench implements Runnable {
    private static final Duration ROUND = Duration.ofSeconds(5);
    /// In rounds. It spans the time in which a log segment fills. The shortest warm-up is twice as long, and fills
    /// the histories of operations, events, request IDs and watches.
    private static final int WINDOW = 11_250 / SoakLoad.WRITES_PER_ROUND;
    private static final int MIN_ROUNDS = Trend.MIN_WINDOWS * WINDOW;
    private static final int KIB_PER_MIB = 1_024;

    private record Gauge(String name, long allowance, LongSupplier source, List<Long> samples) {
        void sample() {
            samples.add(source.getAsLong());
        }
    }

    private final Duration length;
    private final Build build;
    private final String profile;
    /// Other work is meant to slow the run down, so too few rounds to judge growth are no failure. Live heaps are not
    /// read either: without a free CPU, the forced collection could itself cost a lease or cause an election.
    private final boolean busyMachine;
    private final List<Gauge> gauges = new ArrayList<>();
    /// RSS hides a leak that fits into the heap. These force a collection, so they are read only twice.
    private final List<Gauge> heaps = new ArrayList<>();
    private int rounds;
    private long elections;

    SoakBench(Options options) {
        length = Duration.ofMinutes(options.number("--minutes", 60));
        build = Build.release(options).orElse(Build.CURRENT);
        profile = options.oneOf("--profile", "vm", "lan", "fast", "relaxed");
        busyMachine = options.oneOf("--machine", "idle", "busy").equals("busy");
    }

    @Override
    public void run() {
        Service.install();
        try {
            Testbed.withFci(build, 3, profile, this::soak);
        } finally {
            System.out.printf("Elections (Raft term changes) in %d rounds of %s: %d%n", rounds,
                    build.release().map(Path::toString).orElse("this build"), elections);
        }
        printTable();
        var growing = trends().entrySet().stream().filter(each -> each.getValue().verdict() == Trend.Verdict.GROWS)
                .map(each -> each.getKey().name).toList();
        if (!growing.isEmpty()) {
            throw new AssertionError("growth after warm-up: " + String.join("; ", growing));
        }
        if (!busyMachine && rounds < MIN_ROUNDS && length.compareTo(ROUND.multipliedBy(MIN_ROUNDS)) >= 0) {
            throw new AssertionError("too slow to judge growth: " + rounds + " of " + MIN_ROUNDS
                    + " rounds; if other work was meant to run beside the soak, use --machine busy");
        }
        System.out.println(rounds >= MIN_ROUNDS
                ? "No growth beyond the allowances after warm-up."
                : "**This run is too short to judge growth.** That needs %d rounds, which take at least %d minutes."
                        .formatted(MIN_ROUNDS, ROUND.multipliedBy(MIN_ROUNDS).toMinutes()));
    }

    private void soak(Testbed testbed) {
        testbed.nodes().forEach(this::addGauges);
        System.err.println("round\telections\t" + gauges.stream().map(Gauge::name).collect(Collectors.joining("\t")));
        try (var cluster = new FciCluster(testbed); var load = new SoakLoad(cluster)) {
            long firstTerm = cluster.term(Service.GROUP);
            long begun = System.nanoTime();
            while (since(begun).compareTo(length) < 0) {
                load.round();
                if (since(begun).compareTo(length.dividedBy(2)) >= 0) {
                    heaps.stream().filter(heap -> heap.samples.isEmpty()).forEach(Gauge::sample);
                }
                gauges.forEach(Gauge::sample);
                rounds++;
                elections = cluster.term(Service.GROUP) - firstTerm;
                System.err.println(
                        rounds + "\t" + elections + gauges.stream().map(gauge -> "\t" + gauge.samples.getLast())
                                .collect(Collectors.joining()));
                Machine.pass(ROUND.multipliedBy(rounds).minus(since(begun)));
            }
            heaps.forEach(Gauge::sample);
        }
    }

    private Map<Gauge, Trend> trends() {
        var trends = new LinkedHashMap<Gauge, Trend>();
        gauges.forEach(gauge -> trends.put(gauge, Trend.of(gauge.samples, WINDOW, gauge.allowance)));
        heaps.forEach(heap -> trends.put(heap,
                Trend.between(heap.samples.getFirst(), heap.samples.getLast(), heap.allowance, rounds >= MIN_ROUNDS)));
        return trends;
    }

    private static long liveHeap(long pid) {
        var total = Machine.run(System.getProperty("java.home") + "/bin/jcmd", "" + pid, "GC.class_histogram").out()
                .strip();
        return Long.parseLong(total.substring(total.lastIndexOf(' ') + 1)) / 1_024;
    }

    private void addGauges(String node) {
        var programs = new Usage(node).programsOfFci();
        if (!programs.keySet().containsAll(List.of("daemon", "guard"))) {
            throw new AssertionError(node + " runs only " + programs);
        }
        programs.forEach((program, pid) -> {
            var name = node + " " + program;
            add(name + ": RSS, KiB", (program.equals("daemon") ? 16 : 4) * KIB_PER_MIB,
                    () -> status(name, pid, "VmRSS"));
            add(name + ": threads", 4, () -> status(name, pid, "Threads"));
            add(name + ": descriptors", 4, () -> descriptors(pid));
            if (!busyMachine && !program.equals("launcher")) {
                // The daemon caches the open log segment, which takes up to about twice its 8 MiB on the heap.
                heaps.add(new Gauge(name + ": live heap, KiB", program.equals("daemon") ? 16 * KIB_PER_MIB : 256,
                        () -> liveHeap(pid), new ArrayList<>()));
            }
        });
        var data = Testbed.DIRECTORY + "/data/" + node;
        // A compaction leaves the open segment, which has up to 8 MiB and grows in steps of 1 MiB.
        add(node + ": Raft files, KiB", 10 * KIB_PER_MIB, () -> diskUse(data + "/raft"));
        add(node + ": other files, KiB", KIB_PER_MIB,
                () -> diskUse("--exclude=raft", "--exclude=audit", data, Testbed.home(node) + "/run"));
    }

    private void add(String name, int allowance, LongSupplier source) {
        gauges.add(new Gauge(name, allowance, source, new ArrayList<>()));
    }

    private static long status(String name, long pid, String key) {
        try {
            return Machine.number(TextFiles.read(Path.of("/proc/" + pid + "/status")), key);
        } catch (UncheckedIOException e) {
            throw new AssertionError(name + " ended during the soak", e);
        }
    }

    private static long descriptors(long pid) {
        return Unchecked.list(Path.of("/proc/" + pid + "/fd")).size();
    }

    /// Retries, because `du` fails if a file disappears while it runs.
    private static long diskUse(String... arguments) {
        var command = Stream.concat(Stream.of("du", "-skc"), Stream.of(arguments)).toList();
        var ran = eventuallySucceeds("du succeeds", FciCluster.PATIENCE, () -> Machine.attempt(command));
        return Long.parseLong(ran.out().lines().toList().getLast().split("\t", 2)[0]);
    }

    private void printTable() {
        System.out.println("\n| minimum of a window | after warm-up | at the end | allowed rise | result |");
        System.out.println("|---|---|---|---|---|");
        for (var each : trends().entrySet()) {
            var gauge = each.getKey();
            var trend = each.getValue();
            var result = switch (trend.verdict()) {
                case STEADY -> "steady";
                case GROWS -> "**grows**";
                case TOO_SHORT -> "not judged";
            };
            System.out.printf(Locale.ROOT, "| %s | %,d | %,d | %,d | %s |%n", gauge.name, trend.early(), trend.late(),
                    gauge.allowance, result);
        }
        System.out.printf(Locale.ROOT, """

                Three nodes, profile %s, %d online groups with a TCP and an exec check, and a lasting watch per node.
                %d rounds in %d min, each with %d moves, %d writes, and a new watch and a scrape per node.
                The first half is warm-up. A window has up to %d rounds; a live heap is a single reading.
                No false failover.
                """, profile, SoakLoad.GROUPS, rounds, length.toMinutes(), SoakLoad.MOVES_PER_ROUND,
                SoakLoad.WRITES_PER_ROUND,
                WINDOW);
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
