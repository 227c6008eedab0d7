package io.fci.api;

import io.fci.api.call.Caller;
import io.fci.api.call.Consensus;
import io.fci.api.call.Mutations;
import io.fci.api.call.PeersOnly;
import io.fci.api.call.RequestSize;
import io.fci.api.call.SameCluster;
import io.fci.api.call.UnaryCalls;
import io.fci.api.codec.GroupReader;
import io.fci.api.service.ConfigCalls;
import io.fci.api.service.GroupCalls;
import io.fci.api.service.Health;
import io.fci.api.service.HistoryCalls;
import io.fci.api.service.HoldCalls;
import io.fci.api.service.InstanceCalls;
import io.fci.api.service.NodeCalls;
import io.fci.api.service.NodeVersions;
import io.fci.api.service.OperationCalls;
import io.fci.api.service.OutputCalls;
import io.fci.api.service.OwnLease;
import io.fci.api.service.ResourceCalls;
import io.fci.api.service.ResourceTypes;
import io.fci.api.service.VersionCalls;
import io.fci.api.validation.AddressProbe;
import io.fci.api.validation.FencingCheck;
import io.fci.api.validation.LackProbe;
import io.fci.api.validation.OcfCheck;
import io.fci.api.validation.ServedZone;
import io.fci.api.validation.SiteChecks;
import io.fci.api.validation.WireCheck;
import io.fci.api.watch.Feed;
import io.fci.api.watch.WatchCalls;
import io.fci.config.BuildInfo;
import io.fci.config.NodeConfig;
import io.fci.consensus.Journal;
import io.fci.resource.logs.Outputs;
import io.fci.resource.ocf.AgentsOfNodes;
import io.fci.transport.PeerChannels;
import io.fci.transport.tls.Credentials;
import io.fci.transport.tls.NodeCertificates;
import io.fci.v1.OptionsProto;
import io.fci.v1.Role;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// The listening end of the API on one node. Started once its journal is there, stopped before the journal is closed.
public final class ApiServer implements AutoCloseable {
    private static final int MOST_HEADER_BYTES = 8 << 10;
    private static final int MOST_CALLS_PER_CONNECTION = 100;
    /// Well below the two seconds after which a client abandons an attempt.
    private static final Duration MAX_VERSION_WAIT = Duration.ofMillis(500);

    private final Server server;
    private final Feed feed;
    private final Health health;
    private final OutputCalls output;
    private final NodeVersions versions;
    private final ExecutorService calls;

    private ApiServer(Server server, Feed feed, Health health, OutputCalls output, NodeVersions versions,
            ExecutorService calls) {
        this.server = server;
        this.feed = feed;
        this.health = health;
        this.output = output;
        this.versions = versions;
        this.calls = calls;
    }

