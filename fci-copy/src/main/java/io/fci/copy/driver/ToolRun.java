package io.fci.copy.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A finished run of a helper program.
///
/// @param output the end of its standard output
/// @param errors the end of its standard error
public record ToolRun(String program, int status, String output, String errors) {
    private static final int MAX_BYTES = 256 << 10;
    private static final int SLICES = 10;

    /// Kills the program if the thread is interrupted or the time is over.
    public static ToolRun of(List<String> command, Map<String, String> environment, Duration timeout)
            throws IOException, InterruptedException {
        return of(new ProcessBuilder(command), environment, timeout);
    }

    public static ToolRun of(ProcessBuilder builder, Map<String, String> environment, Duration timeout)
            throws IOException, InterruptedException {
        builder.redirectInput(new File("/dev/null"));
        builder.environment().putAll(environment);
        var name = Path.of(builder.command().getFirst()).getFileName().toString();
        var process = builder.start();
        try {
            var output = new Tail(process.getInputStream());
            var errors = new Tail(process.getErrorStream());
            // In slices, so that a pause of this process uses up only one.
            for (int slice = 0; slice < SLICES; slice++) {
                if (process.waitFor(timeout.dividedBy(SLICES))) {
                    return new ToolRun(name, process.exitValue(), output.text(), errors.text());
                }
            }
            throw new IOException(name + " did not finish within " + timeout.toSeconds() + " s");
        } finally {
            ServerProcess.kill(process.toHandle());
        }
    }

    /// The output of a successful run.
    public String require() throws IOException {
        if (status != 0) {
            var lines = (errors.isEmpty() ? output : errors).lines().map(String::strip).toList();
            throw new IOException(program + " failed with status " + status + (lines.isEmpty() ? "" : ": ")
                    + String.join(" ", lines.subList(Math.max(0, lines.size() - 3), lines.size())));
        }
        return output;
    }

    private static final class Tail {
        /// A process that the program has left behind may keep the pipe open.
        private static final Duration DRAIN = Duration.ofSeconds(1);

        private final StringBuffer text = new StringBuffer();
        private final Thread reader;

        Tail(InputStream stream) {
            reader = Thread.ofPlatform().daemon().start(() -> {
                var buffer = new char[4_096];
                try (var in = new InputStreamReader(stream, UTF_8)) {
                    for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                        text.append(buffer, 0, count).delete(0, Math.max(0, text.length() - MAX_BYTES));
                    }
                } catch (IOException e) {
                    text.append("\n(").append(e.getMessage()).append(')');
                }
            });
        }

        String text() throws InterruptedException {
            reader.join(DRAIN);
            return text.toString().strip();
        }
    }
}
