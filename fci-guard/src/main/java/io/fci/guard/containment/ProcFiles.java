package io.fci.guard.containment;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Reads `/proc`. Any process may exit at any moment; its values are then empty.
public final class ProcFiles {
    private static final int MAX_BYTES = 65_536;
    /// Enough for the fields of `stat` up to the flags.
    private static final int STAT_BYTES = 256;
    private static final long PF_EXITING = 0x4;
    private static final long PF_FORKNOEXEC = 0x40;

    /// @param hasExecuted whether it has called `exec` since it was forked
    /// @param exiting whether it has left its last system call, and only releases its resources
    public record Stat(String name, char state, int parent, boolean hasExecuted, boolean exiting) {}

    private ProcFiles() {}

    public static String read(int pid, String file) {
        try (var in = new FileInputStream("/proc/" + pid + "/" + file)) {
            return new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    static String link(int pid, String file) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/" + pid, file)).toString();
        } catch (IOException e) {
            return "";
        }
    }

    public static boolean exists(int pid) {
        return Files.exists(Path.of("/proc/" + pid));
    }

    static String name(int pid) {
        return read(pid, "comm").strip();
    }

    static List<String> arguments(int pid) {
        return List.of(read(pid, "cmdline").split("\0", 0));
    }

    /// 0 if there is none.
    static int parent(int pid) {
        return stat(pid).map(Stat::parent).orElse(0);
    }

    /// Of a process or of one thread.
    public static Optional<Stat> stat(int pid) {
        var stat = startOfStat(pid);
        int end = stat.lastIndexOf(')');
        if (end < 0) {
            return Optional.empty();
        }
        var fields = stat.substring(end + 2).split(" ", 8);
        long flags = Long.parseLong(fields[6]);
        return Optional.of(new Stat(stat.substring(stat.indexOf('(') + 1, end), fields[0].charAt(0),
                Integer.parseInt(fields[1]), (flags & PF_FORKNOEXEC) == 0, (flags & PF_EXITING) != 0));
    }

    /// One small read, because a verification reads hundreds of threads within the reaction time.
    private static String startOfStat(int pid) {
        // The file of the whole process adds up the times of all its threads.
        try (var in = new FileInputStream("/proc/" + pid + "/task/" + pid + "/stat")) {
            var bytes = new byte[STAT_BYTES];
            return new String(bytes, 0, Math.max(0, in.read(bytes)), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    /// @param kind a name in `/proc/PID/ns`
    static boolean isInOtherNamespace(int pid, String kind) {
        var namespace = link(pid, "ns/" + kind);
        return !namespace.isEmpty() && !namespace.equals(link((int) ProcessHandle.current().pid(), "ns/" + kind));
    }

    /// The pid that the kernel assigned last.
    static int lastPid() throws IOException {
        var text = Files.readString(Path.of("/proc/loadavg")).strip();
        return Integer.parseInt(text.substring(text.lastIndexOf(' ') + 1));
    }
}
