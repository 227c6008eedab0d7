package io.fci.guard.executor.ownership;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Runs the stop commands of killed groups as a [CleanupSchedule] decides. One thread calls it, and never waits.
public final class CleanupRunner {
    private record Finished(CleanupRecords.Entry entry, StopResult result) {}

    private final StopCommands commands;
    private final CleanupSchedule schedule = new CleanupSchedule(List.of(), List.of());
    private final List<CleanupRecords.Entry> running = new ArrayList<>();
    private final Queue<Finished> finished = new ConcurrentLinkedQueue<>();

    public CleanupRunner(StopCommands commands) {
        this.commands = commands;
    }

    /// @param entries the newest first, of groups that have no command scheduled
    public void add(List<CleanupRecords.Entry> entries) {
        schedule.add(entries);
    }

    public void step(long now) {
        for (var next = finished.poll(); next != null; next = finished.poll()) {
            running.remove(next.entry());
            schedule.finished(next.entry(), next.result(), now);
        }
        for (var entry : running) {
            long millis = commands.extensionMillis(entry.of(), entry.resource());
            if (millis > 0) {
                schedule.extended(entry, now + millis * 1_000_000);
            }
        }
        for (var entry : schedule.due(now)) {
            // A command that hangs is awaited again instead of repeated.
            running.remove(entry);
            running.add(entry);
            commands.cleanUp(entry, result -> finished.add(new Finished(entry, result)));
        }
    }

    /// Removes and returns the result for one group; empty while it has commands left.
    public Optional<StopResult> takeResult(String group) {
        return schedule.takeResult(group);
    }

    public boolean isOver() {
        return schedule.isOver();
    }
}
