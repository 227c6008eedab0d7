package io.fci.core.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A resource as configured.
///
/// @param checks all of them have to be passed before it counts as online, and from then on
public record ResourceSpec(ResourceName name, List<AnyOf> dependsOn, ResourcePolicy policy, ResourceKind kind,
        List<HealthCheck> checks, ProbeMethod.Setting probe) {
    /// So often it is looked whether a process still says that it lives, within the time in which it has to.
    private static final int LOOKS = 4;
    private static final long LEAST_PAUSE = 100;
    /// For so long its word is awaited at once: other checks have their turn then.
    private static final long MOST_WAIT = 1_000;

    public ResourceSpec {
        dependsOn = List.copyOf(dependsOn);
        checks = List.copyOf(checks);
    }

    public ResourceSpec(ResourceName name, List<AnyOf> dependsOn, ResourcePolicy policy, ResourceKind kind,
            List<HealthCheck> checks) {
        this(name, dependsOn, policy, kind, checks, ProbeMethod.Setting.AUTOMATIC);
    }

    public ResourceSpec(ResourceName name, List<AnyOf> dependsOn, ResourcePolicy policy, ResourceKind kind) {
        this(name, dependsOn, policy, kind, List.of());
    }

    /// What every node has to know before it can be told of it; empty: the first release understands it.
    Optional<Feature> needs() {
        if (kind instanceof ResourceKind.SystemdUnit unit && unit.isTrigger()) {
            return Optional.of(Feature.TRIGGER_UNITS);
        }
        if (kind instanceof OcfAgent ocf && ocf.safeWithoutFencing()) {
            return Optional.of(Feature.STORAGE_RULES);
        }
        if (probe != ProbeMethod.Setting.AUTOMATIC) {
            return Optional.of(Feature.ACTIVITY_PROBES);
        }
        if (kind instanceof ResourceKind.Program program
                && !(program instanceof ResourceKind.Process process && process.isPlain())) {
            return Optional.of(Feature.SERVICES);
        }
        return checks.isEmpty() ? Optional.empty() : Optional.of(Feature.HEALTH_CHECKS);
    }

    /// What is asked of it while it runs: what it says itself, and its checks.
    public List<HealthCheck> asked() {
        if (!(kind instanceof ResourceKind.Program program)) {
            return checks;
        }
        var all = new ArrayList<HealthCheck>();
        itself(program.process().readiness()).ifPresent(all::add);
        all.addAll(program.ownChecks(policy));
        all.addAll(checks);
        return List.copyOf(all);
    }

    private Optional<HealthCheck> itself(Readiness readiness) {
        return switch (readiness) {
            case Readiness.Started() -> Optional.empty();
            case Readiness.Notified(var watchdog) -> Optional.of(new HealthCheck(new HealthCheck.Itself(), watchdog > 0
                    ? Math.clamp(watchdog / LOOKS, LEAST_PAUSE, MOST_WAIT)
                    : policy.checkIntervalMillis(), MOST_WAIT, 1, 0));
            case Readiness.Forked _,Readiness.Completed _ -> Optional.of(new HealthCheck(new HealthCheck.Itself(),
                    policy.checkIntervalMillis(), MOST_WAIT, 1, 0));
        };
    }

    /// With what is asked of it and with its place among the others; what it is was specified by another one.
    ResourceSpec as(ResourceSpec other) {
        return new ResourceSpec(name, dependsOn, policy, other.kind, other.checks, probe);
    }

    /// One clause of a dependency expression: at least one of these is online. All clauses of a resource must hold
    /// (an AND of ORs; WSFC's dependency expressions in conjunctive form).
    public record AnyOf(List<ResourceName> members) {
        public AnyOf {
            members = List.copyOf(members);
        }
    }
}
