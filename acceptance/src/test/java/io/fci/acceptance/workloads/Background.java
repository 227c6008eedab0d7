package io.fci.acceptance.workloads;

import io.fci.acceptance.Tool;
import java.util.List;
import java.util.stream.Stream;

/// Starts programs in sessions of their own. A kernel with autogroups shares the CPUs among sessions, so in the test's
/// session they would starve the test and its commands, and hardly load the nodes.
final class Background {
    private Background() {}

    static Tool load(List<String> command) {
        return start(Stream.of("setsid"), command);
    }

    /// It stands for another machine, so it has priority over the load.
    static Tool observer(List<String> command) {
        return start(Stream.of("setsid", "nice", "-n", "-10"), command);
    }

    private static Tool start(Stream<String> prefix, List<String> command) {
        return Tool.start(Stream.concat(prefix, command.stream()).toList());
    }
}
