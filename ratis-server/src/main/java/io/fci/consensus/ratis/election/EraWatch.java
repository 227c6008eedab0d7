package io.fci.consensus.ratis.election;

import io.fci.config.ClusterEra;
import io.fci.config.DurableFiles;
import io.fci.config.MemberDirectory;
import io.fci.config.NodeConfig;
import io.fci.consensus.ratis.support.Causes;
import io.fci.consensus.ratis.support.Fatal;
import io.fci.consensus.ratis.transport.EraClient;
import io.fci.core.state.NodeName;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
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
    private final Fatal fatal;
    private final Executor threads;
    private final CountDownLatch firstRound = new CountDownLatch(1);

    /// @param inContact whether a peer takes part in this era, so that it need not be asked
    /// @param threads may be blocked
    public EraWatch(MemberDirectory members, Supplier<Optional<SslContext>> tls, Predicate<NodeName> inContact,
            Fatal fatal,
            Executor threads) {
        this.config = members.config();
        this.members = members;
        this.tls = tls;
        this.inContact = inContact;
        this.fatal = fatal;
        this.threads = threads;
    }

    @Override
    public void run() {
        try {
            for (var timeout = FIRST_TIMEOUT; !isSuperseded(timeout); timeout = INTERVAL) {
                firstRound.countDown();
                Thread.sleep(INTERVAL);
            }
        } catch (InterruptedException e) {
            LOG.debug("Stopped checking the eras of peers");
        }
    }

    /// Does not return on a superseded node, whose process is ending.
    public void awaitFirstRound() throws InterruptedException {
        firstRound.await();
    }

    private boolean isSuperseded(Duration timeout) {
        var answers = members.others().stream()
                .filter(peer -> !inContact.test(peer))
                .flatMap(peer -> members.addressesOf(peer).stream().map(address -> CompletableFuture
                        .supplyAsync(() -> laterEra(peer, config.ports().at(address).api(), timeout), threads)))
                .toList();
        var later = answers.stream().flatMap(answer -> answer.join().stream()).findFirst();
        later.ifPresent(this::stop);
        return later.isPresent();
    }

    private Optional<NodeName> laterEra(NodeName peer, String address, Duration timeout) {
        try (var client = new EraClient(config, address, tls.get())) {
            return client.status(timeout) instanceof EraClient.Probe.Reported(var status)
                    && ClusterEra.revisionOf(status.era()) > ClusterEra.revisionOf(config.era())
                            ? Optional.of(peer)
                            : Optional.empty();
        }
    }

    private void stop(NodeName peer) {
        try {
            DurableFiles.write(ClusterEra.supersededFile(config.data()),
                    (config.peerId() + "\n").getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            LOG.error("Could not record that this node is superseded: error={}", Causes.sentence(e));
        }
        fatal.because(Fatal.Kind.REMOVED, "node " + peer + " reports that " + ClusterEra.supersededText(config));
    }
}
