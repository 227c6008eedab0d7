package io.fci.core.state;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Something on a node's machine without which it cannot run a group. In which networks it is, is told in another way: [Foreign].
///
/// @param name as it was specified: a path, a user, an interface, a limit
public record Need(Kind kind, String name) implements Comparable<Need> {
    private static final Comparator<Need> ORDER = Comparator.comparing(Need::kind).thenComparing(Need::name);

    /// What it is, in the order in which a start would miss it.
    public enum Kind {
        /// What a file system lies on, as `mount` takes it: a path, or the likes of `UUID=...`.
        DEVICE,
        /// A user by name or number.
        USER,
        /// A file that can be executed.
        PROGRAM,
        /// A service of systemd that FCI alone starts.
        UNIT,
        /// Such a service that nobody else has started.
        IDLE_UNIT,
        /// Where a process works.
        DIRECTORY,
        /// One that may not be missing.
        ENVIRONMENT_FILE,
        /// `memory_max` or `pids_max`: not every machine can keep them.
        LIMIT,
        /// A network interface by its name.
        INTERFACE,
        /// A TCP port on which nobody else listens, behind its address and a colon.
        PORT
    }

    /// All that has to be there before the group is online: not of what it can do without.
    ///
    /// @param spec whose dependencies form no cycle
    public static SortedSet<Need> of(GroupSpec spec) {
        var needs = new TreeSet<Need>();
        for (var resource : spec.resources()) {
            var its = Stream.concat(of(resource.kind()).stream(), ports(spec, resource)).toList();
            if (!its.isEmpty() && !isDispensable(spec, resource) ) {
                its.stream().filter(need -> !(need.canBeMade() && followsAProgram(spec, resource))).forEach(needs::add);
            }
        }
        // What lies on a file system of the group is where that is mounted, and cannot be anywhere else.
        var mounted = spec.resources().stream()
                .flatMap(r -> r.kind() instanceof ResourceKind.Program program ? program.mounts().stream() : Stream.of())
                .toList();
        needs.removeIf(need -> mounted.stream().anyMatch(directory -> (need.name() + "/").startsWith(directory + "/")));
        return needs;
    }

    /// A service listens where its checks ask. Those of other programs may well ask something that the node runs by itself.
    public static Stream<Need> ports(GroupSpec spec, ResourceSpec resource) {
        if (resource.kind() instanceof ResourceKind.Address address) {
            return address.clients().probePort().stream().mapToObj(number -> port(address.ip(), number));
        }
        if (!(resource.kind() instanceof ResourceKind.Program program && program.serves())) {
            return Stream.of();
        }
        return resource.checks().stream().flatMap(check -> check.port().stream()).map(port -> port(
                port.address().or(() -> spec.ips().stream().findFirst()).orElse("127.0.0.1"), port.number()));
    }

    private static Need port(String address, int number) {
        return new Need(Kind.PORT, address + ":" + number);
    }

    /// Its failure moves nobody, or something else serves in its place.
    private static boolean isDispensable(GroupSpec spec, ResourceSpec resource) {
        if (resource.policy().onFailure() == ResourcePolicy.OnFailure.STAY_FAILED) {
            return true;
        }
        var dependencies = Dependencies.of(spec.resources());
        return !dependencies.isTopLevel(resource.name())
                && dependencies.lostWith(new TreeSet<>(List.of(resource.name()))).size() == 1;
    }

    /// Whether a program that starts earlier may be what makes it: that activates a volume, mounts something, or fetches a secret.
    private boolean canBeMade() {
        return switch (kind) {
            case DEVICE, DIRECTORY, ENVIRONMENT_FILE -> true;
            case PROGRAM -> Stream.of("/usr/", "/bin/", "/sbin/").noneMatch(name::startsWith);
            case USER, UNIT, IDLE_UNIT, LIMIT, INTERFACE, PORT -> false;
        };
    }

    private static boolean followsAProgram(GroupSpec spec, ResourceSpec resource) {
        return Dependencies.of(spec.resources()).providers(resource.name())
                .stream().flatMap(name -> spec.resource(name).stream()).map(ResourceSpec::kind)
                .anyMatch(kind -> kind instanceof ResourceKind.Program && !(kind instanceof FileSystem));
    }

    /// Of one resource.
    public static List<Need> of(ResourceKind kind) {
        return switch (kind) {
            case FileSystem system -> system.isOnDevice()
                    ? List.of(new Need(Kind.DEVICE, system.device()))
                    : List.of();
            case ResourceKind.SystemdUnit service -> List.of(new Need(Kind.UNIT, service.unit()),
new Need(Kind.IDLE_UNIT, service.unit()));
            case ResourceKind.Program program -> of(program.process());
            case ResourceKind.Address address -> Stream
                    .concat(address.iface().filter(name -> !Networks.isNetwork(name)).stream(),
                            address.routing().routes().stream().flatMap(route -> route.iface().stream()))
                    .distinct().map(name -> new Need(Kind.INTERFACE, name)).toList();
            case ResourceKind.Ipv6Tunnel _,ResourceKind.NetworkName _,Replicated _ -> List.of();
        };
    }

    private static List<Need> of(ResourceKind.Process process) {
        var provision = process.provision();
        return Stream.of(process.user().map(name -> new Need(Kind.USER, name)).stream(),
                // One without a directory comes with the daemon.
                Stream.of(process.command().getFirst()).filter(program -> program.startsWith("/"))
                        .map(program -> new Need(Kind.PROGRAM, program)),
                process.workingDirectory().map(path -> new Need(Kind.DIRECTORY, path)).stream(),
                provision.environmentFiles().stream().filter(path -> !path.startsWith("-"))
                        .map(path -> new Need(Kind.ENVIRONMENT_FILE, path)),
                limit("memory_max", provision.memoryMax().isPresent()).stream(),
                limit("pids_max", provision.pidsMax().isPresent()).stream()).flatMap(s -> s).toList();
    }

    /// Whether the group takes it for itself while it runs, so that its owner cannot lack it.
    public boolean isOccupied() {
        return kind == Kind.PORT || kind == Kind.IDLE_UNIT;
    }

    /// Whether its machine has to start a program to look for it.
    public boolean isCostly() {
        return kind == Kind.DEVICE && !name.startsWith("/");
    }

    private static Optional<Need> limit(String name, boolean wanted) {
        return wanted ? Optional.of(new Need(Kind.LIMIT, name)) : Optional.empty();
    }

    @Override
    public int compareTo(Need other) {
        return ORDER.compare(this, other);
    }
}
