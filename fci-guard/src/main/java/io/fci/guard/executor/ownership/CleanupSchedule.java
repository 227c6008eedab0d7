package io.fci.guard.executor.ownership;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Decides when the guard runs which stop command after a lost lease or its own restart. Groups proceed concurrently;
/// within a group the resource that started last stops first. A command is retried until its timeout expires, and then
/// the rest of its group proceeds: without a lease, stopping matters more than order.
///
/// It has no clock and no thread, so the simulator runs it too. Times are in nanoseconds.
public final class CleanupSchedule {
    /// Commands that have just started and compete for CPU. Slow ones count towards [#MAX_RUNNING] only, so that
    /// commands which hang do not keep other groups waiting.
    static final int MAX_STARTING = 16;
    static final int MAX_RUNNING = 128;
    static final long SLOW_NANOS = 1_000_000_000;
    static final long RETRY_NANOS = 500_000_000;
    /// A command that was killed has exited by then, or hangs in the kernel.
    static final long KILL_NANOS = 5_000_000_000L;
    private static final int MAX_REPORTED = 8;

    private final Map<String, Lane> lanes = new TreeMap<>();
    private final List<String> unreadable;
    /// The commands that were given up, by group.
    private final Map<String, List<String>> problems = new TreeMap<>();

    /// The records of one group. The other fields describe the first of them.
    private static final class Lane {
        final Deque<CleanupRecords.Entry> queue = new ArrayDeque<>();
        boolean running;
        int attempts;
        long started;
        long retryUntil;
        /// While it runs, when it counts as hung; otherwise the earliest time of the next attempt.
        long due = Long.MIN_VALUE;
    }

    /// @param entries the newest first
    /// @param unreadable messages about records that cannot be run; they make the cleanup fail
    public CleanupSchedule(List<CleanupRecords.Entry> entries, List<String> unreadable) {
        this.unreadable = List.copyOf(unreadable);
        add(entries);
    }

    /// @param entries the newest first, of groups that have no command scheduled
    public void add(List<CleanupRecords.Entry> entries) {
        entries.forEach(entry -> lanes.computeIfAbsent(entry.of().group(), _ -> new Lane()).queue.add(entry));
    }

    /// The commands to start now. To be called after each result, and several times a second.
    public List<CleanupRecords.Entry> due(long now) {
        lanes.values().stream().filter(lane -> lane.running && now >= lane.due).toList()
                .forEach(lane -> giveUp(lane, "its stop command hangs and cannot be killed"));
        var running = lanes.values().stream().filter(lane -> lane.running).toList();
        long starting = running.stream().filter(lane -> now - lane.started < SLOW_NANOS).count();
        var next = lanes.values().stream().filter(lane -> !lane.running && now >= lane.due)
                .sorted(Comparator.comparingInt(lane -> lane.attempts))
                .limit(Math.min(MAX_STARTING - starting, MAX_RUNNING - running.size())).toList();
        next.forEach(lane -> start(lane, now));
        return next.stream().map(lane -> lane.queue.getFirst()).toList();
    }

    private static void start(Lane lane, long now) {
        long timeout = now + lane.queue.getFirst().command().limitMillis() * 1_000_000L;
        if (lane.attempts == 0) {
            lane.retryUntil = timeout;
        }
        lane.attempts++;
        lane.running = true;
        lane.started = now;
        lane.due = timeout + KILL_NANOS;
    }

    /// A running command has asked for more time.
    public void extended(CleanupRecords.Entry entry, long until) {
        running(entry).ifPresent(lane -> lane.due = Math.max(lane.due, until + KILL_NANOS));
    }

    /// The result of a command that was already given up is ignored.
    public void finished(CleanupRecords.Entry entry, StopResult result, long now) {
        running(entry).ifPresent(lane -> {
            if (!(result instanceof StopResult.NotStopped(var reason))) {
                advance(lane);
            } else if (now >= lane.retryUntil) {
                giveUp(lane, reason);
            } else {
                lane.running = false;
                lane.due = now + RETRY_NANOS;
            }
        });
    }

    private Optional<Lane> running(CleanupRecords.Entry entry) {
        return Optional.ofNullable(lanes.get(entry.of().group()))
                .filter(lane -> lane.running && lane.queue.getFirst().number() == entry.number());
    }

    private void giveUp(Lane lane, String why) {
        var entry = lane.queue.getFirst();
        problems.computeIfAbsent(entry.of().group(), _ -> new ArrayList<>())
                .add(entry.of() + ": " + entry.describe() + ": " + why);
        advance(lane);
    }

    private void advance(Lane lane) {
        var done = lane.queue.removeFirst();
        lane.running = false;
        lane.attempts = 0;
        lane.due = Long.MIN_VALUE;
        if (lane.queue.isEmpty()) {
            lanes.remove(done.of().group());
        }
    }

    public boolean isOver() {
        return lanes.isEmpty();
    }

    /// The result for all groups, once the schedule is over.
    public StopResult result() {
        return summary(Stream.concat(unreadable.stream(), problems.values().stream().flatMap(List::stream)).toList());
    }

    /// Removes and returns the result for one group; empty while it has commands left.
    public Optional<StopResult> takeResult(String group) {
        return lanes.containsKey(group)
                ? Optional.empty()
                : Optional.of(summary(Objects.requireNonNullElse(problems.remove(group), List.of())));
    }

    private static StopResult summary(List<String> all) {
        return all.isEmpty()
                ? StopResult.stopped()
                : new StopResult.NotStopped(String.join("; ", all.stream().limit(MAX_REPORTED).toList())
                        + (all.size() > MAX_REPORTED ? "; and " + (all.size() - MAX_REPORTED) + " more" : ""));
    }
}
