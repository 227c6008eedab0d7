package io.fci.client;

import io.netty.handler.ssl.SslContextBuilder;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/// Loads the caller's certificate and private key.
///
/// Netty reads traditional RSA and EC keys if Bouncy Castle is on the class path. It then starts that provider for
/// every key, which takes longer than a whole command, so PKCS#8 keys are read with the JDK here.
final class ClientIdentity {
    private static final Pattern PKCS8 = Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]+)-----END");
    private static final Pattern CERTIFICATE = Pattern.compile("-----BEGIN CERTIFICATE-----([^-]+)-----END");

    private ClientIdentity() {}

    static SslContextBuilder addTo(SslContextBuilder builder, Tls tls) throws IOException, GeneralSecurityException {
        var text = text(tls.key());
        var key = PKCS8.matcher(text);
        if (key.find()) {
            var chain = chain(text(tls.certificate()));
            if (!chain.isEmpty()) {
                var factory = KeyFactory.getInstance(chain.get(0).getPublicKey().getAlgorithm());
                var encoded = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(key.group(1)));
                return builder.keyManager(factory.generatePrivate(encoded), chain);
            }
        } else if (text.contains("BEGIN ENCRYPTED PRIVATE KEY") || text.contains("Proc-Type: 4,ENCRYPTED")) {
            throw new GeneralSecurityException("the private key is encrypted; decrypt it with: openssl pkey -in "
                    + tls.key() + " -out NEW_FILE");
        }
        return builder.keyManager(tls.certificate().toFile(), tls.key().toFile());
    }

    /// Unlike those of `Files`, this stream's exceptions include the reason, such as "Permission denied".
    private static String text(Path file) throws IOException {
        try (var in = new FileInputStream(file.toFile())) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    private static List<X509Certificate> chain(String text) throws GeneralSecurityException {
        var factory = CertificateFactory.getInstance("X.509");
        var chain = new ArrayList<X509Certificate>();
        var block = CERTIFICATE.matcher(text);
        while (block.find()) {
            var encoded = new ByteArrayInputStream(Base64.getMimeDecoder().decode(block.group(1)));
            chain.add((X509Certificate) factory.generateCertificate(encoded));
        }
        return chain;
    }
}
