package io.fci.server;

import io.fci.api.ApiServer;
import io.fci.api.StartFailed;
import io.fci.api.call.Caller;
import io.fci.api.validation.CopyProbe;
import io.fci.api.validation.StrayProbe;
import io.fci.audit.AuditLog;
import io.fci.cluster.fencing.AgentDirectory;
import io.fci.cluster.fencing.DeviceQuery;
import io.fci.cluster.fencing.FenceAgents;
import io.fci.cluster.fencing.Fencer;
import io.fci.cluster.leader.Followers;
import io.fci.cluster.leader.LeadershipTransfer;
import io.fci.cluster.leader.Timekeeper;
import io.fci.cluster.leader.VoterChangeExecutor;
import io.fci.cluster.liveness.Losses;
import io.fci.config.MemberDirectory;
import io.fci.config.NodeConfig;
import io.fci.config.NodeFileWatcher;
import io.fci.consensus.Journal;
import io.fci.consensus.Soundness;
import io.fci.consensus.ratis.RaftJournal;
import io.fci.consensus.ratis.leader.LeaderDuties;
import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.consensus.ratis.storage.RoomToStart;
import io.fci.core.Cluster;
import io.fci.core.placement.CertificateStatus;
import io.fci.core.state.Conditions;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeWarning;
import io.fci.core.state.NodeWarning.Kind;
import io.fci.dns.server.DnsAnswers;
import io.fci.dns.server.DnsServer;
import io.fci.dns.server.Zone;
import io.fci.dns.update.Publishing;
import io.fci.guard.lease.Acceptor;
import io.fci.guard.protocol.ToDaemon;
import io.fci.http.HttpService;
import io.fci.metrics.MetricSources;
import io.fci.metrics.MetricsExporter;
import io.fci.network.ClusterHosts;
import io.fci.network.Interfaces;
import io.fci.network.Near;
import io.fci.network.Settling;
import io.fci.network.arp.EarlyProbes;
import io.fci.network.arp.Hardware;
import io.fci.network.arp.MemberMachines;
import io.fci.network.arp.Others;
import io.fci.network.arp.Rivals;
import io.fci.network.arp.SightService;
import io.fci.network.arp.Sights;
import io.fci.network.connections.ClientNetworks;
import io.fci.network.connections.ClientResets;
import io.fci.network.connections.ClientsService;
import io.fci.network.connections.ConnectionReporter;
import io.fci.network.connections.ConnectionWarnings;
import io.fci.network.members.DuplicateClaims;
import io.fci.network.members.MachineRecord;
import io.fci.network.members.MemberListService;
import io.fci.network.members.MemberTasks;
import io.fci.node.Departure;
import io.fci.node.GuardVoice;
import io.fci.node.Monitor;
import io.fci.node.NodeLife;
import io.fci.node.ParkingConfirmation;
import io.fci.node.SuspensionReporter;
import io.fci.node.WatchdogUnitReporter;
import io.fci.node.copy.CopiesService;
import io.fci.node.copy.CopyLink;
import io.fci.node.copy.CopySurvey;
import io.fci.node.copy.LocalCopies;
import io.fci.node.preflight.Inspection;
import io.fci.node.preflight.NeedsService;
import io.fci.node.preflight.PeerProbes;
import io.fci.node.preflight.ProbeService;
import io.fci.node.preflight.StartConditions;
import io.fci.node.preflight.Stock;
import io.fci.node.preflight.Survey;
import io.fci.node.probe.ProbeLoop;
import io.fci.node.probe.ServiceWatch;
import io.fci.node.requirement.MachineChecker;
import io.fci.node.requirement.RequirementLoop;
import io.fci.notify.DeliveryTiming;
import io.fci.notify.Notification;
import io.fci.notify.NotificationLoop;
import io.fci.resource.NodeProbePorts;
import io.fci.resource.logs.JournalForwarder;
import io.fci.resource.logs.OutputService;
import io.fci.resource.logs.Outputs;
import io.fci.resource.logs.Printed;
import io.fci.resource.ocf.AgentsOfNodes;
import io.fci.resource.ocf.InstalledAgents;
import io.fci.resource.ocf.OcfAgentsService;
import io.fci.resource.systemd.UnitStates;
import io.fci.server.warmup.FailoverPause;
import io.fci.server.warmup.Rehearsal;
import io.fci.setup.daemon.CertificateRenewal;
import io.fci.setup.daemon.SetupServices;
import io.fci.time.BackgroundTask;
import io.fci.time.Clock;
import io.fci.time.PausableClock;
import io.fci.time.SystemClock;
import io.fci.transport.PeerChannels;
import io.fci.transport.PeerNetwork;
import io.fci.transport.guard.GuardLink;
import io.fci.transport.guard.GuardProbes;
import io.fci.transport.tls.Credentials;
import io.fci.transport.tls.Unusable;
import io.fci.validate.ClusterMeasurement;
import io.fci.validate.LocalValidation;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One node's daemon: builds its parts, connects them and starts them in order. The only wiring; nothing is decided here.
public final class FciServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FciServer.class);
    private static final int AGAIN = 75;
    /// A machine that is busy for longer has better things to do.
    private static final Duration REHEARSAL = Duration.ofSeconds(5);
    /// Groups that waited for this node start as soon as it is up, at a lower CPU priority than the daemon's warm-up.
    private static final Duration WARM_UP_DELAY = Duration.ofSeconds(2);
    /// A node that is not up by then has somebody to wait for.
    private static final long UP_SECONDS = 10;
    /// A silent node holds up the creation of a group for so long. Clients give up an attempt after two seconds.
    private static final Duration SURVEY = Duration.ofSeconds(1);

    private final NodeConfig config;
    private final NodeFileWatcher nodeFile;
    private final boolean rehearses;
    private final Clock clock = new SystemClock();
    private final FailoverPause warmUpPause = new FailoverPause(clock);
    /// For timeouts that must not count a suspension.
    private final PausableClock timers = new PausableClock(clock);
    private final FatalExit ending = new FatalExit();
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    /// Each starts a task that would draw false conclusions from an old state.
    private final List<Runnable> observers = new ArrayList<>();

    /// Why the daemon cannot serve: one sentence that names the thing and the way out.
    public static final class CannotServe extends Exception {
        private static final long serialVersionUID = 1L;

        CannotServe(Exception cause) {
            super(cause.getMessage(), cause);
        }
    }

    /// @param rehearses does first what a leader does in its worst moment, so that a build can record what that needs
    public FciServer(Path file, NodeConfig config, boolean rehearses) {
        this.nodeFile = new NodeFileWatcher(file, config);
        this.config = config;
        this.rehearses = rehearses;
    }

    /// What nearly every part needs.
    private record Shared(PeerNetwork network, RaftJournal journal, GuardLink guard, FenceAgents agents,
            Printed printed, Stock stock, ClientNetworks networks, UnitStates units, LocalCopies copies,
            ProbeService probeService, AuditLog audit) {
        GuardProbes probes() {
            return new GuardProbes(guard,
                    () -> journal.state().groups().values().stream().flatMap(group -> group.spec().units()));
        }

        Optional<Credentials> credentials() {
            return network.credentials();
        }
    }

    /// Returns when the node serves its API and takes part in the log; the first start waits for all nodes. It takes part in
    /// running groups as soon as the cluster has a leader.
    public void start() throws CannotServe {
        try {
            RoomToStart.await(config.data(), clock);
            var leading = new Leading();
            var news = new GuardNews(clock);
            var shared = connect(leading, news);
            var network = observeNetwork(shared, news);
            var listeners = serve(shared, news, network);
            var groups = runGroups(shared, news, network);
            var membership = keepMembership(shared, network, listeners, groups);
            var fencer = handleFailures(shared, leading, news, network, groups, membership);
            open(shared, membership.tasks(), membership.machine());
            listeners.http().start();
            takePart(shared, () -> {
                listeners.caughtUp();
                membership.tasks().ready();
                groups.publishing().ifPresent(Publishing::ready);
                shared.copies().start();
                membership.life().ready();
                fencer.start();
            }, listeners.http()::nodeIsUp);
        } catch (IOException | CannotStart | StartFailed | Unusable e) {
            throw new CannotServe(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CannotServe(new CannotStart("this node was stopped during startup", e));
        }
    }

    /// What this node knows of the other machines on its networks.
    private record Vicinity(Others others, Neighbours neighbours, DuplicateClaims duplicates,
            ConnectionWarnings connections) {}

    private Vicinity observeNetwork(Shared shared, GuardNews news) {
        var journal = shared.journal();
        var others = new Others(config.node(), config.peerId().toString(), shared.network());
        var neighbours = new Neighbours(shared.guard(),
                new MemberMachines(config.node(), journal::state, shared.guard(), others),
                keep(new ClientResets(clock, ending::because)),
                shared.networks(), new ClusterHosts(shared.network().directory(), journal::state),
                new EarlyProbes(config.node(), journal::state, shared.guard(), clock, Thread::startVirtualThread),
                new NodeProbePorts(config.addresses()), shared.copies(), shared.units(),
                shared.probes());
        var duplicates = new DuplicateClaims(shared.network().directory(),
                node -> journal.state().node(node).filter(Node::isUp).isPresent(),
                // While this node holds a lease, a quorum works and soon declares a member lost that holds none.
                () -> journal.state().node(config.node()).isPresent() && news.holdsLease(), clock);
        return new Vicinity(others, neighbours, duplicates, new ConnectionWarnings());
    }

    /// What clients talk to.
    private record Listeners(ApiServer api, Optional<MetricsExporter> metrics, HttpService http,
            Optional<DnsServer> dns) {
        void caughtUp() {
            api.caughtUp();
            // A method reference would load the metrics library on a node that has none.
            if (metrics.isPresent()) {
                metrics.get().caughtUp();
            }
            dns.ifPresent(DnsServer::ready);
        }
    }

    private Listeners serve(Shared shared, GuardNews news, Vicinity network) throws IOException, StartFailed {
        var api = serveApi(shared, news, network.neighbours(), network.duplicates());
        var audit = api.services().access().audit();
        audit.writeTo(shared.audit()::add);
        shared.credentials().ifPresent(tls -> tls.onRefusedClient(audit::refusedHandshake));
        var metrics = exportMetrics(shared, news, api);
        var http = serveHttp(shared, news, api, metrics);
        var dns = answerNames(shared);
        // The lease expires before this node's groups fail over, but not during an election.
        dns.ifPresent(server -> server.currentWhile(() -> api.services().freshness().isCurrent() && news.holdsLease()
                && !shared.journal().isStalledAlone()));
        return new Listeners(api, metrics, http, dns);
    }

    /// What runs this node's groups, and watches their names and addresses.
    private record GroupParts(Monitor monitor, Optional<Publishing> publishing, Rivals rivals) {}

    private GroupParts runGroups(Shared shared, GuardNews news, Vicinity network) throws IOException {
        var monitor = keep(new Monitor(config.node(), shared.journal(), shared.guard(), network.neighbours(),
                shared.printed(), timers, ending::because));
        if (config.programs().outputToJournal()) {
            keep(new BackgroundTask("output-to-journal").onPlatformThread().start(Duration.ZERO,
                    new JournalForwarder(config.data(), JournalForwarder.SOCKET)::run));
        }
        SuspensionWiring.connect(news, monitor,
                keep(new SuspensionReporter(config.node(), shared.journal(), clock, ending::because)));
        return new GroupParts(monitor, publishNames(shared), keep(new Rivals(config.node(), shared.journal(),
                shared.guard(), clock, network.neighbours()::whoHas, ending::because)));
    }

    /// What keeps this node in the cluster, and notices when others leave it.
    private record MemberParts(Followers followers, Losses losses, MemberTasks tasks, MachineRecord machine,
            NodeLife life) {}

    private MemberParts keepMembership(Shared shared, Vicinity network, Listeners listeners, GroupParts groups) {
        var journal = shared.journal();
        var followers = new Followers(config.node(), journal, journal, journal.patience());
        var losses = keep(new Losses(config.node(), journal, journal, shared.guard(), clock, journal.answer()));
        var tasks = keepMembers(shared);
        var machine = new MachineRecord(config.data(), config.address(), Hardware.ofThisMachine());
        var services = keep(new ServiceWatch(config.node(), journal::state, shared.probes(), shared.copies()::status,
                config.data(), timers));
        observers.add(services::start);
        var life = keepLife(shared, losses, machine,
                () -> Stream.of(Kind.NAME_SERVER.of(listeners.dns().map(DnsServer::concerns).orElse(List.of())),
                        Kind.MEMBERSHIP.of(tasks.concerns()), Kind.DUPLICATE_NODE.of(network.duplicates().concerns()),
                        Kind.DNS_UPDATE.of(groups.publishing().map(Publishing::concerns).orElse(List.of())),
                        shared.credentials().map(each -> each.warnings(journal.state())).orElse(List.of()),
                        Kind.PROBE_PORT.of(network.neighbours().probePorts().warnings()),
                        Kind.SUPERVISION.of(groups.monitor().notable()),
                        Kind.CLIENT_NETWORK.of(shared.networks().concerns()),
                        Kind.CLIENT_CONNECTIONS.of(network.connections().current()),
                        Kind.HTTP_LISTENER.of(listeners.http().concerns()), Kind.FOLLOWER.of(followers.concerns()),
                        Kind.ADDRESS_CONFLICT.of(groups.rivals().concerns()), Kind.LOG.of(journal.concerns()),
                        Kind.RULE_FAILED.of(journal.ruleFailures()), services.warnings())
                        .flatMap(List::stream).toList(),
                () -> new Conditions(groups.monitor().overlooked(), shared.networks().isolated()));
        return new MemberParts(followers, losses, tasks, machine, life);
    }

    /// Connects the guard's reports to the parts that act on them. The fencer is not started yet.
    private Fencer handleFailures(Shared shared, Leading leading, GuardNews news, Vicinity network, GroupParts groups,
            MemberParts members) {
        var journal = shared.journal();
        var life = members.life();
        var losses = members.losses();
        var departure = keep(new Departure(config.node(), journal, shared.guard(), groups.monitor(), timers,
                new BackgroundTask("departure", ending::because)));
        journal.onDiskStall(new LivenessWiring(config.node(), news, shared.guard(), journal, life, losses, clock));
        news.on(ToDaemon.Parked.class,
                new ParkingConfirmation(config.node(), journal, journal.coldStart(), shared.guard()::tell,
                        clock)::requested);
        leading.tell(losses::leading);
        if (!config.witness()) {
            observeHost(shared, life, network, groups.monitor(), news);
        }
        keep(new Soundness(journal::state));
        var trimmer = keep(HeapTrimmer.start(() -> journal.state().revision(), clock));
        news.on(ToDaemon.Overdue.class, overdue -> {
            var node = new NodeName(overdue.node());
            trimmer.suspendForFailover();
            warmUpPause.begin();
            journal.overdue(node);
            network.neighbours().earlyProbes().overdue(node);
        });
        keep(new VoterChangeExecutor(config.node(), journal, journal, journal, clock, journal.patience(),
                ending::because)).start();
        var fencer = keep(new Fencer(config.node(), journal, shared.agents(), clock));
        news.tell(groups.monitor(), life, losses, transfer(shared, losses), members.followers(),
                new Timekeeper(journal, clock), new GuardVoice(config.node(), journal, life::isStranded), departure);
        return fencer;
    }

    /// The log, which is not opened yet, and the guard, which is not called yet.
    private Shared connect(Leading leading, GuardNews news) throws IOException, Unusable {
        new CertificateRenewal(clock).renewLocally(config);
        var directory = MemberDirectory.open(config);
        var credentials = Credentials.of(config, directory, clock);
        credentials.ifPresent(tls -> keep(tls).follow(nodeFile::current));
        keep(nodeFile).start();
        var network = keep(new PeerNetwork(directory, credentials));
        // Kept first, so that it is closed after the journal's last entry.
        var audit = keep(new AuditLog(directory, new PeerChannels(network), clock));
        var journal = keep(new RaftJournal(network, Cluster::apply, clock, leading, ending::because));
        audit.follow(journal);
        var guard = keep(new GuardLink(config.run().resolve("guard.sock"), news, journal::applies, timers,
                ending::because));
        guard.locateMembers(name -> directory.addressesOf(new NodeName(name)).stream()
                .map(address -> new InetSocketAddress(address, config.ports().lease())).toList());
        keep(directory.onChange(guard::addressesChanged));
        ending.of(guard, journal);
        var units = keep(UnitStates.ofThisMachine());
        var networks = keep(new ClientNetworks(config.node(), config.addresses(), config.peerId().toString(),
                journal::state, guard, network));
        return new Shared(network, journal, guard,
                new FenceAgents(AgentDirectory.ofRoot(config.programs().fenceAgents())),
                new Printed(config.data(), clock), new Stock(guard, units, networks::isolationOf), networks, units,
                keep(new LocalCopies(config.node(), journal, guard,
                        CopyLink.socketsIn(config.run().resolve("copies"), ending::because), timers, ending::because)),
                new ProbeService(config.peerId().toString()), audit);
    }

    private ApiServer serveApi(Shared shared, GuardNews news, Neighbours neighbours, DuplicateClaims duplicates)
            throws StartFailed {
        var journal = shared.journal();
        var clusterId = config.peerId().toString();
        var peers = shared.network();
        var measurement = new ClusterMeasurement(config, peers, new LocalValidation(config,
                peers, journal, news.statistics(), new DeviceQuery(journal, shared.agents()), clock),
                clock);
        var setup = keep(new SetupServices(config, nodeFile::current, journal, peers, clock));
        setup.start();
        var copies = keep(new CopySurvey(clusterId, peers));
        var probes = keep(new PeerProbes(clusterId, peers));
        StrayProbe strays = groups -> {
            var state = journal.state();
            probes.run(state, groups.apply(state));
        };
        return keep(ApiServer.start(config, shared.network(), journal, neighbours,
                new LeaseOfGuard(shared.guard(), news), shared.agents()::objection,
                keep(new Outputs(config.node(), clusterId, shared.printed(), peers)),
                keep(new AgentsOfNodes(clusterId, peers)), keep(new Survey(clusterId, peers, SURVEY))::lacks,
                measurement, new CopyProbe(copies::lags, copies::objections), strays,
                List.of(journal.forwardService(), journal.eraService(), journal.logStreamService(), measurement,
                        new MemberListService(peers.directory(), name -> Caller.current().isNode(name.value()),
                                duplicates),
                        new ClientsService(clusterId, neighbours.clients(),
                                node -> journal.state().node(node).isPresent()),
                        shared.networks().service(),
                        new SightService(clusterId, shared.guard()),
                        setup.joinService(), setup.nodeService(), shared.audit().service(),
                        new NeedsService(clusterId, shared.stock()), shared.probeService(),
                        new CopiesService(clusterId, shared.copies(), shared.probes()),
                        new OutputService(clusterId, shared.printed()),
                        new OcfAgentsService(clusterId, InstalledAgents.ofThisMachine()))));
    }

    private Optional<MetricsExporter> exportMetrics(Shared shared, GuardNews news, ApiServer api) {
        var journal = shared.journal();
        return config.ports().http().isEmpty()
                ? Optional.empty()
                : Optional.of(keep(new MetricsExporter(new MetricSources(config, journal, journal.commitLatency(),
                        journal.fsyncLatency(), news.statistics(), api.services().statistics(),
                        shared.credentials(), api.services().clusterHealth()::local, shared.copies()::lags,
                        shared.audit()::backlog))));
    }

    private HttpService serveHttp(Shared shared, GuardNews news, ApiServer api, Optional<MetricsExporter> metrics) {
        return keep(new HttpService(new HttpService.Backend(config, shared.credentials(), shared.journal(),
                api.services(), new LeaseOfGuard(shared.guard(), news), clock, shared.copies()::servesReads),
                () -> metrics.map(MetricsExporter::route).stream().toList()));
    }

    private MemberTasks keepMembers(Shared shared) {
        shared.guard().onPathChange(shared.network()::pathsFailed);
        return keep(new MemberTasks(nodeFile::current, shared.network(), shared.journal(),
                () -> shared.guard().planeStatus().map(status -> status.publicKey().orElse("")), ending::because));
    }

    private Optional<DnsServer> answerNames(Shared shared) throws IOException {
        if (config.witness() || !config.ports().servesDns()) {
            return Optional.empty();
        }
        var addresses = Stream.concat(shared.network().listenAddresses().stream(), config.dns().listen().stream())
                .distinct().toList();
        return Optional.of(keep(new DnsServer(new InetSocketAddress(addresses.getFirst(), config.ports().dns()),
                addresses.subList(1, addresses.size()),
                shared.journal()::state, new DnsAnswers(Zone.following(shared.network().directory())), clock,
                new Near(clock, config.demoLoopback())::test)));
    }

    private Optional<Publishing> publishNames(Shared shared) throws IOException {
        return config.witness() || config.dns().update().isEmpty()
                ? Optional.empty()
                : Optional.of(keep(new Publishing(config.node(), config.dns().update().get(), config.data(),
                        shared.journal(), clock, ending::because)));
    }

    private NodeLife keepLife(Shared shared, Losses losses, MachineRecord machine, Supplier<List<NodeWarning>> warnings,
            Supplier<Conditions> conditions) {
        var settling = new Settling();
        var interfaces = new Interfaces(config.demoLoopback());
        var directory = shared.network().directory();
        return keep(new NodeLife(config.node(), shared.journal(), shared.guard(), clock,
                () -> Interfaces.forGroups(
                        shared.networks().reachable(settling.with(interfaces.working(), clock.monotonicNanos())),
                        config.network().internal(), config.address()),
                warnings, conditions, new NodeLife.Surroundings(losses::decides,
                        incarnation -> losses.endedMillis(config.node(), incarnation), shared.journal().aliveMillis(),
                        joined -> joined <= directory.current().revision() && !directory.isRemoved(),
                        Optional.of(shared.journal().coldStart()), Optional.of(new NodeLife.MachineHistory(
                                machine.formerMac().isPresent(), machine.guardOfThisBoot(), machine::update))),
                ending::because));
    }

    /// What only a node that runs groups observes, and exchanges with the others outside of the log.
    private void observeHost(Shared shared, NodeLife life, Vicinity network, Monitor monitor, GuardNews news) {
        var others = network.others();
        var clusterId = config.peerId().toString();
        shared.networks().start(life::network, ending::because);
        observers.add(keep(new Inspection(config.node(), shared.journal(), shared.stock(), clock,
                ending::because))::start);
        var probes = keep(new ProbeLoop(config.node(), shared.journal(), shared.probes(),
                shared.units(), timers, ending::because));
        news.on(ToDaemon.Overdue.class, overdue -> probes.overdue(new NodeName(overdue.node())));
        shared.probeService().use(probes);
        monitor.beforeRelease(probes::withProbes);
        monitor.beforeStart(keep(new StartConditions(clusterId, config.node(), shared.journal(), shared.network(),
                shared.probes(), probes.disks(), ending::because)));
        keep(new WatchdogUnitReporter(config.node(), shared.journal(), shared.units()::hasWatchdog,
                shared.probes()::unitWarnings, ending::because));
        keep(new ConnectionReporter(config.node(), clusterId, shared.journal(), shared.network(), clock,
                network.neighbours().clients(), network.connections(), ending::because));
        observers.add(keep(new Sights(config.node(), shared.journal(), shared.guard(), clock, others,
                Hardware::ofThisMachine, ending::because))::start);
    }

    private Optional<RequirementLoop> checkRequirements(Shared shared) {
        if (config.witness()) {
            return Optional.empty();
        }
        var checker = keep(new MachineChecker(config.node(), shared.probes()));
        return Optional
                .of(keep(new RequirementLoop(config.node(), shared.journal(), checker, timers, ending::because)));
    }

    private LeadershipTransfer transfer(Shared shared, Losses losses) {
        return new LeadershipTransfer(config.node(), shared.journal(), shared.journal(), losses::unheard,
                () -> shared.credentials()
                        .map(tls -> new CertificateStatus(tls.isExpired(), tls.validPeers(), tls.expiredPeers()))
                        .orElse(CertificateStatus.NO_TLS),
                clock, shared.journal().patience());
    }

    private void open(Shared shared, MemberTasks members, MachineRecord machine)
            throws CannotStart, IOException, InterruptedException {
        shared.guard().start();
        members.awaitOwnAddress(machine, shared.guard());
        members.start();
        members.awaitOriginal(shared.journal()::answersAsThisNode, clock);
        if (rehearses) {
            shared.journal().rehearse();
        }
        shared.journal().start();
        LOG.info("node {} of cluster {} serves {}", config.node(), config.clusterName(),
                config.addressesOf(config.node()).api());
    }

    /// @param begin names are answered and groups are run from then on
    private void takePart(Shared shared, Runnable begin, Runnable whenUp) {
        var notifications = keep(new NotificationLoop(
                new Notification.Origin(config.clusterId().toString(), config.clusterName(), config.node()),
                shared.journal(), clock, DeliveryTiming.DEFAULT));
        var requirements = checkRequirements(shared);
        keep(new FirstBarrier(shared.journal(), () -> catchUp(shared.journal()), () -> {
            observers.forEach(Runnable::run);
            begin.run();
            requirements.ifPresent(RequirementLoop::start);
            awaitUp(shared.journal());
            whenUp.run();
            notifications.start();
            rehearse();
        }, ending::because)).start();
    }

    /// Until the cluster has this node, which it may need at once: the next failure of another one may stop everything. The rehearsal
    /// would take the processor from that.
    private void awaitUp(Journal journal) {
        var up = new CountDownLatch(1);
        try (var _ = journal.follow(change -> {
            if (change.after().node(config.node()).filter(Node::isUp).isPresent()) {
                up.countDown();
            }
        })) {
            up.await(UP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void rehearse() {
        try {
            Thread.sleep(rehearses ? Duration.ZERO : WARM_UP_DELAY);

            Rehearsal.play(clock, REHEARSAL, warmUpPause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.warn("JVM warm-up failed; the first move of a group will be slower", e);
        }
    }

    /// A replica that lost its log votes only in another process than the one that got it back.
    private static void catchUp(RaftJournal journal) throws CannotStart, InterruptedException {
        if (journal.catchesUp() && journal.catchUp()) {
            LOG.info("Caught up with the leader; restarting the daemon as a voter");
            Runtime.getRuntime().halt(AGAIN);
        }
        journal.awaitEra(Duration.ofNanos(Acceptor.UNHEARD_WAIT_NANOS));
    }

    private <T extends AutoCloseable> T keep(T part) {
        parts.push(part);
        return part;
    }

    private static final class Leading implements LeaderDuties {
        /// Leadership may come before everything is built; who is told later looks for himself then.
        private volatile Runnable duty = () -> {};

        void tell(Runnable listener) {
            duty = listener;
        }

        @Override
        public void leading(long term) {
            LOG.info("Became the leader: term={}", term);
            duty.run();
        }

        @Override
        public void notLeading() {
            LOG.info("Stepped down as the leader");
        }
    }

    @Override
    public void close() {
        for (var part : parts) {
            try {
                part.close();
            } catch (Exception e) {
                LOG.warn("Could not close a component: component={}", part, e);
            }
        }
    }
}
