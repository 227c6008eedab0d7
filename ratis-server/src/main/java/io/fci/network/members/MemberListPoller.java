package io.fci.network.members;

import io.fci.config.MemberDirectory;
import io.fci.config.MemberFile;
import io.fci.consensus.Journal;
import io.fci.core.state.NodeName;
import io.fci.network.members.OriginalCheck.Verdict;
import io.fci.proto.journal.MemberListProto.GetMembersRequest;
import io.fci.proto.journal.MemberListServiceGrpc;
import io.fci.transport.PeerNetwork;
import io.grpc.StatusRuntimeException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the known members for a newer list while this node hears no leader, and tells them its addresses.
final class MemberListPoller implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberListPoller.class);
    private static final long SILENCE_MILLIS = 2_000;
    private static final long ANSWER_SECONDS = 3;
    /// Asked in turn besides the voters, which may all have been replaced.
    private static final int OTHERS_PER_ROUND = 2;

    private final PeerNetwork network;
    private final MemberDirectory directory;
    private final Supplier<Journal.Leadership> leadership;
    private volatile boolean unverified;
    private boolean wasSilent;
    private int next;

    MemberListPoller(PeerNetwork network, Supplier<Journal.Leadership> leadership) {
        this.network = network;
        this.directory = network.directory();
        this.leadership = leadership;
    }

    /// One round. It takes two silent rounds to ask, which keeps this work out of an ordinary election.
    @Override
    public void run() {
        var seen = leadership.get();
        boolean silent = seen.leader().isEmpty()
                || (!seen.mine() && (seen.heardMillisAgo() < 0 || seen.heardMillisAgo() > SILENCE_MILLIS));
        if (silent && wasSilent) {
            askMembers();
        }
        wasSilent = silent;
    }

    /// While set, the members do not use this node's addresses.
    void setUnverified(boolean unverified) {
        this.unverified = unverified;
    }

    Verdict askMembers() {
        var verdicts = new ConcurrentSkipListSet<>(Set.of(Verdict.NO_ANSWER));
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            targets().forEach(member -> threads.execute(() -> verdicts.add(ask(member))));
        }
        return verdicts.last();
    }

    private synchronized Set<NodeName> targets() {
        var targets = new LinkedHashSet<>(directory.voters());
        var rest = directory.others().stream().filter(name -> !targets.contains(name)).toList();
        for (int i = 0; i < OTHERS_PER_ROUND && !rest.isEmpty(); i++) {
            next = (next + 1) % rest.size();
            targets.add(rest.get(next));
        }
        targets.remove(directory.config().node());
        return targets;
    }

    private Verdict ask(NodeName member) {
        var config = directory.config();
        var known = directory.current();
        var request = GetMembersRequest.newBuilder().setClusterId(config.peerId().toString())
                .setNode(config.node().value()).setUnverified(unverified)
                .setRevision(known.member(config.node()).isPresent() ? known.revision() : 0);
        if (config.managed()) {
            config.addresses().forEach(address -> request.addAddresses(address.getHostAddress()));
        }
        // A new connection each time: the last one may predate a restart of the peer, or this node's new key.
        var channel = network.open(member);
        try {
            var response = MemberListServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS).getMembers(request.build());
            if (response.getRemoved()) {
                directory.markRemoved();
                return Verdict.NO_ANSWER;
            }
            if (!response.getListedKey().isEmpty()) {
                network.credentials().ifPresent(tls -> tls.listedAs(response.getListedKey()));
            }
            if (!response.getMembers().isEmpty()) {
                MemberFile.parse(config.peerId(), response.getMembers()).ifPresent(directory::offer);
            }
            if (!response.getUndecided()) {
                return response.getDuplicate() ? Verdict.DUPLICATE : Verdict.ACCEPTED;
            }
        } catch (StatusRuntimeException e) {
            LOG.debug("A peer gave no member list: peer={} error={}", member, e.getMessage());
        } catch (IllegalArgumentException e) {
            LOG.warn("A peer sent an invalid member list: peer={} error={}", member, e.getMessage());
        } finally {
            channel.shutdownNow();
        }
        return Verdict.NO_ANSWER;
    }
}
