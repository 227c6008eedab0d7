package io.fci.guard.executor.suspension;

import io.fci.guard.host.GroupEpoch;
import io.fci.guard.linux.AtomicFiles;
import io.fci.guard.protocol.GroupTerms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// The files through which guard and launcher share the state of a group, each named `<group>.<epoch>`.
///
/// - `<run>/suspendable/`: written by the guard. Without it, the launcher kills the group at the deadline.
/// - `<run>/killed/`: created by the launcher before it kills the group.
public final class LauncherFiles {
    private final Path suspendable;
    private final Path killed;
    /// Outside `suspendable/`, so that the launcher never sees an incomplete file.
    private final Path next;

    /// Deletes the files of an earlier guard, whose groups have been stopped.
    public LauncherFiles(Path run) throws IOException {
        this.suspendable = Files.createDirectories(run.resolve("suspendable"));
        this.killed = Files.createDirectories(run.resolve("killed"));
        this.next = run.resolve("suspendable.next");
        deleteAll();
    }

    static String name(GroupEpoch of) {
        return of.group() + "." + of.epoch();
    }

    /// The limit is rounded up: the launcher only steps in for a guard that is late.
    synchronized void allowSuspension(GroupEpoch of, GroupTerms terms) throws IOException {
        long hundredths = Math.ceilDiv(terms.killAfterMillis(), 10);
        write(of, hundredths + (terms.fenced() ? " fenced" : " lease"));
    }

    /// The launcher freezes the group and these adopted cgroups at the deadline, and kills them at its escalation.
    synchronized void delayKill(GroupEpoch of, List<Long> adopted) throws IOException {
        write(of, "0 lease" + adopted.stream().map(id -> " " + id).collect(Collectors.joining()));
    }

    private void write(GroupEpoch of, String line) throws IOException {
        AtomicFiles.replace(suspendable.resolve(name(of)), (line + "\n").getBytes(StandardCharsets.UTF_8), next);
    }

    void forbidSuspension(GroupEpoch of) throws IOException {
        Files.deleteIfExists(suspendable.resolve(name(of)));
    }

    public boolean isKilled(GroupEpoch of) {
        return Files.exists(killed.resolve(name(of)));
    }

    /// The names of all kill records.
    List<String> killRecords() throws IOException {
        return list(killed).stream().map(file -> file.getFileName().toString()).toList();
    }

    void deleteKillRecord(String name) throws IOException {
        Files.deleteIfExists(killed.resolve(name));
    }

    private void deleteAll() throws IOException {
        for (var directory : List.of(suspendable, killed)) {
            for (var file : list(directory)) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
