package io.fci.core.rules;

import io.fci.core.state.Access;
import io.fci.core.state.ClusterSettings;
import io.fci.core.state.Event;
import io.fci.core.state.Event.Severity;
import io.fci.core.state.EventCode;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.MembershipState;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Moment;
import io.fci.core.state.Names;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.NotificationTarget;
import io.fci.core.state.Operation;
import io.fci.core.state.Quota;
import io.fci.core.state.Shares;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.core.state.StateBuilder;
import io.fci.core.state.SuspensionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/// The working copy while one command is applied: begun from a state, thrown away when the command is refused. Lives on
/// the applying thread and never longer than one call.
public final class Turn {
    private static final int MIN_ENDED_OPERATIONS = 200;

    private final long revision;
    private final long now;
    private final long wall;
    private final String principal;
    private final List<Event> events = new ArrayList<>();
    private State state;
    private boolean changed;
    private boolean moved;

    public Turn(State before, long now, long wall, String principal) {
        this(before, before.revision() + 1, now, wall, principal);
    }

    /// Only a recovery skips revisions.
    Turn(State before, long revision, long now, long wall, String principal) {
        this.state = before;
        this.revision = revision;
        this.now = now;
        this.wall = wall;
        this.principal = principal;
    }

    /// The revision this command takes effect at; what is assigned by it gets it as epoch or incarnation.
    long revision() {
        return revision;
    }

    /// Cluster time in milliseconds.
    long now() {
        return now;
    }

    Moment moment() {
        return new Moment(now, wall);
    }

    long wall() {
        return wall;
    }

    String principal() {
        return principal;
    }

    public State state() {
        return state;
    }

    boolean changed() {
        return changed;
    }

    /// Whether a place may have become free: some group has another owner, none, or other neighbours that it bears.
    boolean moved() {
        return moved;
    }

    public List<Event> events() {
        return events;
    }

    void init(String clusterId) {
        set(revised().clusterId(Optional.of(clusterId)));
    }

    /// For a command whose only effect is an event, which needs a revision of its own.
    void advance() {
        set(revised());
    }

    void raise(int level) {
        set(revised().featureLevel(level));
    }

    void put(ClusterSettings settings) {
        set(revised().settings(settings));
    }

    void put(SuspensionState suspensions) {
        set(revised().suspensions(suspensions));
    }

    void put(Access access) {
        set(revised().access(access));
    }

    void put(MembershipState membership) {
        set(revised().membership(membership));
    }

    void putNotifications(SortedMap<String, NotificationTarget> targets) {
        set(revised().notifications(targets));
    }

    void put(Node node) {
        set(revised().nodes(Sorted.with(state.nodes(), node.name(), node)));
    }

    void put(Group group) {
        var before = state.groups().get(group.name());
        // With another attempt a change takes effect that waited for it. A tunnel on an address that changes is another one at that
        // moment: what stands on it is not online, although its owner has not stopped it yet.
        boolean another = before != null && !group.former().keySet().containsAll(before.former().keySet());
        var next = another ? ResourceRules.without(this, group) : group;
        moved |= before == null || !before.ownership().equals(group.ownership()) || !before.spec().apart().equals(
                group.spec().apart());
        store(before == null ? next : ReservationRules.changed(this, before, next));
    }

    /// Stores the group with the reservations that it has. All other changes go through [#put(Group)].
    void store(Group group) {
        var before = state.groups().get(group.name());
        touch(group);
        if (before != null && !before.reservations().isEmpty() && (!before.ownership().equals(group.ownership())
                || !before.reservations().equals(group.reservations()))) {
            wakeClaimants(before);
        }
    }

    /// Owners and watchers look only at groups that have changed.
    private void wakeClaimants(Group holder) {
        holder.reservations().forEach(each -> state.groups().claiming(each.claim()).forEach(this::touch));
    }

    private void touch(Group group) {
        set(revised().groups(state.groups().with(group.touched(revision))));
    }

    void remove(GroupName group) {
        state.group(group).ifPresent(this::wakeClaimants);
        moved = true;
        set(revised().groups(state.groups().without(group)));
    }

