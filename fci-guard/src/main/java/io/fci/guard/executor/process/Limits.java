package io.fci.guard.executor.process;

import io.fci.guard.host.Invocation;
import io.fci.guard.protocol.HandsRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Gives a process the limits that a service has under systemd, and not those of this guard, whose are high: it locks its memory and runs
/// in real time. The shell that joins the cgroup sets the usual ones, which saves an exec. Others need `prlimit`.
final class Limits {
    private static final long INFINITY = Long.MAX_VALUE;
    /// What systemd-system.conf(5) says of DefaultLimitNOFILE= and DefaultLimitMEMLOCK=. The others are the kernel's for everybody, and
    /// nothing is real time without being asked for.
    private static final Map<String, Limit> USUAL = Map.of("nofile", new Limit(1_024, 524_288), "memlock",
            new Limit(8 << 20, 8 << 20), "rtprio", new Limit(0, 0));
    /// Their names in /proc/self/limits.
    private static final Map<String, String> NAMES = Map.of("nofile", "Max open files", "memlock", "Max locked memory",
            "rtprio", "Max realtime priority");

    private record Limit(long soft, long hard) {
        static Limit of(String text) {
            var sides = text.split(":", 2);
            return new Limit(number(sides[0]), number(sides[sides.length - 1]));
        }

        private static long number(String text) {
            return text.equals("infinity") || text.equals("unlimited") ? INFINITY : Long.parseLong(text);
        }

        Limit within(long most) {
            return new Limit(Math.min(soft, most), Math.min(hard, most));
        }

        @Override
        public String toString() {
            return text(soft) + ":" + text(hard);
        }

        private static String text(long value) {
            return value == INFINITY ? "unlimited" : Long.toString(value);
        }
    }

    /// Read once: health checks are started hundreds of times a second, and this guard has what it was started with.
    private static final class Allowed {
        /// A container may have been given less than is usual, and nobody in it more than that.
        private static final Map<String, Limit> USUAL = within(own());
        /// Without -S, ulimit sets the hard limit too. Locked memory is in KiB.
        private static final String SCRIPT = "ulimit -n " + USUAL.get("nofile").hard() + " && ulimit -S -n "
                + USUAL.get("nofile").soft() + " && ulimit -l " + USUAL.get("memlock").hard() / 1_024
                + " && ulimit -r " + USUAL.get("rtprio").hard() + " || exit 125; ";

        private static Map<String, Limit> within(String own) {
            var limits = new TreeMap<String, Limit>();
            Limits.USUAL.forEach((name, limit) -> limits.put(name, limit.within(hard(own, NAMES.get(name)))));
            return limits;
        }

        private static String own() {
            try {
                return Files.readString(Path.of("/proc/self/limits"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private Limits() {}

    /// The command with its limits and its niceness.
    static Invocation on(HandsRequest.Terms terms, List<String> argv) throws IOException {
        var command = new ArrayList<String>();
        if (!terms.limits().isEmpty()) {
            // All at once, because a hard limit that the shell has lowered may not be raised again.
            var limits = new TreeMap<>(Allowed.USUAL);
            terms.limits().forEach((name, value) -> limits.put(name, Limit.of(value)));
            command.add("/usr/bin/prlimit");
            limits.forEach((name, limit) -> command.add("--" + name + "=" + limit));
            command.add("--");
        }
        if (terms.nice().isPresent()) {
            command.addAll(List.of("/usr/bin/nice", "-n", Integer.toString(terms.nice().getAsInt() - niceness())));
        }
        command.addAll(argv);
        return new Invocation(terms.limits().isEmpty() ? Allowed.SCRIPT : "", command);
    }

    private static long hard(String limits, String name) {
        var line = Pattern.compile("^" + name + " +\\S+ +(\\S+)", Pattern.MULTILINE).matcher(limits);
        return line.find() ? Limit.number(line.group(1)) : INFINITY;
    }

    /// What `nice` adds to.
    private static int niceness() throws IOException {
        var stat = Files.readString(Path.of("/proc/thread-self/stat"));
        return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ")[16]);
    }
}
