package io.fci.guard.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/// A process that runs the [MonitorAction] of one mount on request, so that a check needs no new JVM. It lives in the
/// resource's cgroup, where it is frozen and killed with the group.
///
/// The script `fci-file-system` writes `ID SUBJECT` to one named pipe and reads `ID STATUS REASON` from another. If the
/// server has exited or serves another subject, the script runs the check itself.
///
/// @param prefix of the paths of the pipes and the pid file
record MonitorServer(Path prefix) {

    static final String ACTION = "serve";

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

    /// The server inherits both pipes, so it gets a request that is written while its JVM starts.
    void start(List<String> command) throws IOException {
        stop();
        var made = Tool.run("mkfifo", List.of("-m", "600", requests().toString(), replies().toString()));
        if (made.status() != 0) {
            throw new IOException(made.output());
        }
        // Opening one end of a named pipe blocks until the other is open.
        try (var _ = open(requests()); var _ = open(replies())) {
            var server = new ProcessBuilder(command).redirectInput(requests().toFile())
                    .redirectOutput(Redirect.appendTo(replies().toFile())).redirectError(Redirect.INHERIT).start();
            Files.writeString(pidFile(), Long.toString(server.pid()));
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
    void serve(String subject, MonitorAction check) throws IOException {
        // With both ends open, the pipes outlast each client.
        try (var in = open(requests());
                var out = open(replies());
                var lines = new BufferedReader(new InputStreamReader(new FileInputStream(in.getFD()), UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String id = line.split(" ", 2)[0];
                String answer = line.equals(id + " " + subject) ? answer(check) : "other";
                out.write((id + " " + answer + "\n").getBytes(UTF_8));
            }
        }
    }

    private static String answer(MonitorAction check) {
        try {
            check.run();
            return "passed";
        } catch (IOException | InvalidPathException e) {
            return "failed " + FileSystemCommand.shortened(FileSystemCommand.reason(e));
        }
    }

    private static RandomAccessFile open(Path pipe) throws IOException {
        return new RandomAccessFile(pipe.toFile(), "rw");
    }
}
