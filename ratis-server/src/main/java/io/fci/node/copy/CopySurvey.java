package io.fci.node.copy;

import io.fci.consensus.codec.FormerDataCodec;
import io.fci.copy.wire.LayoutFacts;
import io.fci.copy.wire.PostgresWire;
import io.fci.core.Cluster;
import io.fci.core.placement.AdoptionCheck;
import io.fci.core.placement.Verdicts;
import io.fci.core.replication.CopyLag;
import io.fci.core.replication.PostgresAccess;
import io.fci.core.replication.PostgresGoal;
import io.fci.core.state.AdoptionTerms;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.FormerData;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Replicated;
import io.fci.core.state.State;
import io.fci.proto.journal.CopiesProto.InspectLayoutReply;
import io.fci.proto.journal.CopiesProto.InspectLayoutRequest;
import io.fci.proto.journal.CopiesProto.ReadLagRequest;
import io.fci.proto.journal.NodeCopiesGrpc;
import io.fci.transport.PeerChannels;
import io.fci.transport.PeerDialer;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks other nodes about their copies. A node that does not answer in time is left out: its copy repeats the checks of
/// the layout before it touches anything. Thread-safe.
public final class CopySurvey implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CopySurvey.class);
    private static final long LAG_TIMEOUT_MILLIS = 300;
    private static final long LAYOUT_TIMEOUT_MILLIS = 5_000;

    private final String clusterId;
    private final PeerChannels channels;

    public CopySurvey(String clusterId, PeerDialer dialer) {
        this.clusterId = clusterId;
        this.channels = new PeerChannels(dialer);
    }

    public Map<NodeName, CopyLag> lags(State state, Group group) {
        var lags = new TreeMap<NodeName, CopyLag>();
        group.owner().filter(_ -> group.replication().isPromoted()).flatMap(owner -> state.node(owner.node()))
                .flatMap(node -> ask(node, LAG_TIMEOUT_MILLIS, stub -> stub.readLag(ReadLagRequest.newBuilder()
                        .setClusterId(clusterId).setGroup(group.name().value()).build())))
                .ifPresent(reply -> reply.getLagsList().forEach(lag -> lags.put(new NodeName(lag.getNode()),
                        new CopyLag(lag.getFlushBytes(), lag.getReplayBytes()))));
        return lags;
    }

    /// Looks only at the nodes whose copy would be new or different.
    ///
    /// @param accepted by the request, if the group is new
    public List<String> objections(State state, GroupName name, GroupSpec spec, AdoptionTerms accepted) {
        var engine = spec.replicated().map(Replicated::engine).filter(Replicated.Postgresql.class::isInstance);
        if (engine.isEmpty() || !spec.needs().orElseThrow().isIn(state)
                || !Cluster.objections(state, name, spec).isEmpty()) {
            return List.of();
        }
        var copy = engine.get().copy();
        var stored = state.group(name);
        var source = Optional.of(spec.replicated().orElseThrow().policy().dataFrom())
                .filter(_ -> stored.filter(group -> group.replication().isAdopted()).isEmpty());
        // One expired certificate must not block every other change.
        boolean changesTls = !stored.flatMap(group -> group.spec().replicated()).map(Replicated::tls)
                .equals(spec.replicated().map(Replicated::tls));
        var asked = new TreeMap<NodeName, CompletableFuture<Optional<InspectLayoutReply>>>();
        for (var node : state.nodes().values()) {
            if (node.isUp() && node.mayHost(spec) && stored.filter(group -> group.spec().lists(node.name())
                    && group.spec().replicated().map(Replicated::engine).equals(engine)).isEmpty()) {
                var request = InspectLayoutRequest.newBuilder().setClusterId(clusterId).setGroup(name.value())
                        .addAllArguments(copy.command().subList(1, copy.command().size()))
                        .setUser(copy.user().orElseThrow())
                        .setGoal(PostgresWire.encode(PostgresGoal.forCheck(spec.replicated().orElseThrow().settings(),
                                accepted.reuseStandbys(),
                                changesTls ? Node.Addresses.host(node.addresses().raft()) : "")
                                .with(PostgresAccess.forCheck(state, stored))))
                        .setSource(source.equals(Optional.of(node.name())))
                        .setRunning(stored.flatMap(group -> ChildGroups.on(state, group, node.name()))
                                .flatMap(Group::owner).isPresent())
                        .build();
                asked.put(node.name(), CompletableFuture.supplyAsync(
                        () -> ask(node, LAYOUT_TIMEOUT_MILLIS, stub -> stub.inspectLayout(request)),
                        Thread::startVirtualThread));
            }
        }
        var replies = new TreeMap<NodeName, InspectLayoutReply>();
        asked.forEach((node, reply) -> reply.join().ifPresent(each -> replies.put(node, each)));
        var objections = objections(replies, source.filter(replies::containsKey), accepted.reuseStandbys());
        if (objections.isEmpty() && stored.isEmpty() && source.filter(replies::containsKey).isPresent()) {
            var silent = state.nodes().values().stream().filter(node -> node.mayHost(spec)).map(Node::name)
                    .filter(node -> !replies.containsKey(node)).toList();
            return losses(source.get(), replies, silent, accepted);
        }
        return objections;
    }

    /// The copies repeat these checks before the adoption.
    static List<String> losses(NodeName source, Map<NodeName, InspectLayoutReply> replies, List<NodeName> silent,
            AdoptionTerms accepted) {
        var losses = new ArrayList<String>();
        if (!accepted.discardUnlogged() && replies.get(source).getUnloggedTables() > 0) {
            losses.add("on " + source + ", " + LayoutFacts.UNLOGGED);
        }
        var others = new TreeMap<NodeName, FormerData>();
        replies.forEach((node, reply) -> {
            if (reply.hasFormer()) {
                others.put(node, FormerDataCodec.read(reply.getFormer()));
            }
        });
        var own = Optional.ofNullable(others.remove(source));
        var better = AdoptionCheck.better(own, others, accepted.reuseStandbys());
        var doubts = new ArrayList<String>();
        if (accepted.reuseStandbys()) {
            better.forEach(node -> doubts
                    .add("the data on " + node + " " + relation(others.get(node), own) + " that on " + source));
        } else if (!better.isEmpty()) {
            doubts.add("a former group has left data on " + Verdicts.join(better) + " that " + source + " may lack");
        }
        if (own.isPresent() && !silent.isEmpty()) {
            doubts.add(Verdicts.join(silent) + " did not answer, and may have newer data from the group that " + source
                    + " belonged to");
        }
        if (!accepted.acceptDataLoss() && !doubts.isEmpty()) {
            losses.add(String.join("; ", doubts) + "; set data_from to the newest copy, or give that data up with"
                    + " --accept-data-loss");
        }
        return losses;
    }

    private static String relation(FormerData data, Optional<FormerData> source) {
        if (data.end().term() == 0 || source.filter(each -> each.end().term() > 0).isEmpty()) {
            return "cannot be compared with";
        }
        if (!data.lineage().equals(source.get().lineage())) {
            return "is another database than";
        }
        return data.end().compareTo(source.get().end()) > 0
                ? "is ahead of, or has diverged from,"
                : "has diverged from";
    }

    private static List<String> objections(Map<NodeName, InspectLayoutReply> replies, Optional<NodeName> source,
            boolean reuse) {
        var objections = new ArrayList<String>();
        replies.forEach((node, reply) -> {
            if (!reply.getProblem().isEmpty()) {
                objections.add(node + " cannot have a copy: " + reply.getProblem());
            } else {
                source.filter(from -> !from.equals(node))
                        .flatMap(from -> difference(reply, from, replies.get(from), reuse))
                        .ifPresent(why -> objections.add(node + " cannot have a copy: " + why));
            }
        });
        return objections;
    }

    private static Optional<String> difference(InspectLayoutReply reply, NodeName source, InspectLayoutReply original,
            boolean reuse) {
        for (var setting : reply.getSettingsList()) {
            for (var other : original.getSettingsList()) {
                if (other.getKey().equals(setting.getKey()) && !other.getValue().equals(setting.getValue())) {
                    return Optional.of("its " + setting.getKey() + " is " + setting.getValue() + ", but "
                            + other.getValue() + " on " + source);
                }
            }
        }
        if (reuse && reply.hasFormer() && reply.getFormer().getLineage().equals(original.getFormer().getLineage())) {
            return Optional.empty();
        }
        return Optional.of("it has " + (reply.getFreeBytes() >> 20) + " MB free, and the data on " + source + " takes "
                + (original.getDataBytes() >> 20) + " MB").filter(_ -> reply.getFreeBytes() < original.getDataBytes());
    }

    private <T> Optional<T> ask(Node node, long millis, Function<NodeCopiesGrpc.NodeCopiesBlockingStub, T> call) {
        try {
            return Optional.of(call.apply(NodeCopiesGrpc.newBlockingStub(channels.to(node)).withDeadlineAfter(millis,
                    TimeUnit.MILLISECONDS)));
        } catch (StatusRuntimeException e) {
            LOG.debug("A node did not answer about its copy: node={} error={}", node.name(), e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        channels.close();
    }
}
