package io.fci.cli.output;

import io.fci.client.Groups;
import io.fci.v1.CopyStatus;
import io.fci.v1.Group;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// How far the copies of a PostgreSQL group are with its settings.
public record SettingsProgress(Group group) {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration INTERVAL = Duration.ofMillis(300);

    /// Returns when every running copy has loaded them, or one has rejected them, or after half a minute.
    public static SettingsProgress await(Groups groups, String name) {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        var progress = new SettingsProgress(groups.get(name));
        while (progress.exitCode() == ExitCode.WAIT_TIMED_OUT && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(INTERVAL.toNanos());
            progress = new SettingsProgress(groups.get(name));
        }
        return progress;
    }

    public ExitCode exitCode() {
        if (!copies(CopyStatus.Settings.SETTINGS_REJECTED).isEmpty()) {
            return ExitCode.OPERATION_FAILED;
        }
        return copies(CopyStatus.Settings.SETTINGS_PENDING).isEmpty() ? ExitCode.OK : ExitCode.WAIT_TIMED_OUT;
    }

    /// What is not in force yet, and why.
    public List<String> notes() {
        var notes = new ArrayList<String>();
        copies(exitCode() == ExitCode.OPERATION_FAILED
                ? CopyStatus.Settings.SETTINGS_REJECTED
                : CopyStatus.Settings.SETTINGS_PENDING)
                .forEach(copy -> notes.add(ShortNames.of(copy.getNode()) + ": " + copy.getDetail()));
        var pending = group.getStatus().getCopiesList().stream().flatMap(copy -> copy.getPendingRestartList().stream())
                .distinct().sorted().toList();
        if (!pending.isEmpty()) {
            notes.add("restart pending for " + String.join(", ", pending) + "; run 'fci restart "
                    + ShortNames.of(group.getName()) + "'");
        }
        return notes;
    }

    private List<CopyStatus> copies(CopyStatus.Settings settings) {
        return group.getStatus().getCopiesList().stream().filter(copy -> copy.getSettings() == settings).toList();
    }
}
