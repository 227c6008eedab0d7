package io.fci.config;

import io.fci.config.NodeConfig.SelfFence;
import io.fci.core.state.NodeName;
import java.net.InetAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// The rules between the keys of a node file: each value is right by itself when these are asked.
final class NodeFileRules {
    /// A Unix socket lies in the run directory, and the kernel ends its path at 107 bytes.
    private static final int MAX_RUN_PATH = 80;

    private NodeFileRules() {}

    static void check(Section top, NodeConfig config, NodeFileErrors errors) {
        errors.check(() -> checkDirectories(top, config), () -> checkLoopback(top, config),
                () -> checkEncryption(top, config), () -> checkWatchdog(top, config),
                () -> checkDnsListen(top, config), () -> checkWitness(top, config));
    }

    private static void checkWitness(Section top, NodeConfig config) throws NodeFileException {
        if (!config.witness()) {
            return;
        }
        if (config.selfFencing().action() != SelfFence.KILL) {
            throw top.refuse("self_fence", "must be kill or absent on a witness, which runs no groups");
        }
        if (config.security().tls().flatMap(NodeConfig.Tls::caKey).isPresent()) {
            throw top.refuse("tls", "has ca_key, but a witness must not hold the key of the CA; remove it");
        }
        if (!config.dns().listen().isEmpty()) {
            throw top.refuse("dns_listen", "is given, but a witness answers no DNS queries; remove it");
        }
    }

    private static void checkDnsListen(Section top, NodeConfig config) throws NodeFileException {
        if (!config.ports().servesDns() && !config.dns().listen().isEmpty()) {
            throw top.refuse("dns_listen", "is given, but ports.dns is off; remove it");
        }
        var seen = new HashSet<>(config.nodes().values());
        for (var address : config.dns().listen()) {
            if (!seen.add(address)) {
                throw top.wrong("dns_listen", address.getHostAddress(),
                        "each address once, and " + (config.managed() ? "not 'address'" : "none of those under 'nodes'")
                                + " (this node answers on its own anyway)");
            }
        }
    }

    private static void checkWatchdog(Section top, NodeConfig config) throws NodeFileException {
        boolean fences = config.selfFencing().action() == SelfFence.WATCHDOG;
        if (fences && config.selfFencing().watchdog().isEmpty()) {
            throw top.missing("watchdog", "device and timeout, because self_fence is watchdog");
        }
        if (!fences && config.selfFencing().watchdog().isPresent()) {
            throw top.refuse("watchdog", "is given, but self_fence is not watchdog: the device would not be used");
        }
    }

    private static void checkDirectories(Section top, NodeConfig config) throws NodeFileException {
        for (var key : List.of("data", "run")) {
            var path = key.equals("data") ? config.data() : config.run();
            if (Files.exists(path) && !Files.isDirectory(path)) {
                throw top.wrong(key, path.toString(), "a directory");
            }
        }
        if (config.data().equals(config.run())) {
            throw top.wrong("run", config.run().toString(), "a different directory from data");
        }
        if (config.run().toString().length() > MAX_RUN_PATH) {
            throw top.wrong("run", config.run().toString(), "a path of at most " + MAX_RUN_PATH + " characters");
        }
    }

    private static void checkLoopback(Section top, NodeConfig config) throws NodeFileException {
        if (!config.demoLoopback()) {
            return;
        }
        for (var node : addresses(config)) {
            if (!NodeFileAddress.isDemo(node.getValue())) {
                throw top.refuse("demo_loopback", "is true, but node '" + node.getKey() + "' has the address "
                        + node.getValue().getHostAddress() + "; only 127.0.0.0/8 is a demo on one machine");
            }
        }
        if (config.selfFencing().action() != SelfFence.KILL) {
            throw top.refuse("demo_loopback", "is true, but self_fence is not kill: a demo must not stop its machine");
        }
    }

    private static void checkEncryption(Section top, NodeConfig config) throws NodeFileException {
        if (config.security().tls().isPresent() && config.security().insecure()) {
            throw top.refuse("insecure", "is true and tls is given; remove one of them");
        }
        for (var node : addresses(config)) {
            if (!config.security().insecure() && !node.getValue().isLoopbackAddress()) {
                checkSecrets(top, config, "because node '" + node.getKey() + "' is reached over the network at "
                        + node.getValue().getHostAddress()
                        + " (or 'insecure: true' on a network that is fully trusted)");
                return;
            }
        }
    }

    /// Every address in the file, with the name of its node.
    private static List<Map.Entry<NodeName, InetAddress>> addresses(NodeConfig config) {
        var all = new ArrayList<>(config.nodes().entrySet());
        config.addresses().stream().skip(1).forEach(second -> all.add(Map.entry(config.node(), second)));
        config.peersAt().forEach((node, addresses) -> addresses.forEach(each -> all.add(Map.entry(node, each))));
        return all;
    }

    /// Two of them: certificates are for what daemons say by TCP, and TLS is too slow for what guards say.
    private static void checkSecrets(Section top, NodeConfig config, String why) throws NodeFileException {
        if (config.security().tls().isEmpty()) {
            throw top.missing("tls", "ca, certificate and key, " + why);
        }
        if (!config.managed() && config.security().clusterKey().isEmpty()) {
            throw top.missing("cluster_key", "the file of the key that all nodes' guards share, " + why);
        }
    }
}
