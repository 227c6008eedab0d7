package io.fci.api;

import io.fci.api.access.AccessControl;
import io.fci.api.access.RedactedInput;
import io.fci.api.access.SessionExchange;
import io.fci.api.access.SessionStore;
import io.fci.api.call.CallStatistics;
import io.fci.api.call.Caller;
import io.fci.api.call.Consensus;
import io.fci.api.call.FinalAnswers;
import io.fci.api.call.Mutations;
import io.fci.api.call.RequestSize;
import io.fci.api.call.SameCluster;
import io.fci.api.call.StateFreshness;
import io.fci.api.call.UnaryCalls;
import io.fci.api.codec.GroupReader;
import io.fci.api.report.ReportFileCalls;
import io.fci.api.service.BackupCalls;
import io.fci.api.service.ConfigCalls;
import io.fci.api.service.DashboardCalls;
import io.fci.api.service.GroupCalls;
import io.fci.api.service.Health;
import io.fci.api.service.HealthSource;
import io.fci.api.service.HistoryCalls;
import io.fci.api.service.HoldCalls;
import io.fci.api.service.InstanceCalls;
import io.fci.api.service.NodeCalls;
import io.fci.api.service.NodeVersions;
import io.fci.api.service.NotificationCalls;
import io.fci.api.service.OperationCalls;
import io.fci.api.service.OutputCalls;
import io.fci.api.service.OwnLease;
import io.fci.api.service.ReflectionCalls;
import io.fci.api.service.ResourceCalls;
import io.fci.api.service.ResourceTypes;
import io.fci.api.service.SettingsCalls;
import io.fci.api.service.TokenCalls;
import io.fci.api.service.UserCalls;
import io.fci.api.service.ValidationCalls;
import io.fci.api.service.VersionCalls;
import io.fci.api.validation.AddressProbe;
import io.fci.api.validation.ClusterProbe;
import io.fci.api.validation.CopyProbe;
import io.fci.api.validation.FencingCheck;
import io.fci.api.validation.LackProbe;
import io.fci.api.validation.OcfCheck;
import io.fci.api.validation.ServedZone;
import io.fci.api.validation.SiteChecks;
import io.fci.api.validation.StrayProbe;
import io.fci.api.validation.WireCheck;
import io.fci.api.watch.Feed;
import io.fci.api.watch.WatchCalls;
import io.fci.config.BuildInfo;
import io.fci.config.MemberDirectory;
import io.fci.config.NodeConfig;
import io.fci.consensus.Journal;
import io.fci.notify.Notification;
import io.fci.resource.logs.Outputs;
import io.fci.resource.ocf.AgentsOfNodes;
import io.fci.time.SystemClock;
import io.fci.transport.PeerChannels;
import io.fci.transport.tls.NodeCertificates;
import io.fci.v1.OptionsProto;
import io.fci.v1.Role;
import io.grpc.BindableService;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// The services and interceptors of one node's API, independent of the transport that serves them.
///
/// The test kit serves them without unshaded Netty and with the user's gRPC release, so this class must not depend on
/// a transport or on recent gRPC API.
public final class ApiServices implements AutoCloseable {
    private static final int MAX_HEADER_BYTES = 8 << 10;
    /// Well below the two seconds after which a client abandons an attempt.
    private static final Duration MAX_VERSION_WAIT = Duration.ofMillis(500);

    private final AccessControl access;
    private final List<ServerInterceptor> interceptors;
    private final SessionStore sessions;
    private final SessionExchange sessionExchange;
    private final CallStatistics statistics = new CallStatistics();
    private final DashboardCalls dashboard;
    private final StateFreshness freshness;
    private final HealthSource clusterHealth;
    private final Feed feed;
    private final Health health;
    private final OutputCalls output;
    private final NodeVersions versions;
    private final VersionCalls versionCalls;
    /// The public ones.
    private final List<ServerServiceDefinition> services = new ArrayList<>();
    private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();

    /// How this node reaches the API of the others.
    ///
    /// @param channels closed with the services
    /// @param probe has the nodes run their checks for a validation
    public record Peers(MemberDirectory directory, PeerChannels channels, ClusterProbe probe, CopyProbe copies,
            StrayProbe strays) {
        public Peers(MemberDirectory directory, PeerChannels channels) {
            this(directory, channels, ClusterProbe.NONE, CopyProbe.NONE, StrayProbe.NONE);
        }
    }

