package io.fci.cli.credentials;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Date;
import java.util.function.UnaryOperator;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/// For a user's name, generates a P-256 key followed by its self-signed certificate, as PEM. Loaded only by
/// [KeyGenerators], so its interface has JDK types only.
public final class SelfSignedKey implements UnaryOperator<String> {
    /// "No expiry" in RFC 5280. The cluster's list says when access ends.
    private static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

    @Override
    public String apply(String name) {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            var pair = generator.generateKeyPair();
            var subject = new X500NameBuilder().addRDN(BCStyle.CN, name).build();
            var certificate = new JcaX509v3CertificateBuilder(subject,
                    new BigInteger(127, new SecureRandom()).setBit(127), Date.from(Instant.EPOCH), Date.from(NEVER),
                    subject, pair.getPublic())
                    .addExtension(Extension.extendedKeyUsage, false,
                            new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth))
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()));
            var text = new StringWriter();
            try (var pem = new PemWriter(text)) {
                pem.writeObject(new PemObject("PRIVATE KEY", pair.getPrivate().getEncoded()));
                pem.writeObject(new PemObject("CERTIFICATE", certificate.getEncoded()));
            }
            return text.toString();
        } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
            throw new IllegalStateException("cannot generate a key: " + e.getMessage(), e);
        }
    }
}
