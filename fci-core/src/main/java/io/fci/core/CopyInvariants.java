package io.fci.core;

import static io.fci.core.Invariants.require;

import io.fci.core.state.ChildGroups;
import io.fci.core.state.Group;
import io.fci.core.state.Ownership;
import io.fci.core.state.Replication;
import io.fci.core.state.State;
import java.util.List;

/// The invariants of children and of replicated data.
final class CopyInvariants {
    private CopyInvariants() {}

    static void check(List<String> broken, State state, Group group) {
        var name = group.name();
        if (name.isChild()) {
            require(broken, state.group(name.root()).filter(parent -> parent.spec().hasChildren()).isPresent()
                    && group.spec().possibleNodes().size() == 1
                    && name.root().on(ChildGroups.nodeOf(group)).equals(name),
                    "child " + name + " has no parent, or is not pinned to its node");
        }
        require(broken, !group.spec().everyNode() || (group.ownership() instanceof Ownership.Unowned
                && group.deferredStart().isEmpty()),
                "group " + name + " runs on every node, and has " + group.ownership());
        require(broken, group.spec().role().isPresent() || group.replication().equals(Replication.NONE),
                "group " + name + " has copies without replicated data");
        group.owner().filter(_ -> group.spec().role().isPresent()).ifPresent(owner -> require(broken,
                group.replication().copy(owner.node()).isInSync(), "group " + name + " is owned by " + owner.node()
                        + ", whose copy is not in sync"));
    }

    static void checkStep(List<String> broken, State after, Group was, Group is) {
        if (is.spec().role().isEmpty()) {
            return;
        }
        var before = was.replication();
        var now = is.replication();
        boolean assigned = is.owner().filter(owner -> owner.epoch() == after.revision()).isPresent()
                && !was.owner().map(Ownership.Owned::epoch).equals(is.owner().map(Ownership.Owned::epoch));
        require(broken,
                assigned ? now.term().number() > before.term().number() : now.term().number() == before.term().number(),
                "the term of group " + is.name() + " does not follow its epochs");
        require(broken, now.members().equals(before.members()) || now.version() == after.revision(),
                "the set of group " + is.name() + " changed without a new version");
    }
}
