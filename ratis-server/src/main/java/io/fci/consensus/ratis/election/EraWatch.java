package io.fci.consensus.ratis.election;

import io.fci.config.ClusterEra;
import io.fci.config.DurableFiles;
import io.fci.config.MemberDirectory;
import io.fci.config.NodeConfig;
import io.fci.consensus.ColdStart;
import io.fci.consensus.ratis.support.Causes;
import io.fci.consensus.ratis.support.Fatal;
import io.fci.consensus.ratis.transport.EraClient;
import io.fci.core.state.NodeName;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops this node permanently when another member belongs to a later era. That limits the damage when nodes that
/// were declared to be off boot with their old data. It is no guarantee: they may not reach the recovered cluster.
public final class EraWatch implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(EraWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    /// The first round delays a start when a peer is unreachable.
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(1);

    private final NodeConfig config;
    private final MemberDirectory members;
    private final Supplier<Optional<SslContext>> tls;
    private final Predicate<NodeName> inContact;
    private final ColdStart coldStart;
    private final Fatal fatal;
    private final Executor threads;
    private final CountDownLatch firstRound = new CountDownLatch(1);

    /// @param inContact whether a peer takes part in this era, so that it need not be asked
    /// @param threads may be blocked
    public EraWatch(MemberDirectory members, Supplier<Optional<SslContext>> tls, Predicate<NodeName> inContact,
            ColdStart coldStart, Fatal fatal, Executor threads) {
        this.config = members.config();
        this.members = members;
        this.tls = tls;
        this.inContact = inContact;
        this.coldStart = coldStart;
        this.fatal = fatal;
        this.threads = threads;
    }

    @Override
    public void run() {
        try {
            for (var timeout = FIRST_TIMEOUT; !isSuperseded(timeout); timeout = INTERVAL) {
                firstRound.countDown();
                coldStart.awaitNextRound(INTERVAL);
            }
        } catch (InterruptedException e) {
            LOG.debug("Stopped checking the eras of peers");
        }
    }

    /// Does not return on a superseded node, whose process is ending.
    public void awaitFirstRound() throws InterruptedException {
        firstRound.await();
    }

    public boolean answersAsThisNode(InetAddress address) {
        try (var client = new EraClient(config, config.ports().at(address).api(), tls.get())) {
            return client.status(INTERVAL) instanceof EraClient.Probe.Reported(var status)
                    && status.node().equals(config.node().value());
        }
    }

    private boolean isSuperseded(Duration timeout) {
        var answers = members.others().stream()
                .filter(peer -> !inContact.test(peer))
                .flatMap(peer -> members.addressesOf(peer).stream().map(address -> CompletableFuture
                        .supplyAsync(() -> supersedes(peer, config.ports().at(address).api(), timeout), threads)))
                .toList();
        return answers.stream().map(CompletableFuture::join).toList().contains(true);
    }

    /// Acts on the answer at once, without waiting for the members that are silent.
    private boolean supersedes(NodeName peer, String address, Duration timeout) {
        try (var client = new EraClient(config, address, tls.get())) {
            if (!(client.status(timeout) instanceof EraClient.Probe.Reported(var status))) {
                return false;
            }
            if (ClusterEra.revisionOf(status.era()) > ClusterEra.revisionOf(config.era())) {
                stop(peer);
                return true;
            }
            if (status.node().equals(peer.value())) {
                coldStart.answered(peer, status.running() && status.era().equals(config.era()));
            }
            return false;
        }
    }

    private synchronized void stop(NodeName peer) {
        try {
            DurableFiles.write(ClusterEra.supersededFile(config.data()),
                    (config.peerId() + "\n").getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            LOG.error("Could not record that this node is superseded: error={}", Causes.sentence(e));
        }
        fatal.because(Fatal.Kind.REMOVED, "node " + peer + " reports that " + ClusterEra.supersededText(config));
    }
}
