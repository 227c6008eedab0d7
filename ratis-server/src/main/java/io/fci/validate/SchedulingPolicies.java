package io.fci.validate;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads from `/proc` whether the guard and the launcher, which are ancestors of the daemon, have real-time scheduling
/// now. The answer is empty if the process is not found or not readable.
final class SchedulingPolicies {
    private static final Logger LOG = LoggerFactory.getLogger(SchedulingPolicies.class);
    /// Field 41 of `stat`, counted from the one after the command name.
    private static final int POLICY_FIELD = 38;
    /// `SCHED_FIFO` and `SCHED_RR`.
    private static final Set<String> REAL_TIME = Set.of("1", "2");
    private static final int MAX_ANCESTORS = 4;

    private SchedulingPolicies() {}

    static Optional<Boolean> guard() {
        return ofAncestor("fci-guard");
    }

    static Optional<Boolean> launcher() {
        return ofAncestor("fci-launcher");
    }

    private static Optional<Boolean> ofAncestor(String program) {
        return Stream.iterate(ProcessHandle.current().parent(), Optional::isPresent,
                process -> process.flatMap(ProcessHandle::parent))
                .limit(MAX_ANCESTORS).flatMap(Optional::stream)
                .filter(process -> read(process, "cmdline").filter(line -> line.contains(program)).isPresent())
                .findFirst().flatMap(process -> read(process, "stat"))
                .map(stat -> REAL_TIME
                        .contains(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[POLICY_FIELD]));
    }

    private static Optional<String> read(ProcessHandle process, String file) {
        try {
            return Optional.of(
                    Files.readString(Path.of("/proc", Long.toString(process.pid()), file),
                            StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            LOG.debug("Cannot read a process: pid={} error={}", process.pid(), e.toString());
            return Optional.empty();
        }
    }
}
