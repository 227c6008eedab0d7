package io.fci.setup.ca;

import io.fci.core.state.NodeName;
import io.fci.transport.tls.PemFile;
import io.fci.transport.tls.Unusable;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// A CA certificate with its private key.
public final class CertificateAuthority {
    private final X509Certificate certificate;
    private final PrivateKey key;

    private CertificateAuthority(X509Certificate certificate, PrivateKey key) {
        this.certificate = certificate;
        this.key = key;
    }

    public static CertificateAuthority create(String clusterName, Instant now) {
        var keys = KeyPairs.generate();
        return new CertificateAuthority(CertificateSigner.authority(clusterName, keys, now), keys.getPrivate());
    }

    /// @param certificates the CA file, which holds several during a rotation; the key selects one
    public static CertificateAuthority read(Path certificates, Path keyFile) throws Unusable, GeneralSecurityException {
        var encoded = PemFile.key(keyFile);
        return PemFile.certificates(certificates).stream()
                .flatMap(each -> KeyPairs.decode(encoded, each.getPublicKey())
                        .map(key -> new CertificateAuthority(each, key)).stream())
                .max(Comparator.comparing(authority -> authority.certificate.getNotAfter()))
                .orElseThrow(() -> new GeneralSecurityException(
                        "the key in " + keyFile + " belongs to no CA certificate in " + certificates));
    }

    public X509Certificate certificate() {
        return certificate;
    }

    public String keyText() {
        return PemText.of(key);
    }

    /// @param previous the certificate that the new one replaces
    public X509Certificate issue(NodeName node, PublicKey nodeKey, List<InetAddress> addresses,
            Optional<X509Certificate> previous, Instant now) {
        return issue(node, nodeKey, addresses, List.of(), previous, now);
    }

    /// With further DNS names, which a host adds to its own certificate.
    public X509Certificate issue(NodeName node, PublicKey nodeKey, List<InetAddress> addresses, List<String> dnsNames,
            Optional<X509Certificate> previous, Instant now) {
        return CertificateSigner.node(certificate, key, node.value(), nodeKey, addresses, dnsNames, previous, now);
    }
}
