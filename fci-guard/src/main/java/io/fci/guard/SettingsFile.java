package io.fci.guard;

import io.fci.guard.log.Level;
import io.fci.guard.protocol.Profile;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/// Reads the guard's settings, which the daemon wrote for it, and says in one sentence what is wrong with them.
final class SettingsFile {
    /// Separates the daemon's arguments within their one value.
    private static final String SEPARATOR = "\u001f";

    private static final int STOP_SECONDS = 75;

    private static final List<String> KEYS = List.of("cluster.id", "cluster.name", "node", "lease.address", "peers",
            "cluster.key", "insecure", "profile", "lease.renew_ms", "lease.lease_ms", "lease.reaction_ms", "self_fence",
            "self_fence_confirmed", "run", "data", "daemon.uid", "daemon.command", "daemon.ports_below_1024",
            "demo_loopback", "watchdog.device", "watchdog.seconds", "stop.seconds", "log.level", "lease.second_address",
            "guard.key", "witness");

    private final Properties values = new Properties();
    private final String hostname;

    private SettingsFile(String text, String hostname) throws SettingsException {
        this.hostname = hostname;
        try {
            values.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            throw new SettingsException("the settings are not lines of key=value: " + e.getMessage());
        }
        for (var key : new TreeSet<>(values.stringPropertyNames())) {
            if (!KEYS.contains(key)) {
                throw new SettingsException("unknown key '" + key + "' (keys: " + String.join(", ", KEYS) + ")");
            }
        }
    }

    static Settings read(Path file, String hostname) throws SettingsException {
        try {
            return parse(Files.readString(file), hostname);
        } catch (IOException e) {
            throw new SettingsException("cannot read the settings file " + file + ": " + e.getMessage());
        }
    }

    static Settings parse(String text, String hostname) throws SettingsException {
        return new SettingsFile(text, hostname).settings();
    }

    private Settings settings() throws SettingsException {
        boolean demo = flag("demo_loopback");
        var address = socketAddress("lease.address", required("lease.address"));
        if (demo && !address.getAddress().isLoopbackAddress()) {
            throw new SettingsException("demo_loopback is true, but lease.address " + required("lease.address")
                    + " is not a loopback address; the demonstration stays on this machine");
        }
        return new Settings(
                new Settings.Identity(uuid(required("cluster.id")), name("cluster.name"), name("node")),
                lease(address),
                fence(), new Settings.Directories(run(), path("data")),
                new Settings.DaemonSettings(command(), uid(), flag("daemon.ports_below_1024")), demo, witness(),
                stopSeconds(),
                logLevel());
    }

    private Level logLevel() throws SettingsException {
        var word = values.getProperty("log.level", "info").strip();
        return Level.parse(word).orElseThrow(
                () -> new SettingsException("log.level '" + word + "' must be one of error, warn, info, debug"));
    }

    private Optional<Settings.WatchdogSettings> watchdog() throws SettingsException {
        if (!required("self_fence").equals("watchdog")) {
            return Optional.empty();
        }
        var text = required("watchdog.seconds");
        if (!text.matches("[1-9][0-9]{0,3}")) {
            throw new SettingsException("watchdog.seconds '" + text + "' is not a number from 1 to 9999");
        }
        return Optional.of(new Settings.WatchdogSettings(path("watchdog.device"), Integer.parseInt(text)));
    }

    private int stopSeconds() throws SettingsException {
        var text = values.getProperty("stop.seconds", "" + STOP_SECONDS).strip();
        if (!text.matches("[1-9][0-9]{0,4}")) {
            throw new SettingsException("stop.seconds '" + text + "' is not a number from 1 to 99999");
        }
        return Integer.parseInt(text);
    }

    private SortedMap<String, InetSocketAddress> peers(InetSocketAddress own)
            throws SettingsException {
        var peers = new TreeMap<String, InetSocketAddress>();
        if (isBlank("peers") && !isBlank("guard.key")) {
            return peers;
        }
        for (var entry : required("peers").split(",")) {
            int equals = entry.indexOf('=');
            if (equals < 1) {
                throw new SettingsException("peers: '" + entry + "' is not name=address:port");
            }
            var name = entry.substring(0, equals).strip();
            if (peers.put(name, socketAddress("peers", entry.substring(equals + 1).strip())) != null) {
                throw new SettingsException("peers: '" + name + "' is listed twice");
            }
        }
        var node = name("node");
        if (peers.containsKey(node) && !peers.get(node).equals(own)) {
            throw new SettingsException("peers lists '" + node + "' at " + Settings.text(peers.get(node))
                    + ", but lease.address is " + Settings.text(own));
        }
        if (new TreeSet<>(peers.values().stream().map(Settings::text).toList()).size() != peers.size()) {
            throw new SettingsException("peers: two nodes have the same address");
        }
        return peers;
    }

    private Settings.LeaseSettings lease(InetSocketAddress first) throws SettingsException {
        var addresses = new ArrayList<>(List.of(first));
        if (!isBlank("lease.second_address")) {
            addresses.add(socketAddress("lease.second_address", required("lease.second_address")));
            if (addresses.getLast().equals(first)) {
                throw new SettingsException("lease.second_address is the same as lease.address");
            }
        }
        var lease = new Settings.LeaseSettings(addresses, peers(first), optionalPath("cluster.key"),
                optionalPath("guard.key"), flag("insecure"), profile());
        // Peers from a file have no listed keys, so a guard key cannot replace the cluster key for them.
        if (lease.clusterKey().isEmpty() && !lease.peers().isEmpty() && !lease.allowsUnsealed()) {
            throw new SettingsException("key 'cluster.key' is missing: lease.address " + Settings.text(first)
                    + " is on a network, where anyone could impersonate a node (or set insecure=true on a trusted"
                    + " network)");
        }
        return lease;
    }

