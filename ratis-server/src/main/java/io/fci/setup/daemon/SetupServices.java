package io.fci.setup.daemon;

import com.google.protobuf.ByteString;
import io.fci.api.call.Consensus;
import io.fci.config.NodeConfig;
import io.fci.consensus.Journal;
import io.fci.core.state.Node;
import io.fci.core.state.NodeKeys;
import io.fci.proto.journal.JoinProto.RenewCertificateRequest;
import io.fci.proto.journal.NodeSetupServiceGrpc;
import io.fci.setup.ca.PemText;
import io.fci.time.BackgroundTask;
import io.fci.time.Clock;
import io.fci.transport.PeerNetwork;
import io.grpc.BindableService;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The services and background tasks of this package, for the daemon's wiring.
public final class SetupServices implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SetupServices.class);
    private static final long RENEWAL_SECONDS = 20;
    private static final long CALL_SECONDS = 15;
    private static final long ROLES_MILLIS = 200;

    private final NodeConfig config;
    private final Supplier<NodeConfig> nodeFile;
    private final Journal journal;
    private final PeerNetwork network;
    private final Clock clock;
    private final Consensus consensus;
    private final CertificateRenewal renewal;
    private final BackgroundTask renewals = new BackgroundTask("certificate-renewal").onPlatformThread();
    private final BackgroundTask roles = new BackgroundTask("initial-roles");

    /// @param config as the daemon was started
    /// @param nodeFile the latest valid node file
    public SetupServices(NodeConfig config, Supplier<NodeConfig> nodeFile, Journal journal, PeerNetwork network,
            Clock clock) {
        this.config = config;
        this.nodeFile = nodeFile;
        this.journal = journal;
        this.network = network;
        this.clock = clock;
        this.consensus = new Consensus(journal, config.clusterId().toString(), config.node().value(),
                Duration.ofNanos(config.profile().leaseNanos() + config.profile().reactionNanos()));
        this.renewal = new CertificateRenewal(clock);
    }

    public BindableService joinService() {
        return new JoinCalls(config, nodeFile, consensus, clock);
    }

    public BindableService nodeService() {
        return new NodeSetupCalls(nodeFile, consensus, clock);
    }

    /// Needs no quorum.
    public void start() {
        renewals.every(Duration.ofSeconds(RENEWAL_SECONDS), this::renew);
        if (InitialRoles.isPending(config.data())) {
            roles.start(Duration.ZERO, this::turnRolesOn);
        }
    }

    private Duration turnRolesOn() {
        return InitialRoles.turnOn(config.data(), journal)
                ? BackgroundTask.UNTIL_WOKEN
                : Duration.ofMillis(ROLES_MILLIS);
    }

    private void renew() {
        try {
            boolean pinned = journal.state().node(config.node()).flatMap(Node::keys).filter(NodeKeys::pinned)
                    .isPresent();
            renewal.renew(nodeFile.get(), pinned ? Optional.of(this::askHosts) : Optional.empty());
        } catch (RuntimeException e) {
            // An exception would end the task.
            LOG.error("Certificate renewal failed unexpectedly", e);
        }
    }

    private X509Certificate askHosts(PublicKey key, List<InetAddress> addresses)
            throws IOException, GeneralSecurityException {
        var request = RenewCertificateRequest.newBuilder().setClusterId(config.clusterId().toString())
                .setTlsKey(ByteString.copyFrom(key.getEncoded()))
                .addAllAddresses(addresses.stream().map(InetAddress::getHostAddress).toList()).build();
        var failure = "no host is up";
        for (var host : journal.state().nodes().values()) {
            if (host.witness() || !host.isUp() || host.name().equals(config.node())) {
                continue;
            }
            var channel = network.open(host.name());
            try {
                return PemText.certificates(NodeSetupServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS).renewCertificate(request).getCertificate())
                        .getFirst();
            } catch (StatusRuntimeException e) {
                failure = host.name() + ": " + e.getMessage();
            } finally {
                channel.shutdownNow();
            }
        }
        throw new IOException("no host signed the certificate; " + failure);
    }

    @Override
    public void close() {
        renewals.close();
        roles.close();
    }
}
