package io.fci.api.watch;

import io.fci.api.codec.ApiNames;
import io.fci.api.codec.EventWriter;
import io.fci.api.codec.GroupWriter;
import io.fci.api.codec.MembershipWriter;
import io.fci.api.codec.NodeWriter;
import io.fci.api.codec.OperationWriter;
import io.fci.core.membership.MembershipStatus;
import io.fci.core.placement.StartOrder;
import io.fci.core.state.Event;
import io.fci.core.state.Group;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.State;
import io.fci.v1.Change;
import io.fci.v1.ObjectKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// What watchers are told of one step from a state to the next. Records that were not touched are the same objects in both
/// states, so a step costs as much as it changed.
final class Differences {
    private Differences() {}

    /// Everything there is, as changes: nodes, groups, operations, each by name.
    static Stream<LazyChange> all(State state, Optional<NodeName> leader) {
        // Not flatMap: its iterator would buffer all groups.
        return Stream.concat(state.nodes().values().stream().map(node -> put(state, node, leader)),
                Stream.concat(state.groups().values().stream().map(group -> put(state, group)),
                        state.operations().values().stream().map(Differences::put)));
    }

    static List<LazyChange> between(State before, State after, List<Event> events, Optional<NodeName> leader) {
        var changes = new ArrayList<LazyChange>();
        nodes(before, after, leader, changes);
        var operations = operations(before, after);
        groups(before, after, operations, changes);
        for (var operation : operations) {
            changes.add(after.operations().containsKey(operation.id()) ? put(operation) : deleted(operation));
        }
        events.forEach(event -> changes.add(put(event)));
        return changes;
    }

    /// A node shows which groups it owns, so a change of owner is one of both nodes. It also shows its part in a voter
    /// change, which depends on the other nodes.
    private static void nodes(State before, State after, Optional<NodeName> leader, List<LazyChange> changes) {
        var touched = new TreeSet<NodeName>();
        if (before.nodes() != after.nodes() || before.membership() != after.membership()) {
            var was = MembershipStatus.of(before).pending();
            var is = MembershipStatus.of(after).pending();
            for (var node : after.nodes().values()) {
                if (before.nodes().get(node.name()) != node
                        || !MembershipWriter.part(was, node).equals(MembershipWriter.part(is, node))) {
                    touched.add(node.name());
                }
            }
            before.nodes().keySet().stream().filter(name -> !after.nodes().containsKey(name))
                    .forEach(name -> changes.add(deleted(name)));
        }
        for (var name : after.groups().changedSince(before.groups())) {
            var was = before.group(name);
            var is = after.group(name);
            if (!owner(was).equals(owner(is))) {
                owner(was).ifPresent(touched::add);
                owner(is).ifPresent(touched::add);
            }
        }
        for (var name : touched) {
            after.node(name).ifPresent(node -> changes.add(put(after, node, leader)));
        }
    }

    private static Optional<NodeName> owner(Optional<Group> group) {
        return group.filter(each -> !each.name().isChild()).flatMap(Group::owner).map(o -> o.node());
    }

    /// A group shows its last operation and which nodes could take it, so it changes with them. Whether it is
    /// suspended at expiry depends on the settings and the feature level.
    private static void groups(State before, State after, List<Operation> operations, List<LazyChange> changes) {
        boolean affectsAll = !before.nodes().equals(after.nodes()) || !before.settings().equals(after.settings())
                || before.featureLevel() != after.featureLevel();
        var touched = after.groups().changedSince(before.groups());
        var names = new TreeSet<>(affectsAll ? after.groups().keySet() : touched);
        // A parent shows the state of each copy.
        touched.forEach(name -> names.add(name.root()));
        StartOrder.affected(before, after, touched).forEach(group -> names.add(group.name()));
        for (var operation : operations) {
            if (operation.about() instanceof Operation.About.OfGroup(var name)) {
                // A group that was renamed shows an operation about its former name.
                after.group(name).map(Stream::of).orElseGet(() -> after.groups().values().stream())
                        .filter(group -> group.operation().equals(OptionalLong.of(operation.id())))
                        .forEach(group -> names.add(group.name()));
            }
        }
        for (var name : names) {
            after.group(name).ifPresent(group -> changes.add(put(after, group)));
        }
        for (var name : touched) {
            var labels = after.group(name).map(Group::labels);
            before.group(name).filter(group -> !labels.equals(Optional.of(group.labels())))
                    .ifPresent(group -> changes.add(deleted(before, group, labels)));
        }
    }

    /// Those that are new or have changed, then those that are forgotten.
    private static List<Operation> operations(State before, State after) {
        if (before.operations() == after.operations()) {
            return List.of();
        }
        return Stream.concat(
                after.operations().values().stream().filter(each -> before.operations().get(each.id()) != each),
                before.operations().values().stream().filter(each -> !after.operations().containsKey(each.id())))
                .toList();
    }

    private static LazyChange put(State state, Node node, Optional<NodeName> leader) {
        return new LazyChange(ObjectKind.OBJECT_KIND_NODE, List.of(ApiNames.of(node.name())), Change.Type.TYPE_PUT,
                object -> object.setNode(NodeWriter.write(state, node, leader)));
    }

    private static LazyChange put(State state, Group group) {
        return new LazyChange(ObjectKind.OBJECT_KIND_GROUP, List.of(ApiNames.of(group.name())), Change.Type.TYPE_PUT,
                object -> object.setGroup(GroupWriter.write(state, group)),
                selector -> selector.matches(group.labels()));
    }

    private static LazyChange put(Operation operation) {
        return new LazyChange(ObjectKind.OBJECT_KIND_OPERATION, List.of(ApiNames.operation(operation.id())),
                Change.Type.TYPE_PUT, object -> object.setOperation(OperationWriter.write(operation)));
    }

    /// A watch on an object also receives the events about it.
    private static LazyChange put(Event event) {
        var written = EventWriter.write(event);
        return new LazyChange(ObjectKind.OBJECT_KIND_EVENT, List.of(written.getName(), written.getSubject()),
                Change.Type.TYPE_PUT, object -> object.setEvent(written));
    }

    /// For the watches that had the group and now lose it, because it is gone or no longer matches their selector.
    ///
    /// @param nextLabels empty: the group is gone
    private static LazyChange deleted(State state, Group group, Optional<SortedMap<String, String>> nextLabels) {
        return new LazyChange(ObjectKind.OBJECT_KIND_GROUP, List.of(ApiNames.of(group.name())), Change.Type.TYPE_DELETE,
                object -> object.setGroup(GroupWriter.nameAndMeta(state, group)),
                selector -> selector.matches(group.labels()) && nextLabels.filter(selector::matches).isEmpty());
    }

    private static LazyChange deleted(NodeName node) {
        var name = ApiNames.of(node);
        return new LazyChange(ObjectKind.OBJECT_KIND_NODE, List.of(name), Change.Type.TYPE_DELETE,
                object -> object.getNodeBuilder().setName(name));
    }

    private static LazyChange deleted(Operation operation) {
        var name = ApiNames.operation(operation.id());
        return new LazyChange(ObjectKind.OBJECT_KIND_OPERATION, List.of(name), Change.Type.TYPE_DELETE,
                object -> object.getOperationBuilder().setName(name));
    }
}
