package io.fci.setup.ca;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// Builds X.509 certificates. The signatures come from the JDK's providers.
public final class CertificateSigner {
    static final Duration NODE_LIFETIME = Duration.ofDays(90);

    private static final Duration CA_LIFETIME = Duration.ofDays(20 * 365);
    /// A new certificate must also be valid on a machine whose clock is behind.
    private static final Duration BACKDATING = Duration.ofDays(1);

    private CertificateSigner() {}

    public static X509Certificate authority(String clusterName, KeyPair keys, Instant now) {
        // A common name has at most 64 characters, and a cluster's name up to 63.
        var subject = new X500Principal("CN=FCI CA,O=" + clusterName);
        try {
            // Nothing renews a CA, so it must stay valid when a clock that was ahead is corrected.
            return sign(builder(subject, subject, keys.getPublic(), now.minus(CA_LIFETIME),
                    CA_LIFETIME.multipliedBy(2))
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)),
                    keys.getPrivate());
        } catch (IOException | GeneralSecurityException e) {
            throw failure(e);
        }
    }

    /// Carries a listed key through a TLS handshake. Nobody reads its name or dates.
    public static X509Certificate selfSigned(KeyPair keys, Instant now) {
        var subject = new X500Principal("CN=join token");
        try {
            return sign(builder(subject, subject, keys.getPublic(), now, BACKDATING), keys.getPrivate());
        } catch (IOException | GeneralSecurityException e) {
            throw failure(e);
        }
    }

    /// @param previous its alternative names are kept, because clients may connect by them
    static X509Certificate node(X509Certificate issuer, PrivateKey issuerKey, String name, PublicKey key,
            List<InetAddress> addresses, List<String> dnsNames, Optional<X509Certificate> previous, Instant now) {
        try {
            var names = new LinkedHashSet<GeneralName>();
            addresses.forEach(address -> names.add(new GeneralName(GeneralName.iPAddress, address.getHostAddress())));
            names.add(new GeneralName(GeneralName.dNSName, name));
            dnsNames.forEach(each -> names.add(new GeneralName(GeneralName.dNSName, each)));
            if (previous.isPresent()) {
                Optional.ofNullable(GeneralNames.fromExtensions(
                        new JcaX509CertificateHolder(previous.get()).getExtensions(), Extension.subjectAlternativeName))
                        .ifPresent(old -> names.addAll(List.of(old.getNames())));
            }
            var builder = builder(issuer.getSubjectX500Principal(), new X500Principal("CN=" + name), key, now,
                    NODE_LIFETIME)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(
                            new KeyPurposeId[]{KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}))
                    .addExtension(Extension.subjectAlternativeName, false,
                            new GeneralNames(names.toArray(GeneralName[]::new)));
            // Copied and not computed: an imported CA may have derived its identifier in another way.
            var identifier = SubjectKeyIdentifier.fromExtensions(new JcaX509CertificateHolder(issuer).getExtensions());
            if (identifier != null) {
                builder.addExtension(Extension.authorityKeyIdentifier, false,
                        new AuthorityKeyIdentifier(identifier.getKeyIdentifier()));
            }
            return sign(builder, issuerKey);
        } catch (IOException | GeneralSecurityException e) {
            throw failure(e);
        }
    }

    private static X509v3CertificateBuilder builder(X500Principal issuer, X500Principal subject, PublicKey key,
            Instant now, Duration lifetime) throws IOException, GeneralSecurityException {
        return new JcaX509v3CertificateBuilder(issuer, new BigInteger(127, new SecureRandom()).setBit(127),
                Date.from(now.minus(BACKDATING)), Date.from(now.plus(lifetime)), subject, key)
                .addExtension(Extension.subjectKeyIdentifier, false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException {
        try {
            return new JcaX509CertificateConverter().getCertificate(
                    builder.build(new JcaContentSignerBuilder(KeyPairs.signatureAlgorithm(key)).build(key)));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e);
        }
    }

    private static IllegalStateException failure(Exception cause) {
        return new IllegalStateException("cannot sign a certificate: " + cause.getMessage(), cause);
    }
}
