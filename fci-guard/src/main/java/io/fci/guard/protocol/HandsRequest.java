package io.fci.guard.protocol;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/// What a daemon asks its guard to do. Everything but [Adopt], [TakeOver], [Probe], [Look], [Need] and [Left] is done in the name of a [Claim], which is checked
/// right before each system call that changes the world.
public sealed interface HandsRequest {
    /// The daemon has applied this guard's GuardUp: `incarnation` is this node's from now on, `acceptorIncarnation` the
    /// guard's as an acceptor (0: this node is no acceptor), and `roster` is from a state that contains that entry.
    record Adopt(UUID guard, long incarnation, long acceptorIncarnation, GuardRoster roster) implements HandsRequest {
        public Adopt {

            if (incarnation <= 0 || acceptorIncarnation < 0) {
                throw new IllegalArgumentException(
                        "incarnation " + incarnation + " or acceptor incarnation " + acceptorIncarnation);
            }
        }
    }

    /// Asks the wire whether somebody has the address; changes nothing, so it needs no claim.
    record Probe(InetAddress address, int prefix, Optional<String> interfaceName) implements HandsRequest {
        public Probe {
            place(address, prefix, interfaceName);
        }
    }

    /// Asks where this node sees an address: the wire, and what the kernel remembers; changes nothing.
    record Look(InetAddress address, int prefix, Optional<String> interfaceName) implements HandsRequest {
        public Look {
            place(address, prefix, interfaceName);
        }
    }

    /// Asks whether this machine has something that a group needs; changes nothing. Refused with the fact `lacks` when it has not.
    ///
    /// @param kind what it is. A later daemon may ask for what this guard does not know: that is refused, too, without the fact
    record Need(String kind, String name) implements HandsRequest {
        public Need {
            noNul("name", name);
        }
    }

    /// Asks how long what runs for an ownership may still act; changes nothing.
    record Left(Claim claim) implements HandsRequest {}

    /// Probes a resource.
    record Inspect(ProbeRequest probe) implements HandsRequest {}

    /// What runs under the incarnation? Whatever an older daemon asked for is done or refused by then, and what no daemon called online is
    /// ended.
    ///
    /// @param from how many are known: an answer has limits
    record TakeOver(long incarnation, int from) implements HandsRequest {
        public TakeOver {
            if (from < 0) {
                throw new IllegalArgumentException("from " + from);
            }
        }
    }

    /// A request about one ownership of one group.
    sealed interface Claimed extends HandsRequest {
        Claim claim();
    }

    /// Creates the cgroup of this epoch. Repeated for an open epoch, it replaces the terms.
    record Open(Claim claim, GroupTerms terms) implements Claimed {
        public Open(Claim claim) {
            this(claim, GroupTerms.KILL_AT_EXPIRY);
        }
    }

    /// A request that starts one resource, and can be part of an [OpenAndStart].
    sealed interface Start extends Claimed {
        String resource();
    }

    /// Opens the epoch, then performs the starts in order until one is refused. Each step is authorised, held and
    /// cancelled like a request of its own. A start whose files do not answer at once is refused with BUSY.
    /// Answered with [HandsAnswer.Steps].
    ///
    /// @param searches run just before the first process starts. Unless all of them end at once and find nothing,
    ///        that start is refused with the fact [#NOT_ATTEMPTED]
    record OpenAndStart(Open open, List<Start> starts, List<ProbeRequest.FindProcess> searches) implements Claimed {
        public static final String NOT_ATTEMPTED = "not_attempted";

        public OpenAndStart(Open open, List<Start> starts) {
            this(open, starts, List.of());
        }

        public OpenAndStart {
            searches = List.copyOf(searches);
            starts = List.copyOf(starts);
            if (starts.stream().anyMatch(start -> !start.claim().equals(open.claim()))) {
                throw new IllegalArgumentException("a start belongs to another epoch than " + open.claim());
            }
        }

        @Override
        public Claim claim() {
            return open.claim();
        }
    }

