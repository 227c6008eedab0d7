package io.fci.transport.tls;

import io.fci.core.state.NodeName;
import io.fci.time.Clock;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Believes whom another trust manager believes, and remembers whom it did not: those who wait for a connection are told little more than
/// that there is none. Safe for use by any thread.
final class Doorman extends X509ExtendedTrustManager {
    private static final Logger LOG = LoggerFactory.getLogger(Doorman.class);
    /// Nodes try again within seconds. Who is not seen for so long has given up, or speaks to others.
    private static final Duration REMEMBERED = Duration.ofMinutes(2);
    /// Whoever reaches a port can show certificates for any name.
    private static final int MOST = 100;

    private final X509ExtendedTrustManager believing;
    private final NodeCertificates members;
    private final Clock clock;
    // Guarded by this.
    private final TreeMap<String, Refused> refused = new TreeMap<>();
    private final TreeMap<NodeName, Accepted> accepted = new TreeMap<>();

    private record Accepted(Term term, long atNanos) {}

    private record Refused(String why, boolean expired, long atNanos) {}

    Doorman(X509ExtendedTrustManager believing, NodeCertificates members, Clock clock) {
        this.members = members;
        this.believing = believing;
        this.clock = clock;
    }

    /// The members whose latest certificate outlasts a time, with the milliseconds since they showed it.
    synchronized SortedMap<NodeName, Long> validAt(long wallMillis) {
        var valid = new TreeMap<NodeName, Long>();
        accepted.forEach((name, each) -> {
            if (each.term().endMillis() > wallMillis) {
                valid.put(name, (clock.monotonicNanos() - each.atNanos()) / 1_000_000);
            }
        });
        return valid;
    }

    /// The members that were recently refused for an expired certificate.
    synchronized SortedSet<NodeName> expired() {
        dropOldRefusals();
        var expired = new TreeSet<NodeName>();
        refused.forEach((name, each) -> {
            if (each.expired() && members.has(name)) {
                expired.add(new NodeName(name));
            }
        });
        return expired;
    }

    private void dropOldRefusals() {
        long now = clock.monotonicNanos();
        refused.values().removeIf(each -> now - each.atNanos() > REMEMBERED.toNanos());
    }

    /// For whom certificates were refused lately and why, in words that stay the same.
    synchronized List<String> refused() {
        dropOldRefusals();
        var words = new ArrayList<String>();
        refused.forEach((name, each) -> {
            if (members.has(name)) {
                words.add("a certificate for " + name + " is refused: it " + each.why());
            }
        });
        return words;
    }

    private interface Check {
        void run() throws CertificateException;
    }

    private void judge(X509Certificate[] chain, Check check) throws CertificateException {
        try {
            check.run();
        } catch (CertificateException e) {
            if (chain.length > 0) {
                var expiry = Term.of(chain[0]).ended(clock.wallMillis());
                refuse(NodeCertificates.nameOf(chain[0]), expiry.orElse("is not trusted: " + Material.innermost(e)),
                        expiry.isPresent() && members.isOfNode(chain[0]));
            }
            throw e;
        }
        var name = NodeCertificates.nameOf(chain[0]);
        forgive(name);
        // A user's certificate can have a node's name.
        members.memberOf(chain[0], name, PeerIdentity.fingerprintOf(chain[0]), true)
                .ifPresent(member -> accept(member.name(), Term.of(chain[0])));
    }

    private synchronized void accept(NodeName member, Term term) {
        accepted.keySet().removeIf(name -> !members.has(name.value()));
        accepted.put(member, new Accepted(term, clock.monotonicNanos()));
    }

    /// Logs outside the lock, because a blocked log must not block the leader's thread.
    private void refuse(String name, String why, boolean expired) {
        Refused before;
        synchronized (this) {
            before = refused.get(name);
            if (before == null && refused.size() >= MOST) {
                return;
            }
            refused.put(name, new Refused(why, expired, clock.monotonicNanos()));
        }
        if (before == null || !before.why().equals(why)) {
            LOG.warn("Peer certificate rejected: name={} reason={}", name, why);
        }
    }

    private synchronized void forgive(String name) {
        refused.remove(name);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        judge(chain, () -> believing.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        judge(chain, () -> believing.checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        judge(chain, () -> believing.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        judge(chain, () -> believing.checkServerTrusted(chain, type, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        judge(chain, () -> believing.checkClientTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        judge(chain, () -> believing.checkServerTrusted(chain, type));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return believing.getAcceptedIssuers();
    }
}
