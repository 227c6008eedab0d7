package io.fci.cli.option;

import io.fci.cli.file.BoundedYaml;
import io.fci.client.Tls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/// The cluster that this machine is a node of, as its node file tells: whoever types a command there names no endpoint.
///
/// @param endpoints of all nodes, that of this machine first
/// @param tls where the client's certificate lies, if the nodes ask for one
record OwnCluster(List<String> endpoints, Optional<Path> tls) {
    private static final String API_PORT = "7400";
    private static final String CLIENT = "client";
    private static final Pattern VOTER_LINE = Pattern.compile("^member (\\S+) ([0-9a-f.:,]+) voter ",
            Pattern.MULTILINE);
    private static final int MAX_MEMBER_FILE_BYTES = 64 * 1024;

    /// Empty: there is no node file that this user can read.
    ///
    /// @throws IllegalArgumentException with one sentence, when it is none
    static Optional<OwnCluster> in(Path directory) {
        var file = directory.resolve("node.yaml");
        if (!Files.isReadable(file)) {
            return Optional.empty();
        }
        try {
            var top = entries(BoundedYaml.parse(BoundedYaml.text(file)).orElse(null));
            var nodes = entries(top.get("nodes"));
            var own = scalar(top.get("node")).orElse("");
            var port = scalar(entries(top.get("ports")).get("api")).orElse(API_PORT);
            return Optional.of(new OwnCluster(
                    nodes.isEmpty() ? managedEndpoints(top, own, port) : endpoints(nodes, own, port),
                    top.containsKey("tls") ? Optional.of(directory.resolve(CLIENT)) : Optional.empty()));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + " " + e.getMessage() + "; give --endpoint", e);
        }
    }

    static Optional<String> nodeName(Path directory) {
        return in(directory).flatMap(_ -> BoundedYaml.parse(BoundedYaml.text(directory.resolve("node.yaml"))))
                .flatMap(top -> scalar(entries(top).get("node")));
    }

    /// The certificate of a command that names none: the client directory, else the node's own. Empty for plain text.
    static Optional<Tls> credentials(Path directory, boolean namesEndpoints) {
        var client = namesEndpoints ? installedCertificates(directory) : in(directory).flatMap(OwnCluster::tls);
        var node = Files.isDirectory(directory.resolve(CLIENT)) ? Optional.<Tls>empty() : nodeCertificate(directory);
        return node.or(() -> client.map(Tls::fromDirectory));
    }

    /// Empty unless this machine is a node with TLS, and this user can read its key.
    static Optional<Tls> nodeCertificate(Path directory) {
        var file = directory.resolve("node.yaml");
        if (!Files.isReadable(file)) {
            return Optional.empty();
        }
        try {
            var tls = entries(entries(BoundedYaml.parse(BoundedYaml.text(file)).orElse(null)).get("tls"));
            var paths = Stream.of("ca", "certificate", "key").flatMap(name -> scalar(tls.get(name)).stream())
                    .map(directory::resolve).toList();
            return paths.size() == 3 && Files.isReadable(paths.get(2))
                    ? Optional.of(new Tls(paths.get(0), paths.get(1), paths.get(2)))
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            // A command that depends on a broken file reports it when it looks for its endpoints.
            return Optional.empty();
        }
    }

    /// The certificate directory for a command that names its endpoints. Empty if this machine is not a node, has no
    /// such directory, or belongs to a cluster without TLS.
    static Optional<Path> installedCertificates(Path directory) {
        var client = directory.resolve(CLIENT);
        if (!Files.isDirectory(client) || !Files.exists(directory.resolve("node.yaml"))) {
            return Optional.empty();
        }
        try {
            return in(directory).map(OwnCluster::tls).orElse(Optional.of(client));
        } catch (IllegalArgumentException e) {
            // Naming an endpoint is the remedy for a broken node file, so it must not depend on that file.
            return Optional.of(client);
        }
    }

    private static Map<String, Node> entries(Node node) {
        var entries = new LinkedHashMap<String, Node>();
        if (node instanceof MappingNode mapping) {
            mapping.getValue().forEach(
                    entry -> scalar(entry.getKeyNode()).ifPresent(key -> entries.put(key, entry.getValueNode())));
        }
        return entries;
    }

    private static Optional<String> scalar(Node node) {
        return node instanceof ScalarNode scalar ? Optional.of(scalar.getValue()) : Optional.empty();
    }

    private static List<String> endpoints(Map<String, Node> nodes, String own, String port) {
        var endpoints = new ArrayList<String>();
        nodes.forEach((name, address) -> {
            var text = scalar(address).filter(value -> !value.isEmpty()).orElseThrow(
                    () -> new IllegalArgumentException("has no address for node " + BoundedYaml.excerpt(name)));
            endpoints.add(name.equals(own) ? 0 : endpoints.size(), endpoint(text, port));
        });
        return endpoints;
    }

    /// This node's addresses, then those of the voters in its member file.
    private static List<String> managedEndpoints(Map<String, Node> top, String own, String port) {
        var hosts = new LinkedHashSet<String>();
        hosts.add(scalar(top.get("address")).filter(value -> !value.isEmpty())
                .orElseThrow(() -> new IllegalArgumentException("names no nodes")));
        scalar(top.get("second_address")).ifPresent(hosts::add);
        scalar(top.get("data")).ifPresent(data -> hosts.addAll(otherVoters(Path.of(data, "members"), own)));
        return hosts.stream().map(host -> endpoint(host, port)).toList();
    }

    /// Empty if this user cannot read the daemon's file; the node's own address still serves every command.
    private static List<String> otherVoters(Path memberFile, String own) {
        if (!Files.isRegularFile(memberFile, LinkOption.NOFOLLOW_LINKS)) {
            return List.of();
        }
        try (var in = Files.newInputStream(memberFile, LinkOption.NOFOLLOW_LINKS)) {
            return VOTER_LINE.matcher(new String(in.readNBytes(MAX_MEMBER_FILE_BYTES), StandardCharsets.ISO_8859_1))
                    .results().filter(line -> !line.group(1).equals(own))
                    .flatMap(line -> Stream.of(line.group(2).split(","))).toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    private static String endpoint(String host, String port) {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