    /// Starts the main process of a resource. `env` is the whole environment apart from PATH, which is always the
    /// system's unless given. `user`: a name or a numeric uid. Output is appended to the resource's bounded log.
    ///
    /// @param stopCommand asks the process to exit if the guard hands its group over; empty: it gets its signal. Unlike
    ///        the command of [Completed], it never runs after a kill
    record Spawn(Claim claim, String resource, List<String> argv, Map<String, String> env, Optional<String> user,
            Optional<String> directory, Beginning beginning, Terms terms, List<String> stopCommand) implements Start {
        public Spawn(Claim claim, String resource, List<String> argv, Map<String, String> env, Optional<String> user,
                Optional<String> directory, Beginning beginning, Terms terms) {
            this(claim, resource, argv, env, user, directory, beginning, terms, List.of());
        }

        /// Ready as soon as it runs.
        public Spawn(Claim claim, String resource, List<String> argv, Map<String, String> env, Optional<String> user,
                Optional<String> directory) {
            this(claim, resource, argv, env, user, directory, new Started(), Terms.usual());
        }

        public Spawn {
            NameShape.check("resource", resource);
            argv = List.copyOf(argv);
            env = Map.copyOf(env);
            if (argv.isEmpty() || argv.getFirst().isEmpty()) {
                throw new IllegalArgumentException("no command");
            }
            argv.forEach(argument -> noNul("argument", argument));
            stopCommand = List.copyOf(stopCommand);
            if (!stopCommand.isEmpty() && stopCommand.getFirst().isEmpty()) {
                throw new IllegalArgumentException("a stop command without a program");
            }
            stopCommand.forEach(argument -> noNul("argument", argument));
            env.forEach((name, value) -> {
                noNul("environment", value);
                if (name.isEmpty() || name.indexOf('=') >= 0 || name.indexOf('\0') >= 0) {
                    throw new IllegalArgumentException("environment name '" + name + "'");
                }
            });
            user.ifPresent(value -> NameShape.check("user", value));
            directory.ifPresent(value -> {
                noNul("directory", value);
                if (!value.startsWith("/")) {
                    throw new IllegalArgumentException("directory '" + value + "' is not absolute");
                }
            });
        }

        /// Another program of the resource, with the same user, environment and limits.
        public Spawn auxiliary(List<String> command) {
            return new Spawn(claim, resource, command, env, user, directory, new Started(), terms);
        }

        public Spawn withStopCommand(List<String> command) {
            return new Spawn(claim, resource, argv, env, user, directory, beginning, terms, command);
        }
    }

    /// What a process is given, and how much it may take.
    ///
    /// @param environmentFiles absolute paths, with a `-` in front of one that may be missing
    /// @param limits by the kernel's names in small letters, as `nofile`: `SOFT:HARD`, or one number for both; `infinity` is none
    /// @param memoryMax bytes for all its processes together; 0: no limit
    /// @param pidsMax processes and threads; 0: no limit
    record Terms(List<String> environmentFiles, Map<String, String> limits, OptionalInt nice, long memoryMax,
            long pidsMax) {
        private static final String LIMIT = "([0-9]{1,18}|infinity)(:([0-9]{1,18}|infinity))?";

        public Terms {
            environmentFiles = List.copyOf(environmentFiles);
            limits = Map.copyOf(limits);
            for (var file : environmentFiles) {
                noNul("environment file", file);
                if (!file.startsWith("/") && !file.startsWith("-/")) {
                    throw new IllegalArgumentException("environment file '" + file + "' is not absolute");
                }
            }
            limits.forEach((name, value) -> {
                if (!name.matches("[a-z]{1,16}") || !value.matches(LIMIT)) {
                    throw new IllegalArgumentException("limit " + name + " of '" + value + "'");
                }
            });
            if (memoryMax < 0 || pidsMax < 0) {
                throw new IllegalArgumentException("at most " + memoryMax + " bytes and " + pidsMax + " processes");
            }
        }

        public Terms withoutFiles() {
            return new Terms(List.of(), limits, nice, memoryMax, pidsMax);
        }

        /// What every service gets.
        public static Terms usual() {
            return new Terms(List.of(), Map.of(), OptionalInt.empty(), 0, 0);
        }
    }

    /// How it is known that a started process is ready.
    sealed interface Beginning {}

    /// It is as soon as it runs.
    record Started() implements Beginning {}

    /// Its program says so, on the socket that it finds in NOTIFY_SOCKET.
    ///
    /// @param watchdogMillis within which it has to say again and again that it lives; 0: it need not
    record Notified(long watchdogMillis) implements Beginning {
        public Notified {
            if (watchdogMillis < 0) {
                throw new IllegalArgumentException("a watchdog of " + watchdogMillis + " ms");
            }
        }
    }

    /// It ends with 0 and leaves one in the background, which is the main process from then on.
    ///
    /// @param pidFile absolute path of the file that says which one, also later, when that has ended and left a successor; empty: the only
    ///        one that is left
    record Forked(Optional<String> pidFile) implements Beginning {
        public Forked {
            pidFile.ifPresent(file -> {
                noNul("pid file", file);
                if (!file.startsWith("/")) {
                    throw new IllegalArgumentException("pid file '" + file + "' is not absolute");
                }
            });
        }
    }

    /// It ends with 0 when its work is done, and the resource stays until it is stopped: nothing of it has to run.
    ///
    /// @param undo program that takes back what was done, in the same environment, and may be run again; empty: a kill is enough
    /// @param undoMillis how long that may take when this guard has to do it by itself
    record Completed(List<String> undo, int undoMillis) implements Beginning {
        public Completed {
            undo = List.copyOf(undo);
            undo.forEach(argument -> noNul("argument", argument));
            if (undoMillis < 1) {
                throw new IllegalArgumentException("a limit of " + undoMillis + " ms");
            }
        }
    }

