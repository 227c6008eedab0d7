package io.fci.core.state;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The size of stored data. Replicated rules depend on these numbers, so changing how an existing field is counted
/// needs a new [Feature].
///
/// @param bytes UTF-8 text, plus allowances for framing and numeric fields
/// @param values strings and other small objects; each costs heap however short it is
public record Footprint(long bytes, long values) {
    public static final Footprint ZERO = new Footprint(0, 0);

    private static final Footprint GROUP = new Footprint(256, 8);
    private static final Footprint RESOURCE = new Footprint(96, 8);
    private static final Footprint RECORD = new Footprint(40, 2);
    /// Every result counts with the longest texts, so that a failure on all nodes does not grow the state beyond the quota.
    private static final Footprint RESULT = new Footprint(40 + 2 * RequirementResult.Failure.MAX_LENGTH, 6);
    /// The reports of the copies, at their longest.
    private static final Footprint COPIES = new Footprint(Replicated.MAX_COPIES * 1_024, Replicated.MAX_COPIES * 16);
    private static final int FRAMING_BYTES = 4;
    private static final int HEAP_BYTES_PER_VALUE = 64;

    public Footprint plus(Footprint other) {
        return new Footprint(bytes + other.bytes, values + other.values);
    }

    public Footprint minus(Footprint other) {
        return new Footprint(bytes - other.bytes, values - other.values);
    }

    /// An estimate, for node-local caches and queues.
    public long heapBytes() {
        return bytes + values * HEAP_BYTES_PER_VALUE;
    }

    /// What a client submits.
    public static Footprint of(GroupSpec spec, Map<String, String> labels) {
        return GROUP.plus(text(spec.description())).plus(entries(labels)).plus(texts(spec.apart().keys()))
                .plus(sum(spec.possibleNodes(), node -> text(node.value())))
                .plus(sum(spec.preferredNodes(), node -> text(node.value())))
                .plus(sum(spec.resources(), Footprint::resource)).plus(sum(spec.requires(), Footprint::requirement));
    }

    /// What a stored group counts against the [Quota].
    public static Footprint of(Group group) {
        return of(group.spec(), group.labels()).plus(sum(group.former().values(), Footprint::resource))
                .plus(sum(group.lacks().values(), lacks -> sum(lacks, Footprint::lack)))
                .plus(sum(group.requirements().results().values(), results -> sum(results.values(), _ -> RESULT)))
                .plus(sum(group.holds().maintained().values(), hold -> optional(hold.reason())))
                .plus(sum(group.holds().locked().values(), hold -> optional(hold.reason())));
    }

    /// Whether two versions of a group share everything that is counted. Takes constant time, so that status reports
    /// and failovers do not pay for the size of a specification.
    @SuppressWarnings("ReferenceEquality")
    static boolean isShared(Group one, Group other) {
        return one.spec() == other.spec() && one.labels() == other.labels() && one.holds() == other.holds()
                && (one.former() == other.former() || one.former().isEmpty() && other.former().isEmpty())
                && one.lacks() == other.lacks() && (one.spec().requires().isEmpty()
                        || one.requirements().results() == other.requirements().results());
    }

    public static Footprint of(Operation operation) {
        return GROUP.plus(message(operation.message()))
                .plus(operation.progress() instanceof Operation.Progress.Failed(var why) ? message(why) : ZERO)
                .plus(sum(operation.steps(),
                        step -> RECORD.plus(text(step.target())).plus(step.failure()
                                .filter(why -> !why.equals(Message.none())).map(Footprint::message).orElse(ZERO))));
    }

    public static Footprint of(List<Fencing.Device> devices) {
        return sum(devices, device -> RESOURCE.plus(text(device.id())).plus(text(device.agent()))
                .plus(entries(device.parameters())).plus(sum(device.runOn(), node -> text(node.value()))));
    }

    private static Footprint message(Message message) {
        return switch (message) {
            case Message.Text(var text) -> text(text);
            case Message.Coded(var code, var arguments) -> text(code).plus(sum(arguments, Footprint::message));
        };
    }

