package io.fci.resource.logs;

import io.fci.core.state.Names;
import io.fci.core.state.OcfAgent;
import io.fci.guard.protocol.ToDaemon;
import io.fci.time.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the processes of this node printed. Safe for use by any thread.
public final class Printed {
    /// Resources that are asked for at once: as many as a group has.
    static final int MOST_WANTED = 100;

    private static final Logger LOG = LoggerFactory.getLogger(Printed.class);

    /// A restart waits for this if the disk stalls. The output may hold the only explanation, such as that of a kill by
    /// the guard, and an overloaded machine needs more than 100 ms to read it.
    private static final Duration LAST_WORDS_TIMEOUT = Duration.ofMillis(500);
    private static final int MOST_WORDS = 3;
    private static final int MOST_CHARACTERS = 300;
    private static final int READ_BYTES = 16 << 10;
    /// As a variable may have.
    private static final int LONGEST_SECRET = 4 << 10;

    /// Of all resources of an answer together, and the least of each.
    private static final int MOST_BYTES = 1 << 20;
    private static final int LEAST_BYTES = 8 << 10;

    /// A line that has no end after this time is one all the same: a question, for instance.
    private static final long SETTLED_MILLIS = 200;

    private static final int MAX_PENDING_STARTS = 1_024;

    /// A platform thread, because a stalled disk would pin the carriers of all virtual threads.
    private final Executor disk;
    private final Path directory;
    private final Clock clock;
    private final Duration lastWordsTimeout;
    private final Map<Resource, Place> starts = new ConcurrentHashMap<>();
    /// The last lookup that timed out. Until it completes, no other start waits for the disk.
    private volatile CompletableFuture<?> overdue = CompletableFuture.completedFuture(true);

    private record Resource(String group, String name) {}

    /// @param data directory of the node
    public Printed(Path data, Clock clock) {
        this(data, clock, LAST_WORDS_TIMEOUT);
    }

    /// @param lastWordsTimeout how long [#lastWords] and [#starts] wait for the disk, in real time
    public Printed(Path data, Clock clock, Duration lastWordsTimeout) {
        this(data, clock, lastWordsTimeout, new ThreadPoolExecutor(0, 1, 1, TimeUnit.MINUTES,
                new ArrayBlockingQueue<>(MAX_PENDING_STARTS), Thread.ofPlatform().daemon().name("output").factory()));
    }

    Printed(Path data, Clock clock, Duration lastWordsTimeout, Executor disk) {
        this.disk = disk;
        this.lastWordsTimeout = lastWordsTimeout;
        this.directory = data.resolve("output");
        this.clock = clock;
    }

    /// Where nothing runs, and so no file ever is.
    public static Printed nowhere(Clock clock) {
        return new Printed(Path.of("/nonexistent"), clock);
    }

    /// A process of the resource is about to start: what was printed before is not its own. Never waits for a disk for
    /// long. After a timeout, the process's output counts from when the disk answers.
    public void starts(String group, String resource) {
        var key = new Resource(group, resource);
        starts.remove(key);
        try {
            var lookup = CompletableFuture.runAsync(() -> recordStart(key), disk);
            if (overdue.isDone() && !lookup.thenApply(_ -> true)
                    .completeOnTimeout(false, lastWordsTimeout.toMillis(), TimeUnit.MILLISECONDS).join()) {
                overdue = lookup;
            }
        } catch (RejectedExecutionException e) {
            // The daemon's own log may be on the stalled disk.
            Thread.startVirtualThread(() -> logMissingOutput(key, "too many starts are waiting for the disk"));
        }
    }

    private void recordStart(Resource key) {
        try {
            starts.put(key, file(key.group(), key.name()).end());
        } catch (IOException e) {
            logMissingOutput(key, e.toString());
        }
    }

    private static void logMissingOutput(Resource key, String error) {
        LOG.info("Resource output will be missing from failure reports: resource={} group={} error={}", key.name(),
                key.group(), error);
    }