    /// Its program looks after something that runs elsewhere on this machine, a unit of the service manager. It says when that is ready, as
    /// [Notified], and ends when that does.
    ///
    /// @param undo as of [Completed]: ends what it looks after
    record Attending(List<String> undo, int undoMillis) implements Beginning {
        public Attending {
            undo = List.copyOf(undo);
            undo.forEach(argument -> noNul("argument", argument));
            if (undo.isEmpty() || undoMillis < 1) {
                throw new IllegalArgumentException("nothing that ends it within " + undoMillis + " ms");
            }
        }
    }

    /// Takes back what the program of a resource did that was started as [Completed] or [Attending], which is killed before unless its work is
    /// done. Answered when that has ended, or at once when there is
    /// nothing to take back.
    record Undo(Claim claim, String resource, int limitMillis) implements Claimed {
        public Undo {
            NameShape.check("resource", resource);
            if (limitMillis < 1) {
                throw new IllegalArgumentException("a limit of " + limitMillis + " ms");
            }
        }
    }

    /// Asks how a process is that was not ready as soon as it ran. Answered when it is ready, or when the time is up.
    record Listen(Claim claim, String resource, int limitMillis) implements Claimed {
        public Listen {
            NameShape.check("resource", resource);
        }
    }

    /// What a process printed, to be told without the secrets that it knows. Answered with [HandsAnswer.Said].
    record Hide(Claim claim, String resource, String text) implements Claimed {
        public Hide {
            NameShape.check("resource", resource);
        }
    }

    /// Runs a program that looks whether a resource is well, beside its main process. Answered when it has ended, which it has at the latest
    /// when its time is up.
    record Examine(Spawn program, int limitMillis) implements Claimed {
        public Examine {
            if (limitMillis < 1) {
                throw new IllegalArgumentException("a limit of " + limitMillis + " ms");
            }
        }

        @Override
        public Claim claim() {
            return program.claim();
        }
    }

    /// Sends a signal to the main process of a resource.
    record Signal(Claim claim, String resource, int signo) implements Claimed {
        public Signal {
            NameShape.check("resource", resource);
            if (signo < 1 || signo > 64) {
                throw new IllegalArgumentException("signal " + signo + " is not within 1 to 64");
            }
        }
    }

    /// Freezes and kills every process of a resource, without waiting for their exit. A [Kill] must follow before the
    /// resource starts again.
    record Halt(Claim claim, String resource) implements Claimed {
        public Halt {
            NameShape.check("resource", resource);
        }
    }

    /// Kills every process of a resource and waits until none is left.
    record Kill(Claim claim, String resource) implements Claimed {
        public Kill {
            NameShape.check("resource", resource);
        }
    }

    /// Adds an address (always as a host address) to the interface that is in its network, `prefix` long, and announces
    /// it `announceCount` times: at once, and then with pauses that double, the first `announceIntervalMillis` long. With
    /// `probe` it first asks the wire whether somebody else has it.
    ///
    /// @param interfaceName or a network that the interface is in ("10.78.0.0/24")
    record AddAddress(Claim claim, String resource, InetAddress address, int prefix, Optional<String> interfaceName,
            boolean probe, int announceCount, int announceIntervalMillis) implements Start {
        public AddAddress {
            NameShape.check("resource", resource);
            place(address, prefix, interfaceName);
            if (announceCount < 0 || announceCount > 100 || announceIntervalMillis < 10
                    || announceIntervalMillis > 60_000) {
                throw new IllegalArgumentException("0 to 100 announcements, the second after 10 to 60000 ms, not "
                        + announceCount + ", after " + announceIntervalMillis + " ms");
            }
        }
    }

    /// Adds the routes of an address of the resource, or brings them up to date. They go with the address. The answer
    /// is `Checked`: false if a route had been lost and was restored.
    record SetRoutes(Claim claim, String resource, RouteSet routes) implements Claimed {
        public SetRoutes {
            NameShape.check("resource", resource);
        }
    }

    /// Opens the probe port of an address of the resource, there and on the node's own addresses. It closes with the
    /// address, and repeating the request verifies it. Refused with SYSTEM if it cannot listen on `address`. The answer
    /// is [HandsAnswer.Said]: not well, with the reason, if it cannot listen on one of `nodeAddresses`.
    record OpenProbePort(Claim claim, String resource, InetAddress address, int port,
            List<InetAddress> nodeAddresses) implements Claimed {
        public OpenProbePort {
            NameShape.check("resource", resource);
            nodeAddresses = List.copyOf(nodeAddresses);
            if (port < 1 || port > 65_535) {
                throw new IllegalArgumentException("port " + port + " is not within 1 to 65535");
            }
        }
    }

