package io.fci.core.state;

import io.fci.core.state.ResourcePolicy.OnFailure;
import io.fci.core.state.ResourcePolicy.Retry;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// What the owner last reported about a resource, and what the failure policy made of it.
///
/// @param attempt which start of this resource within the present epoch is wanted or running; the first is 1
/// @param abandoned the restart budget is used up and the group stays here: the resource is to be left stopped
/// @param restarts cluster times of restarts on the present owner, oldest first, within the period
/// @param failure the last failure, kept until the group is brought online anew
/// @param since cluster time at which `phase` last changed
/// @param vacated it was online until it was stopped to be handed over, and was not started since: until then nobody else can
///        have had its address
/// @param health what its checks say of the present attempt; empty: it has none, or they said nothing yet
public record ResourceState(Phase phase, int attempt, boolean abandoned, List<Long> restarts, Optional<Message> failure,
        long since, long sinceWall, boolean vacated, Past past, Optional<HealthReport> health) {
    public ResourceState {
        restarts = List.copyOf(restarts);
    }

    public ResourceState(Phase phase, int attempt, boolean abandoned, List<Long> restarts, Optional<Message> failure,
            long since, long sinceWall, boolean vacated, Past past) {
        this(phase, attempt, abandoned, restarts, failure, since, sinceWall, vacated, past, Optional.empty());
    }

    public ResourceState(Phase phase, int attempt, boolean abandoned, List<Long> restarts, Optional<Message> failure,
            long since, long sinceWall, boolean vacated) {
        this(phase, attempt, abandoned, restarts, failure, since, sinceWall, vacated, Past.NONE);
    }

    /// As reported by the owner. Starting and stopping are not reported: they follow from what is wanted.
    public enum Phase {
        OFFLINE, ONLINE, FAILED,
        /// It was to stop and cannot be stopped: its group goes nowhere before it is.
        STUCK,
        /// It failed and is left alone for a while, and nobody misses it: what needs it has something else.
        SPARE
    }

    /// What of its time under the present owner matters when it fails again, or is cut off.
    ///
    /// @param added it came while its group ran, and has not been online since: nothing that serves is moved for it
    /// @param restMillis how long it was left alone when it was given up last; 0: not yet, or it ran well since
    /// @param cutOff cluster time since which its node is out of its network, while it is not decided whether the group leaves
    public record Past(boolean added, long restMillis, OptionalLong cutOff) {
        public static final Past NONE = new Past(false, 0, OptionalLong.empty());

        /// Others may lose the same network a moment later: a switch that restarts takes it from all.
        public static final long CUT_OFF_MILLIS = 500;
    }

    public static ResourceState fresh(long now, long wall) {
        return new ResourceState(Phase.OFFLINE, 1, false, List.of(), Optional.empty(), now, wall, false);
    }

    /// Of a resource that comes to a group that runs.
    ///
    /// @param attempt that no other resource of its name had under the present owner
    public static ResourceState added(int attempt, long now, long wall) {
        return new ResourceState(Phase.OFFLINE, attempt, false, List.of(), Optional.empty(), now, wall, false,
                new Past(true, 0, OptionalLong.empty()));
    }

    /// Whether it is left alone until its time has come or somebody asks for it.
    public boolean rests() {
        return abandoned || phase == Phase.SPARE;
    }

    /// Cluster time at which something is decided about it again although nothing happens; empty: never.
    public OptionalLong due(ResourcePolicy policy) {
        if (past.cutOff().isPresent()) {
            return OptionalLong.of(past.cutOff().getAsLong() + Past.CUT_OFF_MILLIS);
        }
        if (!rests() || policy.onFailure() == OnFailure.STAY_FAILED) {
            return OptionalLong.empty();
        }
        return switch (policy.retry()) {
            case Retry.Never() -> OptionalLong.empty();
            case Retry.After(var millis) -> OptionalLong.of(since + millis);
            case Retry.Soon() -> OptionalLong.of(since + (past.restMillis() > 0
                    ? past.restMillis()
                    : Retry.Soon.LONGEST));
        };
    }

    public ResourceState in(Phase next, long now, long wall) {
        return next == phase
                ? this
                : new ResourceState(next, attempt, abandoned, restarts, failure, now, wall, false,
                        new Past(past.added() && next != Phase.ONLINE, past.restMillis(), past.cutOff()));
    }

    /// Stopped in order, for a hand-over.
    public ResourceState left(long now, long wall) {
        return new ResourceState(Phase.OFFLINE, attempt, abandoned, restarts, failure, now, wall,
                phase == Phase.ONLINE);
    }

    /// Never started under the next owner, and all that is known of the last one's time is how it ended.
    public ResourceState handedOver(long now, long wall) {
        return new ResourceState(Phase.OFFLINE, 1, false, List.of(), Optional.empty(), now, wall, vacated);
    }

    private ResourceState with(Past next) {
        return new ResourceState(phase, attempt, abandoned, restarts, failure, since, sinceWall, vacated, next, health);
    }

    public ResourceState checked(Optional<HealthReport> next) {
        return new ResourceState(phase, attempt, abandoned, restarts, failure, since, sinceWall, vacated, past, next);
    }

    public ResourceState cutOff(OptionalLong from) {
        return with(new Past(past.added(), past.restMillis(), from));
    }

    /// @param millis for how long it was left alone last
    public ResourceState rested(long millis) {
        return with(new Past(past.added(), millis, past.cutOff()));
    }

    /// Whether it was online for longer than it had rested: then its next failure is another story.
    public boolean ranWell(long now) {
        return phase == Phase.ONLINE && past.restMillis() > 0 && now - since > past.restMillis();
    }

    /// A new series of attempts, with a full budget; what failed last is remembered for people.
    public ResourceState anew() {
        return again(0);
    }

    /// The same, because its time has come: if that is of no use either, it rests longer.
    public ResourceState retried() {
        return again(past.restMillis());
    }

    private ResourceState again(long restMillis) {
        return new ResourceState(phase == Phase.SPARE ? Phase.OFFLINE : phase, attempt + 1, false, List.of(), failure,
                since, sinceWall, false, new Past(past.added(), restMillis, past.cutOff()));
    }

    /// Nothing of what failed counts or is remembered any more.
    public ResourceState forgiven() {
        return new ResourceState(phase, attempt, abandoned, List.of(), rests() ? failure : Optional.empty(), since,
                sinceWall, vacated, past, health);
    }

    /// It failed and is stopped, and nothing is to follow from that.
    public ResourceState mended(long now, long wall) {
        return new ResourceState(Phase.OFFLINE, attempt + 1, false, List.of(), Optional.empty(), now, wall, false,
                new Past(past.added(), 0, past.cutOff()));
    }

    /// To be stopped and started once more, on request: nothing is held against it.
    public ResourceState again(long now, long wall) {
        return new ResourceState(Phase.OFFLINE, attempt + 1, false, restarts, Optional.empty(), now, wall, false,
                past);
    }

    /// To be started as what it is specified to be now: nothing that failed before counts.
    ///
    /// @param starts whether its node starts anything; else what was given up stays so
    public ResourceState redefined(boolean starts, long now, long wall) {
        return !starts && abandoned
                ? new ResourceState(phase, attempt + 1, true, restarts, failure, since, sinceWall, false, past)
                : new ResourceState(Phase.OFFLINE, attempt + 1, false, List.of(), failure, now, wall, false,
                        new Past(past.added(), 0, past.cutOff()));
    }
}