    private OutputFile file(String group, String resource) {
        return new OutputFile(directory, group, resource);
    }

    /// What the resource's process printed last, to follow the sentence that says how it ended; empty when it printed nothing. Never
    /// waits for a disk for long.
    ///
    /// @param discreet takes out what not everybody may read; empty: it cannot tell
    public CompletableFuture<String> lastWords(String group, String resource, UnaryOperator<String> discreet) {
        return CompletableFuture
                .supplyAsync(() -> words(group, resource, discreet),
                        task -> Thread.ofVirtual().name("last words").start(task))
                .thenApply(Optional::of)
                .completeOnTimeout(Optional.empty(), lastWordsTimeout.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(words -> words.orElseGet(() -> {
                    // The daemon's own log may be on the stalled disk.
                    Thread.startVirtualThread(() -> LOG.info(
                            "Timed out reading the last output of a resource: resource={} group={}", resource, group));
                    return "";
                }));
    }

    private String words(String group, String resource, UnaryOperator<String> discreet) {
        var start = starts.get(new Resource(group, resource));
        if (start == null) {
            return "";
        }
        try {
            var lines = whole(file(group, resource).last(start, READ_BYTES)).stream().map(String::strip)
                    .filter(line -> !line.isEmpty()).toList();
            lines = lines.reversed().stream().takeWhile(line -> !line.startsWith(ToDaemon.Exited.NEXT_PROCESS)).toList()
                    .reversed();
            // Before it is cut, which could leave a part.
            var shown = lines.isEmpty() ? "" : discreet.apply(String.join("\n", lines));
            var reason = OcfAgent.reason(shown.lines());
            return shown.isEmpty()
                    ? ""
                    : reason.isPresent()
                            ? ": " + shortened(List.of(reason.get()))
                            : "; last output: " + shortened(shown.lines().toList());
        } catch (IOException e) {
            LOG.info("Could not read the last output of a resource: resource={} group={} error={}", resource, group,
                    e.toString());
            return "";
        }
    }

    /// What is read may begin within a secret, of which nobody could know the rest.
    private static List<String> whole(byte[] read) {
        var lines = new ArrayList<>(Text.lines(read));
        if (read.length == READ_BYTES) {
            var first = lines.getFirst();
            lines.set(0, first.length() <= LONGEST_SECRET ? "" : Names.end(first, first.length() - LONGEST_SECRET));
        }
        return lines;
    }

    private static String shortened(List<String> lines) {
        var text = String.join(" / ", lines.subList(Math.max(0, lines.size() - MOST_WORDS), lines.size()));
        return text.length() <= MOST_CHARACTERS ? text : "..." + Names.end(text, MOST_CHARACTERS - 3);
    }

    /// In the order in which they are wanted. Waits for the disk.
    ///
    /// @throws IllegalArgumentException a place is none
    public List<OutputExcerpt> read(String group, List<OutputQuery> wanted) throws IOException {
        int most = Math.max(LEAST_BYTES, MOST_BYTES / Math.max(1, wanted.size()));
        var told = new ArrayList<OutputExcerpt>();
        for (var each : wanted) {
            told.add(read(group, each, most));
        }
        return told;
    }

    private OutputExcerpt read(String group, OutputQuery wanted, int most) throws IOException {
        var file = file(group, wanted.resource());
        long written = file.written();
        boolean settled = clock.wallMillis() - written >= SETTLED_MILLIS;
        var part = switch (wanted.from()) {
            case OutputQuery.From.Last(var lines) -> file.last(lines, most, settled);
            case OutputQuery.From.Place(var text) -> file.next(Place.parse(text).orElseThrow(
                    () -> new IllegalArgumentException("'" + text + "' is not a valid output position")),
                    most, settled);
            case OutputQuery.From.Start() -> {
                var start = starts.get(new Resource(group, wanted.resource()));
                yield file.next(start == null ? file.end() : start, most, settled);
            }
        };
        return new OutputExcerpt(wanted.resource(), part.lines(), part.next().text(), written, part.more());
    }
}
