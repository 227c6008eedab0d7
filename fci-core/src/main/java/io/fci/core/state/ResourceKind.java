package io.fci.core.state;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.stream.Stream;

/// What a resource is, with its settings. Defaults are filled in when a request is read, so that what is stored is what
/// will be done.
public sealed interface ResourceKind
        permits ResourceKind.Address, ResourceKind.Ipv6Tunnel, ResourceKind.NetworkName, ResourceKind.Program,
                Replicated {
    /// The types this version knows, as they are named in sentences.
    List<String> TYPES = List.of("ip_address", "ipv6_tunnel_address", "network_name", "process", "ocf",
            "file_system", "systemd_unit", "postgresql", "replicated");

    /// The type's name in sentences and in the API.
    String type();

    /// An address that moves with the group; `ip` is its canonical text form.
    sealed interface Address extends ResourceKind permits IpAddress, Ipv6Address {
        String ip();

        /// Of the network it lies in, not of what is put on the interface (that is /32 or /128).
        int prefixLength();

        /// The name of an interface ("eth1"), or a network that it is in ("10.78.0.0/24"), as names differ from node to node. Empty:
        /// the interface that has an address in the same network.
        Optional<String> iface();

        /// The network by which the interface is found, if it is named so.
        default Optional<String> ifaceNetwork() {
            return iface().filter(Networks::isNetwork);
        }

        Announce announce();

        /// Refuse to start if someone else answers for the address.
        boolean conflictCheck();

        Clients clients();

        /// It may lie in no network of the nodes that may carry it: only with an interface by name.
        boolean foreign();

        AddressRouting routing();
    }

    /// How often the network is told that the address moved, and how many milliseconds the first pause is; each is twice as long as
    /// the one before.
    record Announce(int count, int intervalMillis) {
        public static final Announce DEFAULT = new Announce(5, 50);
    }

    /// What is done for those who use the address.
    ///
    /// @param resets TCP connections that cannot go on are ended towards the clients, on both ends of a move: they would wait
    ///        until their own timers give up otherwise
    /// @param probePort where something answers on the node that has the address, for load balancers; empty: nowhere
    record Clients(boolean resets, OptionalInt probePort) {
        public static final Clients DEFAULT = new Clients(true, OptionalInt.empty());
    }

    /// An IPv4 address.
    record IpAddress(String ip, int prefixLength, Optional<String> iface, Announce announce, boolean conflictCheck,
            Clients clients, boolean foreign, AddressRouting routing) implements Address {
        public IpAddress(String ip, int prefixLength, Optional<String> iface, Announce announce, boolean conflictCheck,
                Clients clients, boolean foreign) {
            this(ip, prefixLength, iface, announce, conflictCheck, clients, foreign, AddressRouting.NONE);
        }

        public IpAddress(String ip, int prefixLength, Optional<String> iface, Announce announce, boolean conflictCheck,
                Clients clients) {
            this(ip, prefixLength, iface, announce, conflictCheck, clients, false);
        }

        public IpAddress(String ip, int prefixLength, Optional<String> iface, Announce announce,
                boolean conflictCheck) {
            this(ip, prefixLength, iface, announce, conflictCheck, Clients.DEFAULT);
        }

        @Override
        public String type() {
            return "ip_address";
        }
    }

    /// An IPv6 address.
    record Ipv6Address(String ip, int prefixLength, Optional<String> iface, Announce announce, boolean conflictCheck,
            Clients clients, boolean foreign, AddressRouting routing) implements Address {
        public Ipv6Address(String ip, int prefixLength, Optional<String> iface, Announce announce, boolean conflictCheck,
                Clients clients, boolean foreign) {
            this(ip, prefixLength, iface, announce, conflictCheck, clients, foreign, AddressRouting.NONE);
        }

        public Ipv6Address(String ip, int prefixLength, Optional<String> iface, Announce announce, boolean conflictCheck,
                Clients clients) {
            this(ip, prefixLength, iface, announce, conflictCheck, clients, false);
        }

        public Ipv6Address(String ip, int prefixLength, Optional<String> iface, Announce announce,
                boolean conflictCheck) {
            this(ip, prefixLength, iface, announce, conflictCheck, Clients.DEFAULT);
        }

        @Override
        public String type() {
            return "ip_address";
        }
    }

    /// An IPv6 address that is derived from an IPv4 address of the group and reached through a tunnel that begins there:
    /// [TunnelAddress].
    ///
    /// @param from the resource with the IPv4 address, which it depends on
    /// @param prefix of ISATAP: the network of its hosts, 64 bits long ("2001:db8::/64")
    /// @param router IPv4 address of who takes what goes to hosts that are no ends of such tunnels
    /// @param resets see [Clients]
    record Ipv6Tunnel(ResourceName from, Protocol protocol, Optional<String> prefix, Optional<String> router,
            boolean resets) implements ResourceKind {
        /// How the IPv6 address says which IPv4 address its packets are brought to.
        public enum Protocol {
            /// RFC 5214: in the interface identifier.
            ISATAP("isatap"),
            /// RFC 3056: in the prefix.
            SIX_TO_FOUR("6to4");

            private final String word;

            Protocol(String word) {
                this.word = word;
            }

            public String word() {
                return word;
            }
        }

        @Override
        public String type() {
            return "ipv6_tunnel_address";
        }
    }

    /// The name under which the group is published, folded; its addresses are the address resources it depends on.
    ///
    /// @param all publish all of them; otherwise those that are online
    /// @param aliases other names for the same, folded
    /// @param pointers whether the addresses have this name, too
    record NetworkName(String fqdn, int ttlSeconds, boolean all, List<String> aliases, boolean pointers)
            implements
                ResourceKind {
        public NetworkName {
            aliases = List.copyOf(aliases);
        }

        public NetworkName(String fqdn, int ttlSeconds, boolean all) {
            this(fqdn, ttlSeconds, all, List.of(), false);
        }

        public NetworkName(String fqdn, int ttlSeconds) {
            this(fqdn, ttlSeconds, false);
        }

        /// The name, and the others.
        public List<String> names() {
            return Stream.concat(Stream.of(fqdn), aliases.stream()).toList();
        }

        @Override
        public String type() {
            return "network_name";
        }
    }

    /// How a program has ended.
    ///
    /// @param words a sentence
    record Exit(boolean well, String words) {}

    /// A program that says whether a start could succeed, and leaves nothing that had to be taken back.
    ///
    /// @param environment what it finds otherwise than the start does
    record Trial(List<String> command, SortedMap<String, String> environment) {}

    /// What runs programs on its node, whatever it is called.
    sealed interface Program extends ResourceKind permits Process, SystemdUnit, OcfAgent, FileSystem {
        /// It as a process that is started and supervised.
        Process process();

        /// What has to end well before each start.
        default Optional<Trial> trial() {
            return Optional.empty();
        }

        /// Whether a kill of its processes leaves something of it behind, which its stop command takes back.
        default boolean outlivesProcesses() {
            return process().readiness() instanceof Readiness.Completed;
        }

        /// Whether only its stop action ends it, so that the kill at a lease expiry does not.
        default boolean needsStopAction() {
            var process = process();
            return process.readiness() instanceof Readiness.Completed && !process.stopCommand().isEmpty();
        }

        /// What is asked of it besides the checks that were specified, since it is of this kind.
        default List<HealthCheck> ownChecks(ResourcePolicy policy) {
            return List.of();
        }

        /// Whether clients reach it, and so need its group's name.
        boolean serves();

        /// What its programs find in their environment since they are this resource's.
        default SortedMap<String, String> told(String group, String resource, ResourcePolicy policy) {
            return Sorted.empty();
        }

        /// Where files are while it is online that are not there otherwise.
        default Optional<String> mounts() {
            return Optional.empty();
        }

        /// What people know one of its programs as.
        default String called(List<String> command) {
            return command.getFirst();
        }

        /// What it means that one of its programs has ended with a status.
        default Exit exit(List<String> command, int status) {
            return new Exit(status == 0, called(command) + " exits with " + status);
        }
    }

    /// A process that FCI starts and supervises. Stop runs `stopCommand` or sends `stopSignal` (a number), and after the stop timeout kills
    /// all.
    ///
    /// @param stopCommand empty: there is none
    record Process(List<String> command, SortedMap<String, String> environment, Optional<String> user,
            Optional<String> workingDirectory, int stopSignal, List<String> stopCommand, Readiness readiness,
            Provision provision)
            implements
                Program {
        public static final int SIGTERM = 15;

        /// Ready as soon as it runs.
        public Process(List<String> command, SortedMap<String, String> environment, Optional<String> user,
                Optional<String> workingDirectory, int stopSignal) {
            this(command, environment, user, workingDirectory, stopSignal, List.of(), new Readiness.Started(),
                    Provision.usual());
        }

        /// Whether there is no more to it than the first release knows.
        public boolean isPlain() {
            return stopCommand.isEmpty() && readiness.equals(new Readiness.Started()) && provision.equals(Provision.usual());
        }

        public Process {
            command = List.copyOf(command);
            stopCommand = List.copyOf(stopCommand);
            environment = Sorted.copyOf(environment);
        }

        @Override
        public Process process() {
            return this;
        }

        @Override
        public boolean serves() {
            return !(readiness instanceof Readiness.Completed);
        }

        @Override
        public String type() {
            return "process";
        }
    }

    /// A service that systemd runs. Its process is a program of ours that has it started, ends when it does, and says why.
    ///
    /// @param unit "nginx.service"
    record SystemdUnit(String unit) implements Program {
        private static final String PROGRAM = "fci-unit";

        /// Whether it is a timer, path or socket unit, whose work is done by the service that it starts.
        public boolean isTrigger() {
            return unit.endsWith(".timer") || unit.endsWith(".path") || unit.endsWith(".socket");
        }

        @Override
        public Process process() {
            return new Process(List.of(PROGRAM, "run", unit), Sorted.empty(), Optional.empty(), Optional.empty(),
                    Process.SIGTERM, List.of(PROGRAM, "stop", unit), new Readiness.Notified(0), Provision.usual());
        }

        @Override
        public boolean serves() {
            return true;
        }

        @Override
        public boolean outlivesProcesses() {
            return true;
        }

        @Override
        public String type() {
            return "systemd_unit";
        }
    }
}