    /// @param probe finds addresses that are in use outside the cluster
    /// @param lease the lease of this node
    /// @param fencing checks whether this node could use a fencing device
    /// @param outputs reads the output of processes
    /// @param agents lists the OCF agents of nodes
    /// @param lacks finds the missing prerequisites of a group that is about to be proposed
    public ApiServices(NodeConfig config, Peers peers, Journal journal, AddressProbe probe, OwnLease lease,
            FencingCheck fencing, Outputs outputs, AgentsOfNodes agents, LackProbe lacks) {
        var longest = Duration.ofNanos(config.profile().leaseNanos() + config.profile().reactionNanos());
        var clusterId = config.clusterId().toString();
        var consensus = new Consensus(journal, clusterId, config.node().value(), longest);
        var answers = new UnaryCalls();
        var version = BuildInfo.version().orElse("");
        access = new AccessControl(consensus, config.security().tls().isPresent(), config.data());
        // They run in reverse order. A caller that means another cluster is not one of our users.
        interceptors = List.of(new FinalAnswers(), new RedactedInput(), new RequestSize(), access,
                new SameCluster(clusterId), statistics);
        freshness = consensus.freshness();
        freshness.refresh();
        clusterHealth = new HealthSource(consensus, config.node(), lease, new SystemClock());
        feed = new Feed(consensus);
        output = new OutputCalls(consensus, outputs);
        versions = new NodeVersions(config.peerId().toString(), config.node(), version, peers.channels(),
                MAX_VERSION_WAIT);
        var certificates = new NodeCertificates(peers.directory());
        sessions = new SessionStore(new SystemClock(), certificates::identifyAgain);
        sessionExchange = new SessionExchange(sessions, peers.directory(), peers.channels());
        dashboard = new DashboardCalls(answers, consensus, config, sessions);
        var mutations = new Mutations(consensus, Caller::name);
        List.of(new GroupCalls(answers, consensus, mutations, new GroupReader(config.demoLoopback()),
                new SiteChecks(new ServedZone(config.clusterName(), config.dns().zone(),
                        config.dns().update().map(NodeConfig.DnsUpdate::zone)),
                        new OcfCheck(consensus, config.node(), agents), new WireCheck(consensus, probe), lacks,
                        peers.copies(), peers.strays())),
                new NodeCalls(answers, consensus, config.node(), lease, mutations, fencing, versions, clusterHealth,
                        peers.strays()),
                new InstanceCalls(answers, consensus, config.node(), lease), new OperationCalls(answers, consensus),
                new ResourceCalls(answers, consensus, mutations, new ResourceTypes(consensus, agents)),
                new HistoryCalls(answers, consensus),
                new ValidationCalls(answers, consensus, config.node(), versions, peers.probe()),
                new ConfigCalls(answers, consensus), new HoldCalls(answers, consensus, mutations),
                new SettingsCalls(answers, consensus, mutations),
                new UserCalls(answers, consensus, mutations, certificates),
                new TokenCalls(answers, consensus, mutations), dashboard,
                new NotificationCalls(answers, consensus, mutations,
                        new Notification.Origin(clusterId, config.clusterName(), config.node())),
                new ReportFileCalls(answers, consensus, config, peers.directory(), peers.channels()),
                new WatchCalls(consensus, feed), output, new BackupCalls(consensus, mutations, config, version))
                .forEach(service -> services.add(withRoles(service.bindService())));
        health = new Health(consensus,
                services.stream().map(service -> service.getServiceDescriptor().getName()).toList());
        services.add(health.service().bindService());
        versionCalls = new VersionCalls(config.peerId().toString(), version);
    }

    /// Server reflection for the public services. Not part of [#addTo], because it needs a recent gRPC release.
    public BindableService reflection() {
        return new ReflectionCalls(services);
    }

    /// Adds the services, the interceptors and the limits that every transport supports.
    public void addTo(ServerBuilder<?> builder) {
        builder.executor(calls)
                .maxInboundMessageSize(RequestSize.CUT_OFF)
                .maxInboundMetadataSize(MAX_HEADER_BYTES);
        interceptors.forEach(builder::intercept);
        services.forEach(builder::addService);
        builder.addService(versionCalls).addService(sessionExchange);
    }

    /// The public services behind their interceptors, for a transport that is not a gRPC server.
    public List<ServerServiceDefinition> intercepted() {
        return services.stream().map(service -> ServerInterceptors.intercept(service, interceptors)).toList();
    }

    public AccessControl access() {
        return access;
    }

    public CallStatistics statistics() {
        return statistics;
    }

    public DashboardCalls dashboard() {
        return dashboard;
    }

    public SessionStore sessions() {
        return sessions;
    }

    public SessionExchange sessionExchange() {
        return sessionExchange;
    }

    /// What the gRPC health service reports.
    public boolean isServing() {
        return health.isServing();
    }

    public HealthSource clusterHealth() {
        return clusterHealth;
    }

    public StateFreshness freshness() {
        return freshness;
    }

    /// See [AccessControl#caughtUp].
    public void caughtUp() {
        access.caughtUp();
        freshness.refresh();
    }

    /// Finishes the streaming calls, which would otherwise keep a graceful shutdown of the server waiting.
    public void finishStreams() {
        health.close();
        feed.close();
        output.close();
    }

    /// Interrupts the remaining calls. Call [#finishStreams] and stop the server first.
    @Override
    public void close() {
        calls.shutdownNow();
        sessionExchange.close();
        versions.close();
        access.close();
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
