package io.fci.setup;

import static io.fci.config.NodeFileEditor.quoted;

import io.fci.config.NodeConfig;
import io.fci.config.NodeFileEditor;
import io.fci.setup.machine.AddressChoice;
import io.fci.setup.machine.NodeLayout;
import io.fci.setup.machine.SetupFailure;
import io.fci.setup.machine.SetupFailure.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The arguments that `fci` passes on, and what those about this machine mean for its node file.
final class SetupOptions {
    private static final Set<String> NAMES = Set.of("--name", "--cluster-name", "--zone", "--profile", "--api-port",
            "--raft-port", "--lease-port", "--dns-port", "--insecure", "--address", "--second-address", "--self-fence",
            "--config", "--data", "--run", "--no-start", "--timeout-millis", "--witness", "--certificate", "--key",
            "--skip-checks", "--ca-key", "--http-port");
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(2);
    static final Path DEFAULT_RUN = Path.of("/run/fci");

    private final Map<String, String> values = new HashMap<>();

    SetupOptions(List<String> arguments) throws SetupFailure {
        for (var argument : arguments) {
            var parts = argument.split("=", 2);
            if (!NAMES.contains(parts[0])) {
                throw Kind.INVALID.because("unknown argument; use 'fci init', 'fci join' or 'fci migrate'");
            }
            if (argument.chars().anyMatch(Character::isISOControl)) {
                throw Kind.INVALID.because("the value of " + parts[0] + " has a control character");
            }
            values.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        if (!text("--timeout-millis").orElse("0").matches("[0-9]{1,12}")) {
            throw Kind.INVALID.because("--timeout is out of range");
        }
        if (!text("--http-port").orElse("off").matches("off|[1-9][0-9]{0,4}")) {
            throw Kind.INVALID.because("--http-port must be a port number or off");
        }
        if (!text("--dns-port").orElse("off").matches("off|[0-9]{1,5}")) {
            throw Kind.INVALID.because("--dns-port must be a port number or off");
        }
        if (!text("--self-fence").orElse("kill").matches("kill|reboot")) {
            throw Kind.INVALID.because("--self-fence must be kill or reboot; for a watchdog, set self_fence and"
                    + " watchdog in the configuration file afterwards");
        }
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name));
    }

    Optional<Path> path(String name) {
        return text(name).map(text -> Path.of(text).toAbsolutePath().normalize());
    }

    Optional<InetAddress> address(String name) throws SetupFailure, IOException {
        return has(name) ? Optional.of(AddressChoice.resolve(name, values.get(name))) : Optional.empty();
    }

    NodeLayout layout() {
        return path("--config").map(NodeLayout::new).orElse(NodeLayout.DEFAULT);
    }

    Duration timeout() {
        return text("--timeout-millis").map(Long::parseLong).map(Duration::ofMillis).orElse(DEFAULT_TIMEOUT);
    }

    /// @param fallback applies without `--http-port`; empty: no HTTP port
    Optional<String> httpPort(Optional<String> fallback) {
        return text("--http-port").or(() -> fallback).filter(port -> !port.equals("off"));
    }

    /// Sets the directories and the self-fencing action. An option wins over the file, and the file over the default.
    void describeMachine(NodeFileEditor file) throws IOException {
        set(file, "data", path("--data"), Path.of("/var/lib/fci"));
        set(file, "run", path("--run"), DEFAULT_RUN);
        set(file, "self_fence", text("--self-fence"), "kill");
        if (has("--self-fence")) {
            file.remove("watchdog", "self_fence_confirmed");
        }
        if (text("--self-fence").equals(Optional.of("reboot"))) {
            file.set("self_fence_confirmed", quoted(hostName()));
        }
    }

    private static void set(NodeFileEditor file, String key, Optional<?> given, Object fallback) {
        if (given.isPresent() || !file.has(key)) {
            file.set(key, quoted(given.isPresent() ? given.get() : fallback));
        }
    }

    /// For a repeated command, which changes nothing: refuses an option that the existing node does not have.
    void requireSame(NodeConfig config) throws SetupFailure, IOException {
        requireSame("--name", text("--name"), config.node());
        requireSame("--cluster-name", text("--cluster-name"), config.clusterName());
        requireSame("--zone", text("--zone").map(zone -> zone.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "")),
                config.dns().zone());
        requireSame("--profile", text("--profile"), config.profile().name());
        requireSame("--api-port", text("--api-port"), config.ports().api());
        requireSame("--raft-port", text("--raft-port"), config.ports().raft());
        requireSame("--lease-port", text("--lease-port"), config.ports().lease());
        requireSame("--dns-port", text("--dns-port"), config.ports().dnsText());
        requireSame("--http-port", text("--http-port"),
                config.ports().http().stream().mapToObj(Integer::toString).findAny().orElse("off"));
        requireSame("--insecure", text("--insecure").map(_ -> true), config.security().insecure());
        requireSame("--address", address("--address").map(InetAddress::getHostAddress),
                config.address().getHostAddress());
        requireSame("--second-address", address("--second-address").map(InetAddress::getHostAddress),
                config.addresses().size() > 1 ? config.addresses().getLast().getHostAddress() : "none");
        requireSame("--self-fence", text("--self-fence"),
                config.selfFencing().action().name().toLowerCase(Locale.ROOT));
        requireSame("--data", path("--data"), config.data());
        requireSame("--run", path("--run"), config.run());
    }

    private void requireSame(String option, Optional<?> given, Object present) throws SetupFailure {
        if (given.isPresent() && !given.get().toString().equals(present.toString())) {
            throw Kind.CONFLICT.because("this machine is already set up with " + option + " " + present + ", not "
                    + given.get() + "; nothing was changed. Its settings are in " + layout().file());
        }
    }

    /// From the kernel, because `InetAddress.getLocalHost` may wait for the resolver.
    static String hostName() throws IOException {
        return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    }
}
