package io.fci.transport.tls;

import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The certificate that expires first among those a node uses now: its chain and the CA that signed it.
///
/// @param millis Unix time
public record FirstExpiry(String subject, long millis) {
    public static FirstExpiry of(Credentials credentials) {
        var keys = credentials.keys();
        // The key manager holds one identity, and returns it for any key type.
        var chain = List.of(keys.getCertificateChain(keys.chooseServerAlias("EC", null, null)));
        var authority = new Material(chain, keys.getPrivateKey(keys.chooseServerAlias("EC", null, null)),
                List.of(credentials.trust().getAcceptedIssuers())).authority();
        var first = Stream.concat(chain.stream(), authority.stream())
                .min(Comparator.comparing(X509Certificate::getNotAfter)).orElseThrow();
        return new FirstExpiry(first.getSubjectX500Principal().getName(), first.getNotAfter().getTime());
    }
}
