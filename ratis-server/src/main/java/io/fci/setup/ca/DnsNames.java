package io.fci.setup.ca;

import io.fci.config.NodeConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The DNS names under which clients may reach a node, besides its short name.
public final class DnsNames {
    private static final String NAME_CONSTRAINTS = "2.5.29.30";
    private static final int DNS_NAME = 2;

    private DnsNames() {}

    /// The node's name in the cluster's zone, its `http_hosts`, and the machine's full host name.
    public static List<String> ofThisNode(NodeConfig config) throws IOException {
        var host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        var hosts = Path.of("/etc/hosts");
        var full = fullHostName(host,
                Files.isReadable(hosts) ? Files.readAllLines(hosts, StandardCharsets.ISO_8859_1) : List.of());
        return Stream
                .of(Stream.of(config.node() + "." + config.dns().zone()), config.network().httpHosts().stream(),
                        full.stream())
                .flatMap(names -> names).filter(name -> name.matches("[a-z0-9.-]{1,253}")).distinct().toList();
    }

    /// As `hostname --fqdn` finds it, but without the resolver, which may hang.
    static Optional<String> fullHostName(String host, List<String> hostsFile) {
        var own = host.toLowerCase(Locale.ROOT);
        var listed = hostsFile.stream()
                .flatMap(line -> Stream.of(line.replaceFirst("#.*", "").toLowerCase(Locale.ROOT).split("\\s+")))
                .filter(name -> name.startsWith(own + "."));
        return (own.contains(".") ? Stream.of(own) : listed).filter(name -> !name.startsWith("localhost")).findFirst();
    }

    /// One name outside a CA's constraints would make the whole certificate invalid.
    public static boolean areConstrainedBy(List<X509Certificate> authorities) {
        return authorities.stream().anyMatch(each -> each.getExtensionValue(NAME_CONSTRAINTS) != null);
    }

    /// The first of the names that the certificate lacks.
    public static Optional<String> missing(X509Certificate certificate, List<String> names)
            throws CertificateParsingException {
        var present = Optional.ofNullable(certificate.getSubjectAlternativeNames()).orElse(List.of());
        return names.stream().filter(name -> !present.contains(List.of(DNS_NAME, name))).findFirst();
    }
}
