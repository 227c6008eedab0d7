package io.fci.core.state;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What happens to a group when its owner's lease expires, as far as the replicated state decides that. The owner's
/// guard may know a further obstacle; see [EpochState#obstacle].
///
/// @param limitMillis how long the group may stay suspended; 0 exactly if there is an obstacle
/// @param fenced a successor waits for fencing or an operator, for the rest of this epoch
/// @param obstacle why the group stops at expiry
/// @param unlimited a copy of replicated data outlasts `limitMillis`, after which its node is parked
public record SuspensionTerms(long limitMillis, boolean fenced, Optional<Obstacle> obstacle, boolean unlimited) {
    /// What an unlimited copy counts as. 0 would disable suspension and the acceptors' grace.
    public static final long COPY_MILLIS = 30_000;

    /// @param resource the first one that cannot be suspended; empty if no resource is the cause
    public record Obstacle(Kind kind, Optional<ResourceName> resource) {}

    public enum Kind {
        /// The cluster's upgrade is not finished.
        FEATURE_LEVEL,
        /// The cluster's limit is 0, and the group has none of its own.
        CLUSTER_LIMIT_ZERO,
        /// The group's own limit is 0.
        GROUP_LIMIT_ZERO,
        /// An agent may have changed anything on the machine, and a freeze does not stop that.
        OCF_AGENT,
        /// The same holds for a program that has done its work and exited.
        ONE_SHOT_PROGRAM,
        /// The kernel keeps writing to it, and the policy `lease` lets a successor start meanwhile.
        WRITABLE_MOUNT
    }

    public static SuspensionTerms of(State state, Group group) {
        return of(state, group, List.of());
    }

    /// @param leftovers resources that were removed or replaced, and may still run on the owner
    public static SuspensionTerms of(State state, Group group, Collection<ResourceSpec> leftovers) {
        boolean fenced = group.takeover() != Takeover.LEASE;
        var own = group.spec().suspendLimitMillis();
        boolean unlimited = group.name().isChild() && Feature.UNLIMITED_COPIES.isIn(state)
                && state.group(group.name().root()).filter(SuspensionTerms::hasUnlimitedCopies).isPresent();
        long limit = unlimited ? COPY_MILLIS : own.orElse(state.settings().millis(ClusterSetting.SUSPEND_LIMIT));
        Optional<Obstacle> obstacle;
        if (!Feature.SUSPENSION.isIn(state)) {
            obstacle = Optional.of(new Obstacle(Kind.FEATURE_LEVEL, Optional.empty()));
        } else {
            // A resource comes first, because raising the limit would not help then.
            obstacle = Stream.of(group.spec().resources(), group.former().values(), leftovers)
                    .flatMap(Collection::stream).flatMap(resource -> obstacleOf(resource, fenced).stream()).findFirst();
            if (obstacle.isEmpty() && limit == 0) {
                obstacle = Optional.of(new Obstacle(own.isPresent() ? Kind.GROUP_LIMIT_ZERO : Kind.CLUSTER_LIMIT_ZERO,
                        Optional.empty()));
            }
        }
        return new SuspensionTerms(obstacle.isPresent() ? 0 : limit, fenced, obstacle, unlimited && obstacle.isEmpty());
    }

    private static boolean hasUnlimitedCopies(Group parent) {
        return parent.spec().role().isPresent() && parent.spec().suspendLimitMillis().isEmpty();
    }

    /// The longest limit of the cluster or any group, without scanning the groups. 0: nothing is ever suspended.
    public static long longestLimitMillis(State state) {
        long limit = Math.max(state.settings().millis(ClusterSetting.SUSPEND_LIMIT),
                state.groups().longestSuspendLimit());
        return limit < COPY_MILLIS && Feature.UNLIMITED_COPIES.isIn(state)
                && state.groups().parents().anyMatch(SuspensionTerms::hasUnlimitedCopies) ? COPY_MILLIS : limit;
    }

    private static Optional<Obstacle> obstacleOf(ResourceSpec resource, boolean fenced) {
        Optional<Kind> kind = switch (resource.kind()) {
            case OcfAgent _ -> Optional.of(Kind.OCF_AGENT);
            case FileSystem system -> Optional.of(Kind.WRITABLE_MOUNT).filter(_ -> system.isWritable() && !fenced);
            case ResourceKind.Process process ->
                Optional.of(Kind.ONE_SHOT_PROGRAM).filter(_ -> process.readiness() instanceof Readiness.Completed);
            case ResourceKind.SystemdUnit _,ResourceKind.Address _,ResourceKind.Ipv6Tunnel _ -> Optional.empty();
            case ResourceKind.NetworkName _,Replicated _ -> Optional.empty();
        };
        return kind.map(each -> new Obstacle(each, Optional.of(resource.name())));
    }
}
