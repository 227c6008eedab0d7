package io.fci.guard.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A process that runs the [MonitorAction] of one mount on request, so that a check needs no new JVM. It lives in the
/// resource's cgroup, where it is frozen and killed with the group.
///
/// The script `fci-file-system` writes `PID SUBJECT` to one named pipe and reads `PID STATUS REASON` from another. If
/// the server has exited or serves another subject, the script runs the check itself.
///
/// @param prefix of the paths of the pipes and the pid file
record MonitorServer(Path prefix) {

    static final String ACTION = "serve";
    private static final int CLIENT_POLL_MILLIS = 200;
    /// A JVM delays its exit by 300 ms while it has a child. The server inherits both ends of both pipes, so they
    /// outlast each client, and keep a request that is written while its JVM starts.
    private static final String DETACH = """
            mkfifo -m 600 "$0.requests" "$0.replies"
            exec 3<> "$0.requests" 4<> "$0.replies"
            "$@" <&3 >&4 3>&- 4>&- &
            printf %s $! > "$0.pid"
            """;

    static MonitorServer of(Path records, String node, String group, String resource) {
        return new MonitorServer(records.resolve(group + "." + resource + "@" + node));
    }

    private Path requests() {
        return Path.of(prefix + ".requests");
    }

    private Path replies() {
        return Path.of(prefix + ".replies");
    }

    private Path pidFile() {
        return Path.of(prefix + ".pid");
    }

    void start(List<String> command) throws IOException {
        stop();
        var shell = new ArrayList<>(List.of("/bin/sh", "-ec", DETACH, prefix.toString()));
        shell.addAll(command);
        int status = new ProcessBuilder(shell).inheritIO().start().onExit().join().exitValue();
        if (status != 0) {
            throw new IOException("its shell exited with status " + status);
        }
    }

    /// A check that hangs on failed storage would keep the mount busy.
    void stop() throws IOException {
        if (Files.exists(pidFile())) {
            String pid = Files.readString(pidFile());
            if (pid.matches("[0-9]{1,9}") && readsRequests(new ProcessEntry(Integer.parseInt(pid)))) {
                ProcessHandle.of(Integer.parseInt(pid)).ifPresent(ProcessHandle::destroyForcibly);
            }
        }
        for (var file : List.of(requests(), replies(), pidFile())) {
            Files.deleteIfExists(file);
        }
    }

    /// The server may have been killed long ago, and its pid reused.
    private boolean readsRequests(ProcessEntry process) throws IOException {
        String pipe = prefix.getParent().toRealPath().resolve(requests().getFileName()).toString();
        return process.link("fd/0").filter(pipe::equals).isPresent();
    }

    /// Runs until the process is killed.
    static void serve(String subject, MonitorAction check) throws IOException {
        var lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String client = line.split(" ", 2)[0];
            String answer = line.equals(client + " " + subject) ? answer(client, check) : "other";
            System.out.writeBytes((client + " " + answer + "\n").getBytes(UTF_8));
            System.out.flush();
        }
    }

    /// The guard cancels a check by killing its client. The server then exits, which ends the check if anything can.
    private static String answer(String client, MonitorAction check) {
        var result = CompletableFuture.supplyAsync(() -> run(check), task -> Thread.ofPlatform().start(task));
        while (true) {
            String answer = result.copy().completeOnTimeout("", CLIENT_POLL_MILLIS, TimeUnit.MILLISECONDS).join();
            if (!answer.isEmpty()) {
                return answer;
            }
            if (!Files.exists(Path.of("/proc", client))) {
                // A thread that is stuck in the kernel would keep the pipe open, and the next client waiting.
                System.out.close();
                Runtime.getRuntime().halt(1);
            }
        }
    }

    private static String run(MonitorAction check) {
        try {
            check.run();
            return "passed";
        } catch (IOException | RuntimeException e) {
            return "failed " + FileSystemCommand.shortened(FileSystemCommand.reason(e));
        }
    }
}
