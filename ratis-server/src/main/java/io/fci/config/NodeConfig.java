package io.fci.config;

import io.fci.core.state.Names;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Sorted;
import io.fci.guard.protocol.Profile;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/// What the node file says, checked.
public record NodeConfig(Identity identity, Directories directories, Network network, Dns dns, Profile profile,
        SelfFencing selfFencing, Security security, Programs programs) {
    /// Where Debian's package fence-agents puts them.
    static final Path DEBIAN_FENCE_AGENTS = Path.of("/usr/sbin");

    /// Without `stop_time`, the stop timeouts of the resources bound a shutdown; this limit is only a backstop.
    static final int STOP_SECONDS = 86_400;
    /// With FORCE_SECONDS it fits the 90 s that service managers usually allow.
    private static final int USUAL_STOP_SECONDS = 75;
    /// For what is left to do then: force, and the end of the node's own programs.
    private static final int FORCE_SECONDS = 15;

    /// Which node of which cluster this is.
    ///
    /// @param nodes all nodes of the cluster when it is initialised, each a voter, with the address its peers reach it at;
    ///        only this node in a managed file
    /// @param era from the data directory, not from the file; empty if the node has not been part of a recovery
    public record Identity(UUID clusterId, String clusterName, NodeName node, SortedMap<NodeName, InetAddress> nodes,
            Optional<ClusterEra> era, Optional<Managed> managed) {
        public Identity {
            nodes = Sorted.copyOf(nodes);
        }

        public Identity(UUID clusterId, String clusterName, NodeName node, SortedMap<NodeName, InetAddress> nodes) {
            this(clusterId, clusterName, node, nodes, Optional.empty(), Optional.empty());
        }
    }

    /// The settings of a file without `nodes`, whose members come from the log.
    ///
    /// @param peersAt replaces the logged addresses of other members
    public record Managed(Optional<InetAddress> secondAddress, boolean witness,
            Map<NodeName, List<InetAddress>> peersAt) {
        public static final Managed HOST = new Managed(Optional.empty(), false, Map.of());

        public Managed {
            peersAt = Map.copyOf(peersAt);
        }
    }

    /// @param data the Raft log, the marker and the output of resources; must be on a local disk
    /// @param run sockets and state that does not survive a reboot
    public record Directories(Path data, Path run) {}

    /// @param internal networks that are for the nodes among themselves: no address of a group is put there
    /// @param demoLoopback three daemons on one machine's 127.0.0.0/8; addresses do not move
    /// @param httpHosts further host names under which the HTTP port may be addressed, in lower case
    public record Network(Ports ports, List<String> internal, boolean demoLoopback, List<String> httpHosts) {
        public Network {
            internal = List.copyOf(internal);
            httpHosts = List.copyOf(httpHosts);
        }

        public Network(Ports ports, List<String> internal, boolean demoLoopback) {
            this(ports, internal, demoLoopback, List.of());
        }
    }

    /// Who answers for names.
    ///
    /// @param zone that this cluster answers for, folded, without a final dot
    /// @param listen where this node answers besides its own address
    /// @param update empty: names are answered by the nodes only
    public record Dns(String zone, List<InetAddress> listen, Optional<DnsUpdate> update) {
        public Dns {
            listen = List.copyOf(listen);
        }

        /// Answered by the nodes only, each on its own address.
        public static Dns of(String zone) {
            return new Dns(zone, List.of(), Optional.empty());
        }
    }

    /// What this machine does to itself when it cannot prove that it stopped everything.
    ///
    /// @param confirmed this machine's host name, where it may be rebooted
    /// @param watchdog present exactly when it fences this node
    public record SelfFencing(SelfFence action, Optional<String> confirmed, Optional<Watchdog> watchdog) {
        /// It kills again; the machine is left alone.
        public static final SelfFencing KILL = new SelfFencing(SelfFence.KILL, Optional.empty(), Optional.empty());
    }

    /// Who is believed to be a node.
    ///
    /// @param clusterKey the secret that the guards of all nodes share; only the guard reads the file
    /// @param insecure no TLS beyond loopback is accepted only with this
    /// @param guardKey the guard's own private key, which only the guard reads; the file may not exist yet
    public record Security(Optional<Tls> tls, Optional<Path> clusterKey, boolean insecure, Optional<Path> guardKey) {
        public Security(Optional<Tls> tls, Optional<Path> clusterKey, boolean insecure) {
            this(tls, clusterKey, insecure, Optional.empty());
        }
    }

    /// How the programs of the node run.
    ///
    /// @param daemonUid ordinary user the daemon runs as; empty: the guard's own
    /// @param fenceAgents directory of the programs that turn other nodes off; root's, like the programs in it
    /// @param stopSeconds how long the groups may take to stop in order when this node is told to end
    /// @param outputToJournal the output of resources is also sent to journald
    public record Programs(OptionalInt daemonUid, Path fenceAgents, int stopSeconds, LogLevel logLevel,
            boolean outputToJournal) {
        public static final Programs DEFAULT = new Programs(OptionalInt.empty(), DEBIAN_FENCE_AGENTS, STOP_SECONDS,
                LogLevel.INFO, false);
    }

    /// The lowest severity that the daemon and the guard log.
    public enum LogLevel {
        ERROR, WARN, INFO, DEBUG
    }

    /// The same on every node, because a node tells its peers' ports from its own.
    ///
    /// @param dns [#OFF] if the nodes run no name server
    /// @param http may differ between nodes; empty: this node has no HTTP listener
    public record Ports(int api, int raft, int lease, int dns, OptionalInt http) {
        public static final Ports DEFAULT = new Ports(7400, 7401, 7402, 53);
        public static final int OFF = 0;
        /// What `fci init` writes. A file without the key opens no HTTP port.
        public static final int USUAL_HTTP = 7403;

        public Ports(int api, int raft, int lease, int dns) {
            this(api, raft, lease, dns, OptionalInt.empty());
        }

        public boolean servesDns() {
            return dns != OFF;
        }

        /// As in the node file.
        public String dnsText() {
            return servesDns() ? Integer.toString(dns) : "off";
        }

        /// host:port of each service of the node at this address.
        public Node.Addresses at(InetAddress address) {
            var host = address.getHostAddress();
            var text = host.contains(":") ? "[" + host + "]" : host;
            return new Node.Addresses(text + ":" + api, text + ":" + raft, text + ":" + lease);
        }
    }

    /// What the guard does when it cannot prove that it stopped everything in time. No default: a machine must never be
    /// rebooted by an omission.
    public enum SelfFence {
        KILL, REBOOT, WATCHDOG
    }

    /// The device that restarts this machine unless it is petted, and how long it waits for that.
    public record Watchdog(Path device, int timeoutSeconds) {}

    /// Another name server that is told where instances are (RFC 2136).
    ///
    /// @param zone that it takes updates for, folded, without a final dot
    /// @param keyName of the TSIG key (RFC 8945)
    /// @param keyFile whose first line is the key in base64; read at each start
    /// @param algorithm "hmac-sha256" and the like
    public record DnsUpdate(InetAddress server, int port, String zone, String keyName, Path keyFile,
            String algorithm) {
        /// Under the name that is published there.
        public static final String MARKER_LABEL = "_fci";

        /// With its marker's label in front, and a dot, it still has to be one.
        public static final int LONGEST_NAME = Names.MAX_FQDN - MARKER_LABEL.length() - 1;
    }

    /// PEM files.
    ///
    /// @param caKey present on a host that signs certificates
    public record Tls(Path ca, Path certificate, Path key, Optional<Path> caKey) {
        public Tls(Path ca, Path certificate, Path key) {
            this(ca, certificate, key, Optional.empty());
        }
    }

    public UUID clusterId() {
        return identity.clusterId();
    }

    public Optional<ClusterEra> era() {
        return identity.era();
    }

    public NodeConfig inEra(Optional<ClusterEra> era) {
        return with(new Identity(clusterId(), clusterName(), node(), nodes(), era, identity.managed()));
    }

    /// The same node with a managed file.
    public NodeConfig asManaged(Managed managed) {
        return with(new Identity(clusterId(), clusterName(), node(), new TreeMap<>(Map.of(node(), address())), era(),
                Optional.of(managed)));
    }

    private NodeConfig with(Identity next) {
        return new NodeConfig(next, directories, network, dns, profile, selfFencing, security, programs);
    }

    /// Whether the file has `address` in place of `nodes`.
    public boolean managed() {
        return identity.managed().isPresent();
    }

    public boolean witness() {
        return identity.managed().filter(Managed::witness).isPresent();
    }

    public Map<NodeName, List<InetAddress>> peersAt() {
        return identity.managed().map(Managed::peersAt).orElse(Map.of());
    }

    /// Identifies the cluster between nodes: in Raft, in leases and in peer calls. Unlike [#clusterId], it changes with
    /// every recovery, so that nodes of two eras cannot mix.
    public UUID peerId() {
        return era().map(ClusterEra::id).orElse(clusterId());
    }

    public String clusterName() {
        return identity.clusterName();
    }

    public NodeName node() {
        return identity.node();
    }

    public SortedMap<NodeName, InetAddress> nodes() {
        return identity.nodes();
    }

    public Path data() {
        return directories.data();
    }

    public Path run() {
        return directories.run();
    }

    public Ports ports() {
        return network.ports();
    }

    public boolean demoLoopback() {
        return network.demoLoopback();
    }

    /// The time that a service manager should allow for a shutdown. It is an upper bound if `stop_time` is set.
    public int endSeconds() {
        return (programs.stopSeconds() == STOP_SECONDS ? USUAL_STOP_SECONDS : programs.stopSeconds()) + FORCE_SECONDS;
    }

    public InetAddress address() {
        return nodes().get(node());
    }

    /// This node's address, followed by its second address if it has one.
    public List<InetAddress> addresses() {
        return Stream.concat(Stream.of(address()), identity.managed().flatMap(Managed::secondAddress).stream())
                .toList();
    }

    /// The host:port of each node's API, by name.
    public Map<String, String> apiAddresses() {
        var addresses = new TreeMap<String, String>();
        nodes().keySet().forEach(name -> addresses.put(name.value(), addressesOf(name).api()));
        return addresses;
    }

    /// host:port of each service of a node of the file.
    public Node.Addresses addressesOf(NodeName name) {
        return ports().at(nodes().get(name));
    }
}
