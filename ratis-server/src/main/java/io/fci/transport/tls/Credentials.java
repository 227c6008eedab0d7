package io.fci.transport.tls;

import io.fci.config.MemberDirectory;
import io.fci.config.NodeConfig;
import io.fci.config.NodeConfig.Tls;
import io.fci.core.state.Feature;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeWarning;
import io.fci.core.state.NodeWarning.Kind;
import io.fci.core.state.State;
import io.fci.time.BackgroundTask;
import io.fci.time.Clock;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificate, the key and the authorities that this node uses on all its ports and for all its connections. Looks at their files
/// every few seconds; what is new there counts for each connection that begins after that, in both directions. Safe for use by any
/// thread.
public final class Credentials implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Credentials.class);
    private static final int EVERY_SECONDS = 3;
    /// Certificates that were issued together expire minutes apart.
    private static final Duration MIN_PEER_VALIDITY = Duration.ofHours(1);

    static {
        // A connection that resumes an earlier one shows no certificate: one that has ended, or whose authority is not believed any more,
        // would be good for another day. The first is also obeyed by Ratis' own TLS; both are read once, before the first connection.
        System.setProperty("jdk.tls.server.enableSessionTicketExtension", "false");
        System.setProperty("jdk.tls.server.newSessionTicketCount", "0");
    }

    private final MemberDirectory directory;
    private final NodeName self;
    private final NodeCertificates members;
    private final Clock clock;
    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    private final AdvancedTlsX509TrustManager trust;
    private final Doorman doorman;
    private volatile BiConsumer<String, String> refusalListener = (_, _) -> {};
    private final BackgroundTask reader = new BackgroundTask("certificates").onPlatformThread();
    private volatile Supplier<Tls> locations;
    private volatile Tls files;
    private volatile Material used;
    /// The key in the files, while the cluster still knows this node by the one in use.
    private volatile Optional<String> pendingKey = Optional.empty();
    /// This node's key as another member last reported it.
    private volatile String reportedKey = "";
    /// Written under the lock of this object.
    private volatile int keyChanges;
    /// The defect of the certificate in use. A reload keeps no defect but an unsupported key type.
    private volatile Optional<String> fault;
    /// Why the files as they are now are not used.
    private volatile Optional<String> rejected = Optional.empty();
    /// The same at the look before. Files are replaced one after the other: what is wrong once is said when it stays.
    private Optional<String> odd = Optional.empty();
    /// What the log of this node says already: where others refuse it, it can tell nobody else.
    private List<String> told = List.of();

    /// What a handshake showed, which stays the same for the connection.
    private record Presented(X509Certificate certificate, String name, String fingerprint, boolean signed) {}

    private Credentials(NodeConfig config, MemberDirectory directory, Tls files, Clock clock) throws Unusable {
        this.directory = directory;
        this.locations = () -> files;
        this.files = files;
        this.self = config.node();
        this.members = new NodeCertificates(directory);
        this.clock = clock;
        try {
            this.trust = AdvancedTlsX509TrustManager.newBuilder().build();
        } catch (CertificateException e) {
            throw new IllegalStateException("this JVM has no trust manager", e);
        }
        this.used = Material.read(files);
        this.doorman = new Doorman(new MemberTrust(trust, () -> used, members), members, clock);
        this.fault = wrong(used, true);
        use(used);
    }

    /// Reads the files, and again from now on. Whatever TLS can work with is used at first, also when others will turn it away: a node
    /// that runs can say what is wrong.
    ///
    /// @return empty: the node file names none, so all is in plain text
    public static Optional<Credentials> of(NodeConfig config, MemberDirectory directory, Clock clock) throws Unusable {
        var read = read(config, directory, clock);
        read.ifPresent(each -> each.reader.every(Duration.ZERO, Duration.ofSeconds(EVERY_SECONDS), each::look));
        return read;
    }

    /// Of files that are looked at again only when [#look] is called.
    public static Optional<Credentials> read(NodeConfig config, Clock clock) throws Unusable {
        return read(config, MemberDirectory.open(config), clock);
    }

    public static Optional<Credentials> read(NodeConfig config, MemberDirectory directory, Clock clock)
            throws Unusable {
        return config.security().tls().isEmpty()
                ? Optional.empty()
                : Optional.of(new Credentials(config, directory, config.security().tls().get(), clock));
    }

    /// From now on the paths of the files come from the present configuration.
    public void follow(Supplier<NodeConfig> config) {
        locations = () -> config.get().security().tls().orElse(files);
    }

    public MemberDirectory directory() {
        return directory;
    }

    /// The fingerprint of the key that the cluster should list for this node.
    public String keyToList() {
        return pendingKey.orElseGet(() -> PeerIdentity.fingerprintOf(used.own()));
    }

    /// How often this node has begun to use another key since the files were first read.
    public int keyChanges() {
        return keyChanges;
    }

    /// Takes a member's word on which key is listed for this node. Once a new key is listed the old one is refused, so
    /// the log itself may no longer arrive.
    public void listedAs(String fingerprint) {
        reportedKey = fingerprint;
        if (pendingKey.equals(Optional.of(fingerprint))) {
            look();
        }
    }

    /// What this node shows to others.
    public X509ExtendedKeyManager keys() {
        return keys;
    }

    /// Whom it believes.
    public X509ExtendedTrustManager trust() {
        return doorman;
    }

    /// For the API port, which admits certificates of the CA and listed keys.
    ///
    /// @param listed tests the fingerprint of a key
    public SslContext server(Predicate<String> listed) {
        return built(SslContextBuilder.forServer(keys).clientAuth(ClientAuth.REQUIRE),
                new ListedKeyTrust(doorman, listed.or(members::isRevoked), this::refusedClient));
    }

    /// @param listener gets the name and the fingerprint in a certificate that the API or HTTP port has refused; it
    ///        must not block
    public void onRefusedClient(BiConsumer<String, String> listener) {
        refusalListener = listener;
    }

    private void refusedClient(X509Certificate certificate) {
        refusalListener.accept(NodeCertificates.nameOf(certificate), PeerIdentity.fingerprintOf(certificate));
    }

    /// For the HTTP port, which also admits clients without a certificate and does not speak HTTP/2.
    ///
    /// @param listed tests the fingerprint of a key
    public SslContext httpServer(Predicate<String> listed) throws SSLException {
        // Without the doorman: members never connect here, so a refusal says nothing about a member's certificate.
        var unrecorded = new MemberTrust(trust, () -> used, members);
        return SslContextBuilder.forServer(keys).clientAuth(ClientAuth.OPTIONAL)
                .trustManager(new ListedKeyTrust(unrecorded, listed.or(members::isRevoked), this::refusedClient))
                .protocols("TLSv1.3")
                .build();
    }

    /// Who is at the other end of an incoming connection, by the present members. Cheap after the first call.
    public Optional<PeerIdentity> identify(SSLSession session) {
        return presented(session).map(shown -> members.identify(shown.name(), shown.fingerprint(), shown.signed(),
                member -> members.fits(shown.certificate(), member)));
    }

    /// The chain is verified again here, because the handshake accepts a listed key with any name in its certificate.
    private Optional<Presented> presented(SSLSession session) {
        if (session.getValue(Presented.class.getName()) instanceof Presented known) {
            return Optional.of(known);
        }
        try {
            var chain = Stream.of(session.getPeerCertificates()).map(X509Certificate.class::cast)
                    .toArray(X509Certificate[]::new);
            var shown = new Presented(chain[0], NodeCertificates.nameOf(chain[0]), PeerIdentity.fingerprintOf(chain[0]),
                    used.trustsClient(chain));
            session.putValue(Presented.class.getName(), shown);
            return Optional.of(shown);
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    /// For connections to other nodes.
    public static Supplier<Optional<SslContext>> forPeers(Optional<Credentials> credentials) {
        return () -> credentials.map(Credentials::client);
    }

    private SslContext client() {
        return built(SslContextBuilder.forClient().keyManager(keys), doorman);
    }

    private static SslContext built(SslContextBuilder builder, X509ExtendedTrustManager trust) {
        try {
            return GrpcSslContexts.configure(builder).trustManager(trust).protocols("TLSv1.3").build();
        } catch (SSLException e) {
            throw new IllegalStateException("this JVM has no TLS 1.3", e);
        }
    }

    /// What an operator should know: what ends soon or has ended, and what is not used although it is there. Stays the same until
    /// something happens.
    public List<String> concerns() {
        return warnings(Kind.CERTIFICATE).stream().map(NodeWarning::text).toList();
    }

    /// The [#concerns] with their kinds. The next start would read the rejected files, so they degrade the health, at
    /// a feature level that can store that kind.
    public List<NodeWarning> warnings(State state) {
        return warnings(Feature.SERVICE_WARNINGS.isIn(state) ? Kind.CANNOT_RESTART : Kind.CERTIFICATE);
    }

    private List<NodeWarning> warnings(Kind ofRejectedFiles) {
        var warnings = new ArrayList<>(Kind.CERTIFICATE.of(own()));
        rejected.map(why -> new NodeWarning(ofRejectedFiles, why + "; the previous certificates stay in use"))
                .ifPresent(warnings::add);
        warnings.addAll(Kind.CERTIFICATE.of(doorman.refused()));
        return warnings;
    }

    /// Whether the other members refuse this node's certificate as expired.
    public boolean isExpired() {
        return clock.wallMillis() > Term.of(used.own()).endMillis() && !isPinned();
    }

    /// The members whose certificate is known to stay valid for some time, with the milliseconds since they showed it.
    public SortedMap<NodeName, Long> validPeers() {
        return doorman.validAt(clock.wallMillis() + MIN_PEER_VALIDITY.toMillis());
    }

    /// The members that this node recently refused for an expired certificate.
    public SortedSet<NodeName> expiredPeers() {
        return doorman.expired();
    }

    private boolean isPinned() {
        return directory.member(self).filter(member -> member.pinned()).isPresent();
    }

    /// Why others would refuse the certificate that this node started with.
    public Optional<String> fault() {
        return fault;
    }

    /// Of what is used.
    private List<String> own() {
        var concerns = new ArrayList<String>();
        long now = clock.wallMillis();
        var present = used;
        var term = Term.of(present.own());
        term.concern("the certificate of " + self, files.certificate(), now).ifPresent(concerns::add);
        present.authority()
                .flatMap(authority -> Term.of(authority).concern("the CA certificate", files.ca(), now))
                .ifPresent(concerns::add);
        directory.member(self).filter(member -> member.pinned() && pendingKey.isEmpty())
                .filter(member -> !List.of(member.tlsKey(), reportedKey).contains(keyToList()))
                .ifPresent(_ -> concerns.add("the key in " + files.key() + " is not the one that the cluster lists for "
                        + self + "; restore that key, or join again with a token from 'fci token " + self
                        + " --replace'"));
        fault.filter(_ -> term.ended(now).isEmpty()).ifPresent(concerns::add);
        return concerns;
    }

    /// Takes what is new in the files, if nothing is wrong with it.
    public synchronized void look() {
        Optional<String> wrong;
        Optional<String> pending = Optional.empty();
        files = locations.get();
        try {
            var present = Material.read(files);
            if (present.equals(used)) {
                wrong = Optional.empty();
            } else {
                // A single node works with any key type, so it must be able to renew the one that it has.
                wrong = wrong(present, !used.isUnsupported(isPinned()));
                if (wrong.isEmpty() && mustBeListedFirst(present)) {
                    pending = Optional.of(PeerIdentity.fingerprintOf(present.own()));
                } else if (wrong.isEmpty()) {
                    use(present);
                    if (!present.own().getPublicKey().equals(used.own().getPublicKey())) {
                        keyChanges = keyChanges + 1;
                    }
                    used = present;
                    fault = wrong(present, true);
                    LOG.info("Reloaded the TLS certificates: expires={}", present.own().getNotAfter().toInstant());
                }
            }
        } catch (Unusable e) {
            wrong = Optional.of(e.getMessage());
        }
        if (wrong.equals(odd) && !wrong.equals(rejected)) {
            wrong.ifPresent(why -> LOG.warn("New TLS certificates rejected: reason={}", why));
            rejected = wrong;
        }
        odd = wrong;
        pendingKey = pending;
        tell();
    }

    /// Members refuse a new key of a pinned node, so the node has it listed while it still uses the old one.
    private boolean mustBeListedFirst(Material material) {
        var key = PeerIdentity.fingerprintOf(material.own());
        return !key.equals(reportedKey) && !key.equals(PeerIdentity.fingerprintOf(used.own())) && directory.member(self)
                .filter(member -> member.pinned() && !member.tlsKey().equals(key)).isPresent();
    }

    private void tell() {
        var present = own();
        present.stream().filter(concern -> !told.contains(concern)).forEach(concern -> LOG.warn(
                "Certificate warning: detail={}", concern));
        told = present;
    }

    private void use(Material material) throws Unusable {
        try {
            trust.updateTrustCredentials(material.authorities().toArray(X509Certificate[]::new));
        } catch (IOException | GeneralSecurityException e) {
            throw new Unusable("the CA certificates in " + files.ca() + " cannot be used", e);
        }
        keys.updateIdentityCredentials(material.chain().toArray(X509Certificate[]::new), material.key());
    }

    /// Why others would turn this node away.
    private Optional<String> wrong(Material material, boolean checkKeyType) {
        return members.wrong(material.own(), self)
                .or(() -> Optional.of("uses EdDSA or P-521, which the Raft port does not support; use RSA, P-256 or"
                        + " P-384 keys for the node and its CAs")
                        .filter(_ -> checkKeyType && material.isUnsupported(isPinned())))
                .or(() -> Term.of(material.own()).ended(clock.wallMillis()))
                .or(() -> material.doubt()
                        .map(why -> "is not trusted by the CA certificates in " + files.ca() + ": " + why))
                .map(why -> "the certificate in " + files.certificate() + " " + why);
    }

    @Override
    public void close() {
        reader.close();
    }
}
