package io.fci.cli.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// This machine's service manager.
final class LocalSystemd {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private LocalSystemd() {}

    /// Why a reboot would not restart the node of `/etc/fci/node.yaml`; empty if it would.
    static Optional<String> rebootObstacle() throws IOException, InterruptedException {
        if (!Files.isDirectory(Path.of("/run/systemd/system"))) {
            return Optional.of("this machine does not run systemd");
        }
        if (!Files.isWritable(Path.of("/run/systemd/system"))) {
            return Optional.of("the command needs root");
        }
        var pid = property("MainPID");
        if (!property("ActiveState").equals("active") || !property("ExecStart").contains(" /etc/fci/node.yaml ")) {
            return Optional.of("fci.service does not run this machine's node");
        }
        // A container or chroot may see the host's systemd, and have a node file of its own.
        for (var part : List.of("ns/pid", "ns/net", "root/etc/fci/node.yaml")) {
            if (!Files.isSameFile(Path.of("/proc/self", part), Path.of("/proc", pid, part))) {
                return Optional.of("fci.service runs in another container");
            }
        }
        return property("UnitFileState").equals("enabled")
                ? Optional.empty()
                : Optional.of("the node would not start again; run 'systemctl enable fci'");
    }

    static void reboot() throws IOException, InterruptedException {
        systemctl("reboot");
    }

    private static String property(String name) throws IOException, InterruptedException {
        return systemctl("show", "--value", "--property=" + name, "fci.service");
    }

    private static String systemctl(String... arguments) throws IOException, InterruptedException {
        var builder = new ProcessBuilder("systemctl").redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.command().addAll(List.of(arguments));
        var process = builder.start();
        try {
            // The output is one line, which fits into the pipe.
            if (!process.waitFor(TIMEOUT) || process.exitValue() != 0) {
                throw new IOException(
                        String.join(" ", builder.command()) + (process.isAlive() ? " timed out" : " failed"));
            }
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        } finally {
            process.destroyForcibly();
        }
    }
}
