package io.fci.guard.executor.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fci.guard.linux.Self;
import io.fci.guard.log.LogEntry;
import io.fci.guard.mount.MountProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Each test changes a process after the table has seen it.
@ParameterizedClass(name = "events: {0}")
@ValueSource(booleans = {false, true})
@Timeout(30)
class ProcessTableTest {
    /// Creates a process with a given pid, as a restore from a checkpoint does.
    private static final String WITH_PID = """
            import ctypes, os, sys
            pid = ctypes.c_int(int(sys.argv[1]))
            arguments = (ctypes.c_uint64 * 10)(0, 0, 0, 0, 17, 0, 0, 0, ctypes.addressof(pid), 1)
            if ctypes.PyDLL(None).syscall(435, arguments, 80) == 0:
                os.execv(sys.argv[2], sys.argv[2:])
            os.wait()
            """;

    @Parameter
    private boolean events;
    @TempDir
    private Path directory;
    private final List<Process> processes = new ArrayList<>();
    private final String name = "copy-" + ProcessHandle.current().pid();
    private String program;
    private ProcessTable table;

    @BeforeEach
    void open() throws IOException {
        program = Files.copy(Path.of("/bin/sh"), directory.resolve(name)).toString();
        var messages = new ArrayList<LogEntry>();
        table = new ProcessTable(events ? 0 : Integer.MAX_VALUE, messages::add);
        table.maintain();
        assumeTrue(messages.isEmpty(), "needs perf events");
    }

    @AfterEach
    void close() throws IOException, InterruptedException {
        table.close();
        for (var process : processes) {
            process.getOutputStream().close();
            process.waitFor();
        }
    }

    @Test
    void aProcessIsListedFromItsStartToItsExit() throws IOException, InterruptedException {
        assertThat(named()).isEmpty();
        var process = shell(program);
        assertThat(named()).containsExactly(pid(process));
        process.destroyForcibly().waitFor();
        assertThat(named()).isEmpty();
    }

    @Test
    void aBurstOfProcessesIsReadBeforeAnyProbe() throws IOException {
        var process = shell("/bin/sh");
        table.catchUp();
        run(process, "i=0; while [ $((i += 1)) -lt 200 ]; do (:); done; exec " + program + " -c 'echo; read -r _'");
        table.catchUp();
        assertThat(table.select(Optional.of(name), _ -> false, "any", _ -> true)).containsExactly(pid(process));
    }

    @Test
    void anOldProcessIsFoundAfterAnExec() throws IOException {
        var process = shell("/bin/sh");
        assertThat(named()).isEmpty();
        run(process, "exec " + program + " -c 'echo; read -r _'");
        assertThat(named()).containsExactly(pid(process));
    }

    @Test
    void anOldProcessIsFoundAfterItRenamesItself() throws IOException {
        var process = shell("/bin/sh");
        assertThat(named()).isEmpty();
        run(process, "printf " + name + " > /proc/$$/comm; echo");
        assertThat(named()).containsExactly(pid(process));
    }

    @Test
    void aReusedPidIsAnotherProcess() throws IOException, InterruptedException {
        assumeTrue(Self.root(), "needs root (choosing a pid)");
        var first = shell("/bin/sh");
        assertThat(named()).isEmpty();
        first.destroyForcibly().waitFor();
        var parent = start("python3", "-c", WITH_PID, Long.toString(first.pid()), program, "-c", "echo $$; read -r _");
        assertThat(parent.inputReader().readLine()).isEqualTo(Long.toString(first.pid()));
        assertThat(named()).containsExactly(pid(first));
    }

    @Test
    void aThreadThatReusesAPidIsNoProcess() throws ExecutionException, IOException, InterruptedException {
        // Another thread, because the kernel takes the caller's own ID for that of its process.
        try (var executor = Executors.newSingleThreadExecutor()) {
            var link = executor.submit(() -> Files.readSymbolicLink(Path.of("/proc/thread-self"))).get();
            assertThat(table.reread(Integer.parseInt(link.getFileName().toString()))).isFalse();
        }
        assertThat(table.reread((int) ProcessHandle.current().pid())).isTrue();
    }

    @Test
    void aFloodOfEventsHidesNothing() throws IOException {
        var process = shell("/bin/sh");
        assertThat(named()).isEmpty();
        // On one CPU, so that the last record is among those that do not fit.
        run(process, "cpus=$(taskset -cp $$); taskset -cp ${cpus##*[ ,-]} $$ > /dev/null; echo");
        var flood = "i=0; while [ $((i += 1)) -lt 12000 ]; do printf 123456789012345 > /proc/$$/comm; done; ";
        run(process, flood + "echo");
        var copy = run(process, program + " -c 'echo $$; read -r _'");
        assertThat(named()).containsExactly(Integer.valueOf(copy));
    }

    @Test
    void aRejectedProcessIsReadAgainOnlyAfterItHasRun() throws IOException {
        var process = shell(program);
        assertThat(askedBy("first")).containsExactly(pid(process));
        assertThat(askedBy("first")).isEmpty();
        assertThat(askedBy("second")).containsExactly(pid(process));
        run(process, "cd /; echo");
        assertThat(askedBy("first")).containsExactly(pid(process));
    }

    @Test
    void aFailedFilterRejectsNothing() throws IOException {
        var process = shell(program);
        table.update();
        assertThatThrownBy(() -> table.select(Optional.of(name), _ -> false, "query", _ -> {
            throw new IOException("unknown");
        })).hasMessage("unknown");
        assertThat(askedBy("query")).containsExactly(pid(process));
    }

    @Test
    void aQueryInheritsNoRejectionsWhenOldOnesAreDropped() throws IOException {
        var process = shell(program);
        table.update();
        var asked = new ArrayList<Integer>();
        for (int i = 0; i < 2_100; i++) {
            table.select(Optional.of(name), _ -> false, "query " + i, pid -> !asked.add(pid));
        }
        assertThat(asked).hasSize(2_100).containsOnly(pid(process));
    }

    @Test
    void aProcessThatEntersANewMountNamespaceHasItsOwnView() throws IOException {
        assumeTrue(Self.root(), "needs root (mount namespaces)");
        var process = shell("/bin/sh");
        table.update();
        assertThat(table.onePerMountView(MountProbe::view)).isNotEmpty();
        run(process, "exec unshare --mount sh -c 'echo; read -r _'");
        table.update();
        assertThat(table.onePerMountView(MountProbe::view)).contains(pid(process));
    }

    private List<Integer> named() throws IOException {
        table.update();
        return table.select(Optional.of(name), _ -> false, "any", _ -> true);
    }

    /// The processes about which a filter that rejects all is asked.
    private List<Integer> askedBy(String query) throws IOException {
        var asked = new ArrayList<Integer>();
        table.update();
        assertThat(table.select(Optional.of(name), _ -> false, query, pid -> !asked.add(pid))).isEmpty();
        return asked;
    }

    private Process shell(String path) throws IOException {
        var process = start(path);
        run(process, "echo");
        return process;
    }

    private Process start(String... command) throws IOException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        processes.add(process);
        return process;
    }

    /// Returns the command's line of output once the shell has left its CPU, which settles its clock.
    private static String run(Process shell, String command) throws IOException {
        shell.outputWriter().append(command).append('\n').flush();
        var line = shell.inputReader().readLine();
        assertThat(line).matches("[0-9]*");
        while (Files.readString(Path.of("/proc/" + shell.pid() + "/syscall")).startsWith("running")) {
            Thread.onSpinWait();
        }
        return line;
    }

    private static int pid(Process process) {
        return (int) process.pid();
    }
}
