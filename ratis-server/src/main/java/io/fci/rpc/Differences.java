package io.fci.rpc;

import io.fci.codec.api.EventWriter;
import io.fci.codec.api.GroupWriter;
import io.fci.codec.api.NodeWriter;
import io.fci.codec.api.OperationWriter;
import io.fci.core.state.Event;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.State;
import io.fci.v1.Change;
import io.fci.v1.WatchedObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.Stream;

/// What watchers are told of one step from a state to the next. Records that were not touched are the same objects in both
/// states, so a step costs as much as it changed.
final class Differences {
    private Differences() {}

    /// Everything there is, as changes: nodes, groups, operations, each by name.
    static List<Change> all(State state, Optional<NodeName> leader) {
        var changes = new ArrayList<Change>();
        state.nodes().values().forEach(node -> changes.add(put(w -> w.setNode(NodeWriter.write(state, node, leader)))));
        state.groups().values().forEach(group -> changes.add(put(w -> w.setGroup(GroupWriter.write(state, group)))));
        state.operations().values().forEach(o -> changes.add(put(w -> w.setOperation(OperationWriter.write(o)))));
        return changes;
    }

    static List<Change> between(State before, State after, List<Event> events, Optional<NodeName> leader) {
        var changes = new ArrayList<Change>();
        nodes(before, after, leader, changes);
        var operations = operations(before, after);
        groups(before, after, operations, changes);
        for (var operation : operations) {
            var written = OperationWriter.write(operation);
            changes.add(after.operations().containsKey(operation.id())
                    ? put(w -> w.setOperation(written))
                    : deleted(w -> w.getOperationBuilder().setName(written.getName())));
        }
        for (int i = 0; i < events.size(); i++) {
            var written = EventWriter.write(events.get(i));
            changes.add(put(w -> w.setEvent(written)));
        }
        return changes;
    }

    /// A node shows which groups it owns, so a change of owner is one of both nodes.
    private static void nodes(State before, State after, Optional<NodeName> leader, List<Change> changes) {
        var touched = new TreeSet<NodeName>();
        for (var node : after.nodes().values()) {
            if (before.nodes().get(node.name()) != node) {
                touched.add(node.name());
            }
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
            after.node(name).ifPresent(
                    node -> changes.add(put(w -> w.setNode(NodeWriter.write(after, node, leader)))));
        }
    }

    private static Optional<NodeName> owner(Optional<Group> group) {
        return group.flatMap(Group::owner).map(o -> o.node());
    }

    /// A group shows its last operation and which nodes could take it, so it changes with them.
    private static void groups(State before, State after, List<Operation> operations, List<Change> changes) {
        boolean nodesChanged = !before.nodes().equals(after.nodes());
        var touched = after.groups().changedSince(before.groups());
        var names = new TreeSet<>(nodesChanged ? after.groups().keySet() : touched);
        for (var operation : operations) {
            if (operation.about() instanceof Operation.About.OfGroup(var name)) {
                // A group that was renamed shows an operation about its former name.
                after.group(name).map(Stream::of).orElseGet(() -> after.groups().values().stream())
                        .filter(group -> group.operation().equals(OptionalLong.of(operation.id())))
                        .forEach(group -> names.add(group.name()));
            }
        }
        for (var name : names) {
            after.group(name).ifPresent(group -> changes.add(put(w -> w.setGroup(GroupWriter.write(after, group)))));
        }
        for (var name : touched) {
            if (after.group(name).isEmpty()) {
                changes.add(deleted(w -> w.setGroup(GroupWriter.nameAndMeta(before.group(name).orElseThrow()))));
            }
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

    private interface Filling {
        void of(WatchedObject.Builder object);
    }

    private static Change put(Filling filling) {
        return change(Change.Type.TYPE_PUT, filling);
    }

    private static Change deleted(Filling filling) {
        return change(Change.Type.TYPE_DELETE, filling);
    }

    private static Change change(Change.Type type, Filling filling) {
        var object = WatchedObject.newBuilder();
        filling.of(object);
        return Change.newBuilder().setType(type).setObject(object).build();
    }
}