    /// @param credentials empty: plain text
    /// @param probe who has an address now, outside the cluster
    /// @param lease of this node
    /// @param fencing whether this node could use a fencing device
    /// @param outputs what processes print
    /// @param agents which OCF agents nodes have
    /// @param lacks what nodes lack of a group that is about to be proposed
    /// @param more services of other parts of the node that listen on the same port
    /// @throws StartFailed with one sentence for whoever started the node
    public static ApiServer start(NodeConfig config, Optional<Credentials> credentials, Journal journal,
            AddressProbe probe, OwnLease lease,
            FencingCheck fencing, Outputs outputs, AgentsOfNodes agents, LackProbe lacks,
            List<BindableService> more)
            throws StartFailed {
        requireSecrecy(config, credentials);
        var longest = Duration.ofNanos(config.profile().leaseNanos() + config.profile().reactionNanos());
        var clusterId = config.clusterId().toString();
        var consensus = new Consensus(journal, clusterId, config.node().value(), longest);
        var answers = new UnaryCalls();
        var feed = new Feed(consensus);
        var health = new Health(consensus);
        var output = new OutputCalls(consensus, outputs);
        var version = BuildInfo.version().orElse("");
        var addresses = config.nodes().keySet().stream()
                .collect(Collectors.toMap(node -> node, node -> config.addressesOf(node).api()));
        var versions = new NodeVersions(clusterId, config.node(), version, addresses,
                new PeerChannels(Credentials.forPeers(credentials)), MAX_VERSION_WAIT);
        var calls = Executors.newVirtualThreadPerTaskExecutor();
        var builder = NettyServerBuilder
                .forAddress(new InetSocketAddress(config.address(), config.ports().api()))
                .executor(calls)
                // Fixed, because gRPC would follow requests with pings to find the best one.
                .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .maxInboundMessageSize(RequestSize.CUT_OFF)
                .maxInboundMetadataSize(MOST_HEADER_BYTES)
                .maxConcurrentCallsPerConnection(MOST_CALLS_PER_CONNECTION)
                .handshakeTimeout(5, TimeUnit.SECONDS)
                // Clients ask every ten seconds whether the node still lives; the default of five minutes would close them.
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .intercept(new RequestSize())
                .intercept(new SameCluster(clusterId))
                // The last one added is asked first: who calls is known when it matters.
                .intercept(new PeersOnly(new NodeCertificates(config.nodes())))
                .intercept(new Caller());
        credentials.map(Credentials::server).ifPresent(builder::sslContext);
        var mutations = new Mutations(consensus, Caller::name);
        List.of(new GroupCalls(answers, consensus, mutations, new GroupReader(config.demoLoopback()),
                new SiteChecks(new ServedZone(config.clusterName(), config.dns().zone(),
                        config.dns().update().map(NodeConfig.DnsUpdate::zone)),
                        new OcfCheck(consensus, config.node(), agents), new WireCheck(consensus, probe), lacks)),
                new NodeCalls(answers, consensus, config.node(), lease, mutations, fencing, versions),
                new InstanceCalls(answers, consensus, config.node(), lease), new OperationCalls(answers, consensus),
                new ResourceCalls(answers, consensus, mutations, new ResourceTypes(consensus, agents)),
                new HistoryCalls(answers, consensus),
                new ConfigCalls(answers, consensus), new HoldCalls(answers, consensus, mutations),
                new WatchCalls(feed), output)
                .forEach(service -> builder.addService(withRoles(service.bindService())));
        builder.addService(health.service()).addService(ProtoReflectionServiceV1.newInstance());
        builder.addService(new VersionCalls(clusterId, version));
        more.forEach(builder::addService);
        try {
            var server = builder.build().start();
            return new ApiServer(server, feed, health, output, versions, calls);
        } catch (IOException e) {
            health.close();
            feed.close();
            calls.close();
            throw StartFailed.cannotListen(config, e);
        }
    }

    /// The port it listens on; of interest when the node file says 0.
    public int port() {
        return server.getPort();
    }

    /// Lets running calls end for a moment, then breaks them off.
    @Override
    public void close() {
        health.close();
        feed.close();
        output.close();
        server.shutdown();
        try {
            if (!server.awaitTermination(1, TimeUnit.SECONDS)) {
                server.shutdownNow();
                server.awaitTermination(1, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
        calls.shutdownNow();
        versions.close();
    }

    /// The node file was checked for it already. Here is where it would hurt.
    private static void requireSecrecy(NodeConfig config, Optional<Credentials> credentials) throws StartFailed {
        if (credentials.isEmpty() && !config.security().insecure() && !config.address().isLoopbackAddress()) {
            throw new StartFailed("the API would be open to everybody on the network of "
                    + config.address().getHostAddress()
                    + ": set tls in the configuration file, or insecure: true on a trusted network");
        }
    }

    /// A call that nobody decided who may make must not be served by an oversight.
    private static ServerServiceDefinition withRoles(ServerServiceDefinition service) {
        for (var method : service.getMethods()) {
            var schema = (ProtoMethodDescriptorSupplier) method.getMethodDescriptor().getSchemaDescriptor();
            if (schema.getMethodDescriptor().getOptions()
                    .getExtension(OptionsProto.requiredRole) == Role.ROLE_UNSPECIFIED) {
                throw new IllegalStateException(
                        method.getMethodDescriptor().getFullMethodName() + " has no required_role");
            }
        }
        return service;
    }
}
