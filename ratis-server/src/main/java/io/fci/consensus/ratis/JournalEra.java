package io.fci.consensus.ratis;

import io.fci.config.ClusterEra;
import io.fci.config.MemberDirectory;
import io.fci.config.NodeConfig;
import io.fci.consensus.ColdStart;
import io.fci.consensus.ratis.election.EraWatch;
import io.fci.consensus.ratis.election.OldLeases;
import io.fci.consensus.ratis.statemachine.LogApplier;
import io.fci.consensus.ratis.storage.DataMarker;
import io.fci.consensus.ratis.storage.EraInvitations;
import io.fci.consensus.ratis.transport.EraService;
import io.fci.consensus.ratis.transport.EraStatus;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.time.Clock;
import io.fci.transport.tls.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.apache.ratis.server.protocol.TermIndex;

/// A running node's part in recoveries: it reports its era, invites members into it, and watches for a later one.
final class JournalEra {
    private final NodeConfig config;
    private final MemberDirectory members;
    private final LogApplier applier;
    private final Clock clock;
    private final RoleSwitch role;
    private final ColdStart coldStart;
    private final EraWatch watch;
    private final long createdNanos;

    /// @param threads may be blocked
    JournalEra(ReplicaContext context, RoleSwitch role, Executor threads) {
        this.config = context.config();
        this.members = context.network().directory();
        this.applier = context.applier();
        this.clock = context.clock();
        this.role = role;
        this.coldStart = new ColdStart(config.node(), ClusterEra.revisionOf(config.era()), clock::monotonicNanos);
        this.watch = new EraWatch(members, Credentials.forPeers(context.network().credentials()), this::isInContact,
                coldStart, context.fatal(), threads);
        this.createdNanos = clock.monotonicNanos();
    }

    EraWatch watch() {
        return watch;
    }

    ColdStart coldStart() {
        return coldStart;
    }

    EraService service() {
        return new EraService(config, this::eraStatus, this::invite);
    }

    private EraStatus eraStatus() {
        var applied = applier.current();
        var last = role.server().map(RatisServer::lastEntry)
                .orElseGet(() -> TermIndex.valueOf(applied.term(), applied.index()));
        return new EraStatus(config.node().value(), config.era(), role.leader().map(NodeName::value), last.getTerm(),
                last.getIndex(), state().revision(), config.managed() ? members.apiAddresses() : config.apiAddresses(),
                coldStart.isOver());
    }

    /// A copied data directory may hold invitations that were claimed since, so only a voter honours them.
    private Optional<Path> invite(NodeName node, UUID claim) throws IOException {
        var present = role.server().orElseThrow(() -> new IOException("node " + config.node() + " is still starting"));
        boolean absent = config.era().flatMap(
                era -> state().node(node).filter(known -> known.life().last() <= era.revision())).isPresent();
        return present.voter() && absent
                ? new EraInvitations(new DataMarker(config).log()).claim(node, claim)
                : Optional.empty();
    }

    void await(Duration longestLease) throws InterruptedException {
        watch.awaitFirstRound();
        if (config.era().isPresent()) {
            OldLeases.await(config.era().get(), this::state, clock, createdNanos + longestLease.toNanos());
        }
    }

    /// The state alone proves nothing: a node that leads itself has it from before it was turned off.
    private boolean isInContact(NodeName node) {
        return coldStart.isOver() && coldStart.hasAnswered(node) && role.leader().isPresent()
                && state().node(node).filter(Node::isUp).isPresent();
    }

    private State state() {
        return applier.published().state();
    }
}
