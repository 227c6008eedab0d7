package io.fci.core.state;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A check that every possible owner runs against itself.
///
/// @param failures consecutive failed checks before the node fails
/// @param passes consecutive successful checks before a failing node passes
/// @param strict a failing owner stops the group even if no other node can take it
/// @param name replaces the description of the target
/// @param weight above 0 for a preference: a failing node stays eligible, and ranks lower by this much
public record NodeRequirement(Target target, long intervalMillis, long timeoutMillis, int failures, int passes,
        boolean strict, Optional<String> name, int weight) implements GroupRequirement, Comparable<NodeRequirement> {
    public static final long INTERVAL_MILLIS = 1_000;
    public static final int PASSES = 2;
    private static final int MAX_DESCRIPTION = 120;
    private static final Comparator<NodeRequirement> ORDER = Comparator
            .comparing(NodeRequirement::sortKey, Arrays::compare).thenComparingLong(NodeRequirement::intervalMillis)
            .thenComparingLong(NodeRequirement::timeoutMillis).thenComparingInt(NodeRequirement::failures)
            .thenComparingInt(NodeRequirement::passes).thenComparing(NodeRequirement::strict)
            .thenComparing(requirement -> requirement.name().orElse("")).thenComparingInt(NodeRequirement::weight);

    /// Without a name or a weight.
    public NodeRequirement(Target target, long intervalMillis, long timeoutMillis, int failures, int passes,
            boolean strict) {
        this(target, intervalMillis, timeoutMillis, failures, passes, strict, Optional.empty(), 0);
    }

    public boolean isPreference() {
        return weight > 0;
    }

    /// What is checked.
    public sealed interface Target {}

    /// A TCP, HTTP or gRPC check. A port without an address is on 127.0.0.1.
    public record Endpoint(HealthCheck.Way way) implements Target {
        public Endpoint {
            if (way instanceof HealthCheck.Exec || way instanceof HealthCheck.Itself) {
                throw new IllegalArgumentException("an endpoint is checked over TCP, HTTP or gRPC");
            }
        }

        /// As a health check without timing, for code that handles both.
        public HealthCheck asCheck() {
            return new HealthCheck(way, 0, 0, 0, 0);
        }
    }

    /// @param user empty: root
    public record Program(List<String> command, Optional<String> user) implements Target {
        public Program {
            command = List.copyOf(command);
            if (command.isEmpty()) {
                throw new IllegalArgumentException("the command is empty");
            }
        }
    }

    public record ActiveUnit(String unit) implements Target {}

    public record Link(String name) implements Target {}

    public record Gateway(String ip) implements Target {}

    @Override
    public String description() {
        var text = switch (target) {
            case Endpoint(HealthCheck.Http http) ->
                (http.tls() ? "https:" : "http:") + http.port().number() + http.pathWithoutQuery();
            case Endpoint(HealthCheck.Grpc grpc) ->
                "grpc:" + grpc.port().number() + (grpc.service().isEmpty() ? "" : "/" + grpc.service());
            case Endpoint tcp -> "tcp:" + tcp.asCheck().port().orElseThrow().number();
            case Program program -> "exec:" + program.command().getFirst();
            case ActiveUnit(var unit) -> "unit:" + unit;
            case Link(var name) -> "link:" + name;
            case Gateway(var ip) -> "gateway:" + ip;
        };
        return RequirementResult.line(name.orElse(text), MAX_DESCRIPTION);
    }

    /// For sorted collections on one node. No replicated rule may depend on this order.
    @Override
    public int compareTo(NodeRequirement other) {
        return equals(other) ? 0 : ORDER.compare(this, other);
    }

    /// The text of a list does not show where its elements end, so arguments are compared one by one.
    private String[] sortKey() {
        return target instanceof Program(var command, var user)
                ? Stream.concat(Stream.of(user.toString()), command.stream()).toArray(String[]::new)
                : new String[]{target.toString()};
    }
}
