package io.fci.copy.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ChildProcessesTest {
    @Test
    void childrenAndDescendantsAreFoundUntilTheParentExits() throws IOException, InterruptedException {
        var process = new ProcessBuilder("/bin/sh", "-c", "sh -c 'sleep 60 & echo $$ $!; wait' & wait").start();
        var parent = process.toHandle();
        try {
            var pids = process.inputReader().readLine().split(" ", 2);
            var child = ProcessHandle.of(Long.parseLong(pids[0])).orElseThrow();
            var grandchild = ProcessHandle.of(Long.parseLong(pids[1])).orElseThrow();

            assertThat(ChildProcesses.of(ProcessHandle.current())).contains(parent).doesNotContain(child);
            assertThat(ChildProcesses.of(parent)).containsExactly(child);
            assertThat(ChildProcesses.withDescendants(parent)).containsExactly(parent, child, grandchild);
        } finally {
            ServerProcess.kill(parent);
        }
        process.waitFor();
        assertThat(ChildProcesses.of(parent)).isEmpty();
    }
}
