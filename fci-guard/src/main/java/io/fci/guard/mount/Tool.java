package io.fci.guard.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Runs a system program such as `mount`. The timeout of the calling action or probe bounds the wait.
final class Tool {
    private static final int MAX_OUTPUT_CHARS = 2048;

    /// @param output the end of its standard output and error
    record Result(int status, String output) {}

    private Tool() {}

    static Optional<Path> find(String name) {
        String path = System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/usr/bin:/sbin:/bin";
        return List.of(path.split(":", -1)).stream().filter(directory -> directory.startsWith("/"))
                .map(directory -> Path.of(directory, name)).filter(Files::isExecutable).findFirst();
    }

    static Result run(String name, List<String> arguments) throws IOException {
        var command = new ArrayList<>(arguments);
        command.addFirst(find(name).orElseThrow(() -> new IOException(name + " is not installed")).toString());
        var process = new ProcessBuilder(command).redirectInput(new File("/dev/null")).redirectErrorStream(true)
                .start();
        try (var in = process.getInputStream()) {
            var output = new StringBuilder();
            // Waits for the exit, not for the end of the output: a FUSE daemon may inherit the pipe.
            for (boolean exited = false; !exited;) {
                exited = process.waitFor(Duration.ofMillis(50));
                output.append(new String(in.readNBytes(in.available()), UTF_8));
                output.delete(0, Math.max(0, output.length() - MAX_OUTPUT_CHARS));
            }
            return new Result(process.exitValue(), output.toString().strip());
        } catch (InterruptedException _) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(name + " was interrupted");
        }
    }
}
