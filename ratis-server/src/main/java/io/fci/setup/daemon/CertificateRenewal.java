package io.fci.setup.daemon;

import io.fci.config.DurableFiles;
import io.fci.config.NodeConfig;
import io.fci.setup.ca.CertificateAuthority;
import io.fci.setup.ca.CertificateChain;
import io.fci.setup.ca.DnsNames;
import io.fci.setup.ca.PemText;
import io.fci.setup.ca.RenewalPolicy;
import io.fci.time.Clock;
import io.fci.transport.tls.PemFile;
import io.fci.transport.tls.Unusable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces this node's certificate file when it is due; `Credentials` then reloads it. The key stays the same, so the
/// log is not involved. A failure is logged, and the expiry warning reports it in the status.
public final class CertificateRenewal {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateRenewal.class);

    private final Clock clock;
    private String lastFailure = "";

    /// Signs for a node that does not have the CA's key.
    interface RemoteSigner {
        X509Certificate sign(PublicKey key, List<InetAddress> addresses) throws IOException, GeneralSecurityException;
    }

    public CertificateRenewal(Clock clock) {
        this.clock = clock;
    }

    /// Renews only with this node's own copy of the CA's key, so it works before the node has any connection.
    public void renewLocally(NodeConfig config) {
        renew(config, Optional.empty());
    }

    /// @param remote empty: a node without the CA's key is left to its external CA
    void renew(NodeConfig config, Optional<RemoteSigner> remote) {
        var tls = config.security().tls().filter(files -> files.caKey().isPresent() || remote.isPresent());
        try {
            if (tls.isPresent()) {
                renew(config, tls.get(), remote);
            }
            lastFailure = "";
        } catch (IOException | GeneralSecurityException | Unusable | IllegalStateException e) {
            if (!e.toString().equals(lastFailure)) {
                LOG.warn("Could not renew the TLS certificate, will retry: error={}", e.toString());
            }
            lastFailure = e.toString();
        }
    }

    private void renew(NodeConfig config, NodeConfig.Tls files, Optional<RemoteSigner> remote)
            throws IOException, GeneralSecurityException, Unusable {
        var now = Instant.ofEpochMilli(clock.wallMillis());
        var current = PemFile.certificates(files.certificate()).getFirst();
        var authority = files.caKey().isPresent()
                ? Optional.of(CertificateAuthority.read(files.ca(), files.caKey().get()))
                : Optional.<CertificateAuthority>empty();
        var issuers = authority.isPresent() ? List.of(authority.get().certificate()) : PemFile.certificates(files.ca());
        var names = authority.isEmpty() || DnsNames.areConstrainedBy(PemFile.certificates(files.ca()))
                ? List.<String>of()
                : DnsNames.ofThisNode(config);
        var missing = DnsNames.missing(current, names).map(name -> "it lacks the name " + name);
        var reason = RenewalPolicy.reason(current, config.addresses(), issuers, now).or(() -> missing);
        if (reason.isEmpty()) {
            return;
        }
        if (files.certificate().equals(files.key()) || files.certificate().equals(files.ca())) {
            throw new IOException(files.certificate() + " must hold only the node's certificate");
        }
        var renewed = authority.isPresent()
                ? authority.get().issue(config.node(), current.getPublicKey(), config.addresses(), names,
                        Optional.of(current),
                        now)
                : remote.orElseThrow().sign(current.getPublicKey(), config.addresses());
        var defect = RenewalPolicy.reason(renewed, config.addresses(), issuers, now);
        if (defect.isPresent()) {
            throw new GeneralSecurityException("the new certificate is not usable either: " + defect.get());
        }
        var chain = CertificateChain.of(renewed, PemFile.certificates(files.ca()));
        DurableFiles.write(files.certificate(), PemText.of(chain).getBytes(StandardCharsets.US_ASCII));
        LOG.info("Renewed the TLS certificate: expires={} reason={}", renewed.getNotAfter().toInstant(), reason.get());
    }
}