    /// Removes an address. With `reset` it ends the TCP connections to it right before, whoever serves them, so that both sides see
    /// a reset: afterwards none would reach the clients.
    record RemoveAddress(Claim claim, String resource, InetAddress address, boolean reset) implements Claimed {
        public RemoveAddress {
            NameShape.check("resource", resource);
        }
    }

    /// Whether the address is on this node, read from the kernel. Refused with NO_INTERFACE when it is on an interface over which
    /// nobody reaches it.
    record CheckAddress(Claim claim, String resource, InetAddress address) implements Claimed {
        public CheckAddress {
            NameShape.check("resource", resource);
        }
    }

    /// The node is to fence itself because something of the resource is there although it was killed: see [Kill] and
    /// [RemoveAddress]. The guard looks itself before it does.
    record Fence(Claim claim, String resource) implements Claimed {
        public Fence {
            NameShape.check("resource", resource);
        }
    }

    /// Asks the wire whether somebody else has an address that the resource has here.
    record ConfirmAddress(Claim claim, String resource, InetAddress address) implements Claimed {
        public ConfirmAddress {
            NameShape.check("resource", resource);
        }
    }

    /// Tells everyone on the link once more that an address of the resource is here.
    record Announce(Claim claim, String resource, InetAddress address) implements Claimed {
        public Announce {
            NameShape.check("resource", resource);
        }
    }

    /// Makes the peers of connections that an earlier owner had notice that they are over: each gets an acknowledgement that
    /// fits into no connection, answers with what it believes, and is told by the kernel that there is no such connection.
    ///
    /// @param peers at most [#MOST_PEERS]
    record Tickle(Claim claim, String resource, InetAddress address, List<Peer> peers) implements Claimed {
        public static final int MOST_PEERS = 1_000;

        /// @param port of the address; 0, as `remotePort`: no connection is known, and the machine learns only where the address is
        public record Peer(int port, InetAddress remote, int remotePort) {
            public Peer {
                if (port < 0 || port > 65_535 || remotePort < 0 || remotePort > 65_535
                        || port == 0 != (remotePort == 0)) {
                    throw new IllegalArgumentException("ports " + port + " and " + remotePort);
                }
            }
        }

        public Tickle {
            NameShape.check("resource", resource);
            peers = List.copyOf(peers);
            if (peers.size() > MOST_PEERS) {
                throw new IllegalArgumentException(peers.size() + " peers, at most " + MOST_PEERS + " at once");
            }
            for (var peer : peers) {
                if (peer.remote().getAddress().length != address.getAddress().length) {
                    throw new IllegalArgumentException(peer.remote().getHostAddress() + " cannot speak to "
                            + address.getHostAddress());
                }
            }
        }
    }

    /// Makes an IPv6 tunnel that begins at an IPv4 address of this node, puts the IPv6 address that belongs to it on it, and
    /// starts the process that carries its packets as the main process of the resource. [RemoveAddress] and [Kill] undo it.
    ///
    /// @param router IPv4 address of who takes what goes to no other end of such tunnels; empty: that goes nowhere
    record OpenTunnel(Claim claim, String resource, Tunnelled how, InetAddress local, InetAddress address,
            Optional<InetAddress> router) implements Claimed {
        public OpenTunnel {
            NameShape.check("resource", resource);
            if (local.getAddress().length != 4 || address.getAddress().length != 16
                    || router.filter(r -> r.getAddress().length != 4).isPresent()) {
                throw new IllegalArgumentException("a tunnel of " + address.getHostAddress() + " from "
                        + local.getHostAddress() + " with router " + router.map(InetAddress::getHostAddress));
            }
        }
    }

    /// Verifies that nothing of this epoch is left, removes its place, and never does anything for it again.
    record Close(Claim claim) implements Claimed {}

    private static void place(InetAddress address, int prefix, Optional<String> interfaceName) {
        requireLength(address, prefix);
        interfaceName.ifPresent(name -> {
            int slash = name.indexOf('/');
            if (slash > 0 && name.substring(slash + 1).matches("[0-9]{1,3}")) {
                requireLength(InetAddress.ofLiteral(name.substring(0, slash)),
                        Integer.parseInt(name.substring(slash + 1)));
            } else if (!name.matches("[^/\\s\\x00]{1,15}")) {
                throw new IllegalArgumentException("interface '" + name + "'");
            }
        });
    }

    private static void requireLength(InetAddress address, int prefix) {
        if (prefix < 1 || prefix > address.getAddress().length * 8) {
            throw new IllegalArgumentException("prefix length " + prefix + " of " + address.getHostAddress());
        }
    }

    private static void noNul(String what, String value) {
        if (value.indexOf('\0') >= 0) {
            throw new IllegalArgumentException(what + " with a NUL");
        }
    }
}
