package io.fci.transport.tls;

import io.fci.core.state.NodeName;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/// Whose certificates are nodes': the common name is the node's, and the address at which its peers reach it is among the alternative
/// names. Without that no peer would accept it as a server; so a person who is called like a node is still no node.
///
/// @param nodes of the cluster, with their addresses
public record NodeCertificates(Map<NodeName, InetAddress> nodes) {
    private static final int IP_ADDRESS = 7;

    public NodeCertificates {
        nodes = Map.copyOf(nodes);
    }

    boolean has(String name) {
        return nodes.keySet().stream().anyMatch(node -> node.value().equals(name));
    }

    /// Whether a node is at the other end of a connection.
    public boolean speaks(SSLSession session) {
        return certificate(session).filter(this::isOfNode).isPresent();
    }

    /// Whether the certificate has a node's name and address. Its signature is not checked.
    public boolean isOfNode(X509Certificate certificate) {
        return wrong(certificate).isEmpty();
    }

    /// What the other end of a connection is called, for people.
    public static String nameOf(SSLSession session) {
        // The handshake demands a certificate, so without a readable one it is still not nobody.
        return certificate(session).map(NodeCertificates::nameOf).orElse("unreadable certificate subject");
    }

    static String nameOf(X509Certificate certificate) {
        var subject = certificate.getSubjectX500Principal().getName();
        try {
            for (var part : new LdapName(subject).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    return part.getValue().toString();
                }
            }
        } catch (InvalidNameException e) {
            return "unreadable certificate subject";
        }
        return subject;
    }

    /// Why a certificate is not a node's; a clause that follows "it".
    private Optional<String> wrong(X509Certificate certificate) {
        var name = nameOf(certificate);
        return nodes.keySet().stream().filter(node -> node.value().equals(name)).findFirst()
                .map(node -> wrong(certificate, node))
                .orElse(Optional.of("is for '" + name + "', which is not a node"));
    }

    /// The same of a certificate that has to be that of one node.
    Optional<String> wrong(X509Certificate certificate, NodeName node) {
        var name = nameOf(certificate);
        if (!name.equals(node.value())) {
            return Optional.of("is for '" + name + "', not for node " + node + " (common name)");
        }
        var address = nodes.get(node);
        return names(certificate, address)
                ? Optional.empty()
                : Optional.of("does not name the address " + address.getHostAddress() + " of node " + node
                        + " (subjectAltName)");
    }

    private static boolean names(X509Certificate certificate, InetAddress address) {
        try {
            var names = certificate.getSubjectAlternativeNames();
            return names != null && names.stream().anyMatch(name -> isAddress(name, address));
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    private static boolean isAddress(List<?> name, InetAddress address) {
        return name.get(0).equals(IP_ADDRESS) && InetAddress.ofLiteral((String) name.get(1)).equals(address);
    }

    private static Optional<X509Certificate> certificate(SSLSession session) {
        try {
            return Optional.of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }
}
