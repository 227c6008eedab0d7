package io.fci.resource.exec;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// One run of an agent: its input, its end, and the end of everything it started. Blocks the calling thread, never longer
/// than it is told to plus a few seconds.
public final class AgentProcess {
    /// More than any agent's metadata.
    private static final int MOST_OUTPUT = 1 << 20;

    /// Nobody writes any more: only a reader that gets no processor is waited for.
    private static final Duration LAST_WORDS = Duration.ofSeconds(2);

    /// Nothing of the daemon's own: agents are other people's programs.
    private static final Map<String, String> ENVIRONMENT = Map.of("PATH",
            "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LANG", "C.UTF-8", "HOME", "/");

    /// What most agents begin their lines with. The same failure is to read the same each time.
    private static final Pattern STAMP = Pattern.compile("^[0-9-]{10} [0-9:,.]{8,15} [A-Z]+: ");

    private AgentProcess() {}

    /// How an agent is told what to do.
    public record Call(Path program, List<String> arguments, Map<String, String> environment, String input) {
        public Call {
            arguments = List.copyOf(arguments);
            environment = Map.copyOf(environment);
        }
    }

    /// @param status exit status
    /// @param output standard output, its end if it was long
    /// @param cut whether it was
    /// @param errors standard error, its end if it was long
    public record Ended(int status, String output, boolean cut, String errors) {}

    /// What an agent says when it is asked to describe itself, for [Metadata] to read.
    ///
    /// @param call how this agent is asked
    public static String description(Call call, Duration timeout) throws ProgramFailed, InterruptedException {
        var ended = run(call, timeout);
        if (ended.status() != 0 || ended.cut()) {
            throw new ProgramFailed(
                    "the agent " + call.program().getFileName() + " did not return its metadata (exit status "
                            + ended.status() + (ended.cut() ? ", endless output" : "") + ")");
        }
        return ended.output();
    }

    public static Ended run(Call call, Duration timeout) throws ProgramFailed, InterruptedException {
        var program = call.program();
        // A session of its own, so that what the agent starts can be ended with it.
        var builder = new ProcessBuilder("/usr/bin/setsid", program.toString());
        builder.command().addAll(call.arguments());
        builder.environment().clear();
        builder.environment().putAll(ENVIRONMENT);
        builder.environment().putAll(call.environment());
        builder.directory(Path.of("/").toFile());
        Process process;
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new ProgramFailed("the agent " + program + " cannot be started: " + e.getMessage(), e);
        }
        var output = new Tail(process.getInputStream(), MOST_OUTPUT);
        var errors = new Tail(process.getErrorStream(), MOST_OUTPUT);
        var readers = List.of(Thread.ofVirtual().start(output), Thread.ofVirtual().start(errors),
                Thread.ofVirtual().start(() -> give(process, call.input())));
        boolean inTime;
        try {
            inTime = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
            // Also what it left behind, which may hold its pipes open.
            endGroup(process);
            for (var reader : readers) {
                reader.join(LAST_WORDS);
            }
        } catch (InterruptedException e) {
            endGroup(process);
            throw e;
        } finally {
            // This closes the pipes, so it comes when they are read.
            process.destroyForcibly();
        }
        if (!inTime) {
            throw new ProgramFailed(
                    "the agent " + program.getFileName() + " did not end within " + timeout.toSeconds()
                            + " s" + lastWords(errors.text(), output.text()));
        }
        return new Ended(process.exitValue(), output.text(), output.cut(), errors.text());
    }

    private static void give(Process process, String input) {
        try (var in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            // An agent that ended without reading all of it says why by its exit status.
            return;
        }
    }

    /// The last line that says something.
    public static String lastWords(String... texts) {
        for (var text : texts) {
            var lines = text.strip().lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
            if (!lines.isEmpty()) {
                var line = STAMP.matcher(lines.getLast().replaceAll("\\p{Cntrl}", " ")).replaceFirst("");
                return ": " + (line.length() > 200 ? line.substring(0, 200) + "..." : line);
            }
        }
        return "";
    }

    /// The whole group: also what the agent started and did not wait for.
    private static void endGroup(Process process) throws InterruptedException {
        try {
            var kill = new ProcessBuilder("/bin/sh", "-c", "kill -KILL \"-$0\"", Long.toString(process.pid()))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            kill.waitFor(1, TimeUnit.SECONDS);
        } catch (IOException e) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
        }
    }
}