    void remove(NodeName node) {
        set(revised().nodes(Sorted.without(state.nodes(), node)));
    }

    void put(Operation operation) {
        var operations = state.operations().with(operation);
        // With very many at once, as when a node of a large cluster is lost, nobody looks whose they are.
        if (operations.size() > State.MAX_OPERATIONS && operations.size() <= 2 * State.MAX_OPERATIONS
                && operations.forgettable().isPresent() && Feature.SHARES_OF_HISTORY.isIn(state)) {
            long youngest = operations.lastKey();
            // Clients may still be waiting for the operations that have just ended.
            int kept = Feature.BATCHED_TRIMMING.isIn(state)
                    ? Math.clamp(operations.countRunning() + MIN_ENDED_OPERATIONS, State.KEPT_OPERATIONS,
                            State.MAX_OPERATIONS)
                    : State.MAX_OPERATIONS;
            for (long id : Shares.beyond(operations, kept, Turn::story,
                    each -> !each.isRunning() && each.id() != youngest)) {
                operations = operations.without(id);
            }
        }
        if (operations.size() > State.MAX_OPERATIONS) {
            operations = operations.forgettable().map(operations::without).orElse(operations);
        }
        if (!operation.isRunning() && Feature.STATE_QUOTA.isIn(state)) {
            operations = operations.within(Quota.MAX_OPERATION_BYTES, operation.id());
        }
        set(revised().operations(operations));
    }

    private static String story(Operation operation) {
        return switch (operation.about()) {
            case Operation.About.OfGroup(var group) -> group.value();
            case Operation.About.OfNode(var node) -> "nodes/" + node;
        };
    }

    private StateBuilder revised() {
        return state.toBuilder().revision(revision);
    }

    private void set(StateBuilder next) {
        state = next.build();
        changed = true;
    }

    /// The group as it is now within this turn.
    Group group(GroupName name) {
        return state.group(name).orElseThrow(() -> new IllegalStateException("no group " + name));
    }

    /// The node as it is now within this turn. Refuses the command if there is none.
    Node member(NodeName name) {
        return state.node(name).orElseThrow(() -> NodeRules.unknown(state, name));
    }

    public long nextOperation() {
        return state.operations().isEmpty() ? 1 : state.operations().lastKey() + 1;
    }

    /// @param facts name, value, name, value, ...
    void event(Severity severity, EventCode reason, Group group, Optional<NodeName> node, Message message,
            String... facts) {
        event(severity, reason, "groups/" + group.name(), node, message, group.operation(), facts);
    }

    void event(Severity severity, EventCode reason, String subject, Optional<NodeName> node, Message message,
            OptionalLong operation, String... facts) {
        var map = new TreeMap<String, String>();
        for (int i = 0; i < facts.length; i += 2) {
            map.put(facts[i], bounded(facts[i + 1]));
        }
        events.add(new Event(revision, events.size(), wall, severity, reason.name(), subject, node,
                bounded(stored(message)),
                operation, map));
    }

    void nodeEvent(Severity severity, EventCode reason, NodeName node, Message message, String... facts) {
        event(severity, reason, "nodes/" + node, Optional.of(node), message, OptionalLong.empty(), facts);
    }

    void clusterEvent(Severity severity, EventCode reason, Message message, String... facts) {
        event(severity, reason, "cluster", Optional.empty(), message, OptionalLong.empty(), facts);
    }

    /// The code of an event that has been reworded, as the present feature level stores it.
    MessageCode reworded(MessageCode earlier, MessageCode current) {
        return Feature.REWORDED_EVENTS.isIn(state) ? current : earlier;
    }

    /// The message as the state stores it at the present feature level. Every stored message passes through here.
    Message stored(Message message) {
        return Feature.CODED_MESSAGES.isIn(state) ? message : Message.text(message.legacyText());
    }

    private Message bounded(Message message) {
        return Feature.STATE_QUOTA.isIn(state) ? message.within(Quota.MAX_EVENT_CHARACTERS) : message;
    }

    private String bounded(String text) {
        return Feature.STATE_QUOTA.isIn(state) ? Names.shortened(text, Quota.MAX_EVENT_CHARACTERS) : text;
    }
}
