package io.fci.guard.containment;

import io.fci.guard.linux.Launch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Queries and stops services of systemd and containers of Docker, both known by their unit's name. Each call runs a
/// program and blocks.
final class ServiceManagers {
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final int MAX_OUTPUT_BYTES = 131_072;
    private static final int KILL = 9;
    private static final Pattern DOCKER_SCOPE = Pattern.compile("docker-([0-9a-f]{64})\\.scope");
    private static final Pattern COMMAND = Pattern.compile("argv\\[]=(.*?) ; ignore_errors=", Pattern.DOTALL);

    private final Path run;

    /// @param names with its aliases
    record Unit(List<String> names, boolean isTransient, boolean isOneShot, String slice, String command) {
        /// Relative to the root of the cgroups. Each dash in a slice's name is one level: `a.slice/a-b.slice`.
        Path slicePath() {
            var path = Path.of("");
            if (slice.isEmpty() || slice.equals("-.slice")) {
                return path;
            }
            for (int dash = slice.indexOf('-'); dash >= 0; dash = slice.indexOf('-', dash + 1)) {
                path = path.resolve(slice.substring(0, dash) + ".slice");
            }
            return path.resolve(slice);
        }
    }

    private record Result(boolean succeeded, String output) {
        String orFail() throws IOException {
            if (!succeeded) {
                throw new IOException(output.strip().lines().findFirst().orElse("the command failed"));
            }
            return output;
        }
    }

    ServiceManagers(Path run) {
        this.run = run;
    }

    static Optional<String> containerOf(String unit) {
        var scope = DOCKER_SCOPE.matcher(unit);
        return scope.matches() ? Optional.of(scope.group(1)) : Optional.empty();
    }

    static boolean manages(String unit) {
        return unit.endsWith(".service") || containerOf(unit).isPresent();
    }

    Unit describe(String unit) throws IOException {
        var text = run("systemctl", "show", "--property=Names,Transient,Type,Slice,ExecStart", "--", unit).orFail();
        var command = COMMAND.matcher(text);
        return new Unit(List.of(property(text, "Names").split(" ", 0)), property(text, "Transient").equals("yes"),
                property(text, "Type").equals("oneshot"), property(text, "Slice"),
                command.find() ? command.group(1) : "");
    }

    private static String property(String text, String name) {
        return text.lines().filter(line -> line.startsWith(name + "=")).findFirst()
                .map(line -> line.substring(name.length() + 1)).orElse("");
    }

    /// Empty if the container is gone.
    Optional<ManagerRequest.Container> container(String unit) throws IOException {
        var id = containerOf(unit).orElseThrow();
        var label = "\n{{index .Config.Labels \"com.docker.compose.project.";
        var result = run("docker", "inspect", "--format",
                "{{.Name}}\n{{.Config.Image}}" + label + "working_dir\"}}" + label + "config_files\"}}", id);
        if (!result.succeeded() && !isActive(unit)) {
            return Optional.empty();
        }
        // Warnings may precede the values.
        var lines = result.orFail().lines().dropWhile(line -> !line.startsWith("/")).toList();
        if (lines.size() < 4) {
            throw new IOException("unexpected output of docker inspect");
        }
        return Optional.of(new ManagerRequest.Container(id, lines.get(0).substring(1), lines.get(1), lines.get(2),
                List.of(lines.get(3).split(",", 0))));
    }

    /// Whether it runs, or its manager is going to start it.
    boolean isActive(String unit) throws IOException {
        var container = containerOf(unit);
        if (container.isPresent()) {
            var listed = run("docker", "ps", "--quiet", "--no-trunc", "--filter", "id=" + container.get());
            if (listed.succeeded()) {
                return listed.output().contains(container.get());
            }
        }
        var text = run("systemctl", "show", "--property=ActiveState,Job", "--", unit).orFail();
        return !List.of("inactive", "failed").contains(property(text, "ActiveState"))
                || !property(text, "Job").isEmpty();
    }

    void stop(String unit) throws IOException {
        var container = containerOf(unit);
        var result = container.isPresent()
                ? run("docker", "stop", "-t", "0", container.get())
                : run("systemctl", "stop", "--", unit);
        // Both commands also fail for a unit that no longer exists.
        if (!result.succeeded() && isActive(unit)) {
            result.orFail();
        }
    }

    /// What an administrator runs to stop it.
    static String stopCommand(String unit) {
        return containerOf(unit).map(id -> "docker stop " + id.substring(0, 12)).orElse("systemctl stop " + unit);
    }

    /// @param slice empty, and really thawed
    void stopSlice(String slice) throws IOException {
        if (!run("systemctl", "stop", "--", slice).succeeded()) {
            // After somebody's "systemctl thaw" during a suspension, systemd 257 may take it for frozen for good.
            run("systemctl", "thaw", "--", slice).orFail();
            run("systemctl", "stop", "--", slice).orFail();
        }
    }

    private Result run(String... command) throws IOException {
        var argv = new ArrayList<>(List.of(command));
        argv.addFirst("/usr/bin/env");
        var output = Files.createTempFile(run, "manager", ".out");
        try (var child = new Launch(argv, List.of("PATH=/usr/local/bin:/usr/bin:/bin:/snap/bin"), Optional.of(output),
                Optional.empty()).start()) {
            boolean timely = child.ended().readable(TIMEOUT_MILLIS);
            if (!timely) {
                child.signal(KILL);
                child.ended().readable(TIMEOUT_MILLIS);
            }
            var ending = child.collect();
            if (!timely || ending.isEmpty()) {
                throw new IOException(command[0] + " " + command[1] + " timed out");
            }
            try (var in = Files.newInputStream(output)) {
                return new Result(ending.get().status() == 0 && ending.get().signal() == 0,
                        new String(in.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8));
            }
        } finally {
            Files.deleteIfExists(output);
        }
    }
}
