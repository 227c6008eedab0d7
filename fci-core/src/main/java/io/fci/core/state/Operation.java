package io.fci.core.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// A change of owner or state of a group, or the turning off of a node: while it runs, what is being done; when it has
/// ended, its history. One record and one list of steps, so that every screen tells the same story.
///
/// @param id counts up over the cluster, so ids sort by age
/// @param about whose story it is
public record Operation(long id, Kind kind, About about, Trigger trigger, Route route, Course course) {
    /// More steps are not recorded: a group that restarts for ever must not fill the state.
    public static final int MAX_STEPS = 200;

    public sealed interface About {
        record OfGroup(GroupName group) implements About {}

        record OfNode(NodeName node) implements About {}
    }

    public enum Kind {
        ONLINE, OFFLINE, MOVE, FAILOVER, RESTART, DELETE, FENCE, DRAIN, FAILBACK, CHANGE_VOTERS
    }

    public enum Cause {
        REQUESTED, RESOURCE_FAILED, NODE_LOST, INITIAL_PLACEMENT, CONFIG_CHANGED, NODE_DRAINED, FAILBACK,
        /// Also a move to a node that meets more of the weighted requirements.
        REQUIREMENT_FAILED;

        /// Whether the group still served its clients when the operation began, if it ran at all.
        public boolean isPlanned() {
            return switch (this) {
                case REQUESTED, INITIAL_PLACEMENT, CONFIG_CHANGED, NODE_DRAINED, FAILBACK -> true;
                case RESOURCE_FAILED, NODE_LOST, REQUIREMENT_FAILED -> false;
            };
        }
    }

    /// Why it began.
    ///
    /// @param message one sentence with the facts that caused it
    /// @param initiator who asked; empty for automatic ones
    /// @param incident the revision at which its incident began
    public record Trigger(String initiator, Cause cause, Message message, OptionalLong incident) {
        /// Outside any incident.
        public Trigger(String initiator, Cause cause, Message message) {
            this(initiator, cause, message, OptionalLong.empty());
        }
    }

    /// Between which nodes a group changes hands, as far as it is known.
    public record Route(Optional<NodeName> from, Optional<NodeName> to) {
        public static final Route NONE = new Route(Optional.empty(), Optional.empty());
    }

    /// How it went so far.
    ///
    /// @param endedWall the leader's clock; 0 while it runs
    public record Course(Progress progress, List<Step> steps, Moment started, long endedWall, Outage outage) {
        public Course {
            steps = List.copyOf(steps);
        }

        public static Course begun(Moment now, OptionalLong outageFrom) {
            return new Course(new Progress.Running(), List.of(), now, 0, new Outage(outageFrom, OptionalLong.empty()));
        }
    }

    /// How long the service was not available.
    ///
    /// @param from cluster time since which it was not, below 0 if that began to count later; empty: it was not interrupted, or not yet
    /// @param millis measured when the group is online again
    public record Outage(OptionalLong from, OptionalLong millis) {}

    public sealed interface Progress {
        record Running() implements Progress {}

        record Succeeded() implements Progress {}

        record Failed(Message why) implements Progress {}

        /// A later operation of the same group took over.
        record Superseded(long by) implements Progress {}
    }

    public enum Action {
        DETECT, WAIT_LEASE, FENCE, STOP, ASSIGN, START, PROMOTE, DEMOTE
    }

    /// Something that was done.
    ///
    /// @param target a resource, a node or an epoch, in words
    /// @param endedWall wall clock of the leader when it was recorded; for people
    /// @param elapsedMillis measured on the node that did it
    public record Step(Action action, String target, Optional<NodeName> node, long endedWall, long elapsedMillis,
            Optional<Message> failure) {}

    /// Empty: it is about a node.
    public Optional<GroupName> group() {
        return about instanceof About.OfGroup(var group) ? Optional.of(group) : Optional.empty();
    }

    public Cause cause() {
        return trigger.cause();
    }

    public OptionalLong incident() {
        return trigger.incident();
    }

    public Message message() {
        return trigger.message();
    }

    public Optional<NodeName> from() {
        return route.from();
    }

    public Optional<NodeName> to() {
        return route.to();
    }

    public Progress progress() {
        return course.progress();
    }

    public boolean isRunning() {
        return progress() instanceof Progress.Running;
    }

    public List<Step> steps() {
        return course.steps();
    }

    public Outage outage() {
        return course.outage();
    }

    public Operation withStep(Step step) {
        if (steps().size() >= MAX_STEPS) {
            return this;
        }
        var more = new ArrayList<>(steps());
        more.add(step);
        return with(new Course(progress(), more, course.started(), course.endedWall(), outage()));
    }

    public Operation inIncident(long incident) {
        return new Operation(id, kind, about,
                new Trigger(trigger.initiator(), cause(), message(), OptionalLong.of(incident)), route, course);
    }

    public Operation withMessage(Message message) {
        return new Operation(id, kind, about, new Trigger(trigger.initiator(), cause(), message, incident()), route,
                course);
    }

    public Operation withTo(NodeName node) {
        return new Operation(id, kind, about, trigger, new Route(from(), Optional.of(node)), course);
    }

    public Operation ended(Progress how, long wall, OptionalLong outageMillis) {
        return with(new Course(how, steps(), course.started(), wall, new Outage(outage().from(), outageMillis)));
    }

    public Operation withOutageFrom(long clusterTime) {
        return with(new Course(progress(), steps(), course.started(), course.endedWall(),
                new Outage(OptionalLong.of(clusterTime), outage().millis())));
    }

    /// The service went on, whatever failed.
    public Operation withoutOutage() {
        return with(new Course(progress(), steps(), course.started(), course.endedWall(),
                new Outage(OptionalLong.empty(), OptionalLong.empty())));
    }

    private Operation with(Course next) {
        return new Operation(id, kind, about, trigger, route, next);
    }
}
