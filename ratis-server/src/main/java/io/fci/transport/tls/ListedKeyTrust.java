package io.fci.transport.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// Accepts a client with a listed key, whoever issued its certificate. The handshake itself
/// proves that the client holds the key. Each call is authorised separately.
sealed class ListedKeyTrust extends X509ExtendedTrustManager permits MemberTrust {
    private final X509ExtendedTrustManager authorities;
    private final Predicate<String> listed;
    private final Consumer<X509Certificate> refused;

    ListedKeyTrust(X509ExtendedTrustManager authorities, Predicate<String> listed) {
        this(authorities, listed, _ -> {});
    }

    /// @param refused gets the certificate of each client that a Netty listener refuses
    ListedKeyTrust(X509ExtendedTrustManager authorities, Predicate<String> listed, Consumer<X509Certificate> refused) {
        this.refused = refused;
        this.authorities = authorities;
        this.listed = listed;
    }

    final boolean isUnlisted(X509Certificate[] chain) {
        return chain.length == 0 || !listed.test(PeerIdentity.fingerprintOf(chain[0]));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        try {
            if (isUnlisted(chain)) {
                authorities.checkClientTrusted(chain, type, engine);
            }
        } catch (CertificateException e) {
            Arrays.stream(chain).findFirst().ifPresent(refused);
            throw e;
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        if (isUnlisted(chain)) {
            authorities.checkClientTrusted(chain, type, socket);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        if (isUnlisted(chain)) {
            authorities.checkClientTrusted(chain, type);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        authorities.checkServerTrusted(chain, type, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        authorities.checkServerTrusted(chain, type, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        authorities.checkServerTrusted(chain, type);
    }

    /// None: these become the `certificate_authorities` hint, and Java and Go clients withhold a certificate whose
    /// issuer it does not name.
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