    private boolean witness() throws SettingsException {
        if (flag("witness") && selfFence() != SelfFence.Kind.KILL) {
            throw new SettingsException(
                    "a witness runs no resources and never restarts its machine; set self_fence to kill");
        }
        return flag("witness");
    }

    private boolean isBlank(String key) {
        return values.getProperty(key, "").isBlank();
    }

    private Optional<Path> optionalPath(String key) throws SettingsException {
        return isBlank(key) ? Optional.empty() : Optional.of(path(key));
    }

    /// A copied file must not reboot another machine, and a new host name must not stop a node.
    private Settings.FenceSettings fence() throws SettingsException {
        var kind = selfFence();
        var confirmed = values.getProperty("self_fence_confirmed", "").strip();
        return kind == SelfFence.Kind.REBOOT && !confirmed.equals(hostname)
                ? new Settings.FenceSettings(SelfFence.Kind.KILL, watchdog(),
                        Optional.of(
                                "self_fence is kill instead of reboot, because self_fence_confirmed is '" + confirmed
                                        + "' and the host name is '" + hostname + "'; correct it and restart FCI"))
                : new Settings.FenceSettings(kind, watchdog(), Optional.empty());
    }

    private SelfFence.Kind selfFence() throws SettingsException {
        var word = required("self_fence");
        return switch (word) {
            case "kill" -> SelfFence.Kind.KILL;
            case "reboot" -> {
                var confirmed = values.getProperty("self_fence_confirmed", "").strip();
                if (confirmed.isEmpty()) {
                    throw new SettingsException(
                            "self_fence is reboot, which restarts this machine when a teardown fails:"
                                    + " confirm it with self_fence_confirmed=" + hostname + " (currently '" + confirmed
                                    + "')");
                }
                yield SelfFence.Kind.REBOOT;
            }
            case "watchdog" -> SelfFence.Kind.WATCHDOG;
            default -> throw new SettingsException("self_fence '" + word + "' must be one of kill, reboot, watchdog");
        };
    }

    private List<String> command() {
        var text = values.getProperty("daemon.command", "");
        return text.isEmpty() ? List.of() : List.of(text.split(SEPARATOR, -1));
    }

    private OptionalInt uid() throws SettingsException {
        var text = values.getProperty("daemon.uid", "").strip();
        if (text.isEmpty()) {
            return OptionalInt.empty();
        }
        if (!text.matches("[0-9]{1,9}")) {
            throw new SettingsException("daemon.uid '" + text + "' is not a number");
        }
        return OptionalInt.of(Integer.parseInt(text));
    }

    private Profile profile() throws SettingsException {
        var word = required("profile");
        var named = Profile.ofWord(word).orElseThrow(() -> new SettingsException(
                "profile '" + word + "' must be one of fast, lan, vm, relaxed, safe, wan"));
        try {
            return new Profile(word, millis("lease.renew_ms", named.renewMillis()),
                    millis("lease.lease_ms", named.leaseMillis()),
                    millis("lease.reaction_ms", named.reactionMillis()));
        } catch (IllegalArgumentException e) {
            throw new SettingsException("invalid lease timing: " + e.getMessage());
        }
    }

    private int millis(String key, int otherwise) throws SettingsException {
        var text = values.getProperty(key, "").strip();
        if (!text.matches("[0-9]{0,9}")) {
            throw new SettingsException(key + " '" + text + "' is not a number of milliseconds");
        }
        return text.isEmpty() ? otherwise : Integer.parseInt(text);
    }

    private static InetSocketAddress socketAddress(String key, String text) throws SettingsException {
        int colon = text.lastIndexOf(':');
        try {
            var host = text.substring(0, Math.max(0, colon)).replaceAll("^\\[(.*)]$", "$1");
            int port = Integer.parseInt(text.substring(colon + 1));
            var address = InetAddress.ofLiteral(host);
            if (port > 0 && !address.isAnyLocalAddress()) {
                return new InetSocketAddress(address, port);
            }
        } catch (IllegalArgumentException e) {
            // Said below, like every other fault of the value.
        }
        throw new SettingsException(key + ": '" + text + "' is not address:port with a literal address of one machine");
    }

    private static UUID uuid(String text) throws SettingsException {
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException e) {
            throw new SettingsException("cluster.id '" + text + "' is not a UUID");
        }
    }

    private String name(String key) throws SettingsException {
        var name = required(key);
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9_-]{0,62}")) {
            throw new SettingsException(key + " '" + name + "' is not a name");
        }
        return name;
    }

    private Path path(String key) throws SettingsException {
        var path = required(key);
        if (!path.startsWith("/")) {
            throw new SettingsException(key + " '" + path + "' is not an absolute path");
        }
        return Path.of(path);
    }

    private Path run() throws SettingsException {
        var run = path("run");
        if (run.resolve("guard.sock").toString().getBytes(StandardCharsets.UTF_8).length > 107) {
            throw new SettingsException(
                    "run '" + run + "' is too long a path: a Unix socket's name has at most 107 bytes");
        }
        return run;
    }

    private boolean flag(String key) throws SettingsException {
        var text = values.getProperty(key, "false").strip();
        return switch (text) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new SettingsException(key + " '" + text + "' is neither true nor false");
        };
    }

    private String required(String key) throws SettingsException {
        var value = values.getProperty(key, "").strip();
        if (value.isEmpty()) {
            throw new SettingsException("key '" + key + "' is missing"
                    + (key.equals("self_fence")
                            ? ": it sets what to do when a teardown fails (kill, reboot or watchdog), and has"
                                    + " no default because a wrong guess would restart a machine"
                            : ""));
        }
        return value;
    }
}
