package io.fci.core.validate;

import io.fci.core.validate.CheckResult.Verdict;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The checks, in the order of a report. Scripts depend on the IDs, so they never change.
public enum CheckId {
    // @formatter:off
    QUORUM("cluster.quorum", Source.STATE),
    TOLERANCE("cluster.tolerance", Source.STATE),
    VERSIONS("cluster.versions", Source.STATE),
    FEATURE_LEVEL("cluster.feature-level", Source.STATE),
    SETTINGS("cluster.settings", Source.ALL_NODES),
    SUSPEND_LIMIT("cluster.suspend-limit", Source.STATE),
    REACHABLE("node.reachable", Source.ALL_NODES),
    HEALTH("node.health", Source.STATE),
    REAL_TIME("node.real-time", Source.NODE),
    STALLS("node.stalls", Source.NODE),
    CERTIFICATES("node.certificates", Source.NODE),
    DNS("node.dns", Source.NODE),
    API_PORT("network.api", Source.PATH),
    RAFT_PORT("network.raft", Source.PATH),
    LEASE_PORT("network.lease", Source.PATH),
    LOSS("network.loss", Source.PATH),
    LATENCY("network.latency", Source.PATH),
    MTU("network.mtu", Source.PATH),
    CLOCK_OFFSET("clock.offset", Source.PATH),
    CLOCK_RATE("clock.rate", Source.PATH),
    FSYNC("disk.fsync", Source.NODE),
    DISK_SPACE("disk.space", Source.NODE),
    FENCING_DEVICE("fencing.device", Source.NODE),
    WATCHDOG("fencing.watchdog", Source.NODE),
    FENCING_POLICY("fencing.policy", Source.ALL_NODES),
    STANDBY("group.standby", Source.STATE);
    // @formatter:on

    /// What a check is judged from: the state of the contacted node, the reports of all nodes together, a node's
    /// measurement of itself, or its measurement of the path to a peer.
    public enum Source {
        STATE, ALL_NODES, NODE, PATH
    }

    private final String id;
    private final Source source;

    CheckId(String id, Source source) {
        this.id = id;
        this.source = source;
    }

    public String id() {
        return id;
    }

    public Source source() {
        return source;
    }

    public static Optional<CheckId> of(String id) {
        return Stream.of(values()).filter(check -> check.id.equals(id)).findFirst();
    }

    /// A selection that needs the nodes includes [#REACHABLE], so that it fails if one cannot be measured.
    ///
    /// @param names IDs or categories; empty: all checks
    /// @throws IllegalArgumentException if a name matches no check
    public static Set<CheckId> select(Collection<String> names) {
        var selected = names.isEmpty() ? EnumSet.allOf(CheckId.class) : EnumSet.noneOf(CheckId.class);
        for (var name : names) {
            var matches = Stream.of(values()).filter(check -> check.id.equals(name) || check.id.startsWith(name + "."))
                    .toList();
            if (matches.isEmpty()) {
                throw new IllegalArgumentException("there is no check '" + CheckResult.shorten(name, 40)
                        + "'; give a category such as network, or one of "
                        + Stream.of(values()).map(CheckId::id).collect(Collectors.joining(", ")));
            }
            selected.addAll(matches);
        }
        if (selected.stream().anyMatch(check -> check.source != Source.STATE)) {
            selected.add(REACHABLE);
        }
        return selected;
    }

    /// @param remedy dropped for a pass
    public CheckResult result(Verdict verdict, Object subject, String message, String remedy) {
        return new CheckResult(this, subject.toString(), verdict, message, Optional.empty(),
                verdict == Verdict.PASS ? "" : remedy);
    }

    public CheckResult pass(Object subject, String message) {
        return result(Verdict.PASS, subject, message, "");
    }

    public CheckResult warning(Object subject, String message, String remedy) {
        return result(Verdict.WARNING, subject, message, remedy);
    }

    public CheckResult failure(Object subject, String message, String remedy) {
        return result(Verdict.FAILURE, subject, message, remedy);
    }

    public CheckResult skipped(Object subject, String reason) {
        return result(Verdict.SKIPPED, subject, reason, "");
    }
}