    private static Footprint requirement(GroupRequirement requirement) {
        return RECORD.plus(switch (requirement) {
            case GroupRequirement.OnlineGroup(var group, _) -> text(group.value());
            case NodeRequirement check -> optional(check.name()).plus(switch (check.target()) {
                case NodeRequirement.Endpoint endpoint -> check(endpoint.asCheck())
                        .plus(endpoint.way() instanceof HealthCheck.Grpc grpc ? optional(grpc.host()) : ZERO);
                case NodeRequirement.Program(var command, var user) -> texts(command).plus(optional(user));
                case NodeRequirement.ActiveUnit(var unit) -> text(unit);
                case NodeRequirement.Link(var name) -> text(name);
                case NodeRequirement.Gateway(var ip) -> text(ip);
            });
        });
    }

    /// Includes its entry in the index of [GroupTable].
    private static Footprint route(AddressRoute route) {
        return RESOURCE.plus(text(route.destination())).plus(optional(route.gateway())).plus(optional(route.iface()));
    }

    private static Footprint lack(Lack lack) {
        return text(lack.need().name()).plus(text(lack.words()));
    }

    private static Footprint resource(ResourceSpec resource) {
        return RESOURCE.plus(text(resource.name().value())).plus(kind(resource.kind()))
                .plus(scalars(resource.dependsOn()))
                .plus(sum(resource.dependsOn(), clause -> sum(clause.members(), member -> text(member.value()))))
                .plus(sum(resource.checks(), Footprint::check));
    }

    private static Footprint kind(ResourceKind kind) {
        return switch (kind) {
            case ResourceKind.Address address -> text(address.ip()).plus(optional(address.iface()))
                    .plus(sum(address.routing().routes(), Footprint::route));
            case ResourceKind.Ipv6Tunnel tunnel ->
                text(tunnel.from().value()).plus(optional(tunnel.prefix())).plus(optional(tunnel.router()));
            // Each name also has an entry in the index of GroupTable.
            case ResourceKind.NetworkName name -> sum(name.names(), fqdn -> RECORD.plus(text(fqdn)));
            case ResourceKind.Process process -> process(process);
            case ResourceKind.SystemdUnit unit -> text(unit.unit());
            case Replicated replicated ->
                COPIES.plus(process(replicated.engine().copy())).plus(texts(replicated.settings().texts()));
            case OcfAgent ocf -> text(ocf.agent()).plus(entries(ocf.parameters())).plus(texts(ocf.environmentFiles()))
                    .plus(sum(ocf.deepMonitors(), _ -> RECORD));
            case FileSystem mount -> texts(List.of(mount.device(), mount.directory(), mount.format(), mount.options()));
        };
    }

    private static Footprint process(ResourceKind.Process process) {
        return texts(process.command()).plus(texts(process.stopCommand())).plus(entries(process.environment()))
                .plus(optional(process.user())).plus(optional(process.workingDirectory()))
                .plus(texts(process.provision().environmentFiles())).plus(entries(process.provision().limits()))
                .plus(process.readiness() instanceof Readiness.Forked forked ? optional(forked.pidFile()) : ZERO);
    }

    private static Footprint check(HealthCheck check) {
        return RECORD.plus(optional(check.port().flatMap(HealthCheck.Port::address))).plus(switch (check.way()) {
            case HealthCheck.Http http -> text(http.path()).plus(optional(http.host())).plus(scalars(http.statuses()));
            case HealthCheck.Grpc grpc -> optional(grpc.service());
            case HealthCheck.Exec exec -> texts(exec.command());
            case HealthCheck.Tcp _,HealthCheck.Itself _ -> ZERO;
        });
    }

    private static Footprint scalars(Collection<?> items) {
        return new Footprint((long) FRAMING_BYTES * items.size(), items.size());
    }

    private static Footprint entries(Map<String, String> map) {
        return sum(map.entrySet(), entry -> text(entry.getKey()).plus(text(entry.getValue())));
    }

    private static Footprint texts(Collection<String> texts) {
        return sum(texts, Footprint::text);
    }

    private static Footprint optional(Optional<String> text) {
        return optional(text.orElse(""));
    }

    private static Footprint optional(String text) {
        return text.isEmpty() ? ZERO : text(text);
    }

    private static Footprint text(String text) {
        long bytes = FRAMING_BYTES + (long) text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                bytes += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
            }
        }
        return new Footprint(bytes, 1);
    }

    private static <T> Footprint sum(Collection<T> items, Function<T, Footprint> size) {
        var total = ZERO;
        for (var item : items) {
            total = total.plus(size.apply(item));
        }
        return total;
    }
}
