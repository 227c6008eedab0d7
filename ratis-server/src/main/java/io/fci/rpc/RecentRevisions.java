package io.fci.rpc;

import io.fci.core.state.Event;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.v1.Change;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// The last revisions, for watchers that come back. Bounded, because a node's heap is small; what falls out is told by a new
/// snapshot instead. Confined to the feed's thread.
///
/// Kept as the states they led from and to, which share all but what changed, and written only for who asks: a group with a
/// hundred resources is written anew with each of their reports, and mostly nobody watches.
final class RecentRevisions {
    private static final String GROUPS = "groups/";
    private static final int MOST_REVISIONS = 2_000;
    /// Under load each of those is an entry of hundreds of commands, and each command leaves some kilobytes in its state.
    private static final int MOST_COMMANDS = 5_000;
    /// Of specifications that were replaced, which the states do not share: half a kilobyte each.
    private static final int MOST_RESOURCES = 20_000;

    private final Deque<Revision> revisions = new ArrayDeque<>();
    private long compacted;
    private long resources;

    /// @param leader at that time
    record Revision(State before, State after, List<Event> events, Optional<NodeName> leader) {
        long number() {
            return after.revision();
        }

        List<Change> changes() {
            return Differences.between(before, after, events, leader);
        }

        /// How many resources it specified anew, or made disappear. Whatever does that is an event of its group.
        private long respecified() {
            return events.stream().map(Event::subject).filter(subject -> subject.startsWith(GROUPS)).distinct()
                    .map(subject -> new GroupName(subject.substring(GROUPS.length()).split("/")[0]))
                    .mapToLong(name -> Math.max(resources(before, after, name), resources(after, before, name))).sum();
        }

        private static long resources(State one, State other, GroupName name) {
            return one.group(name).map(Group::spec)
                    .filter(spec -> other.group(name).filter(group -> group.spec() == spec).isEmpty())
                    .map(spec -> (long) spec.resources().size()).orElse(0L);
        }
    }

    /// Nothing up to this revision is known any more.
    long compacted() {
        return compacted;
    }

    void add(Revision revision) {
        revisions.add(revision);
        resources += revision.respecified();
        while (revisions.size() > MOST_REVISIONS || resources > MOST_RESOURCES
                || revisions.size() > 1 && revision.number() - compacted > MOST_COMMANDS) {
            var oldest = revisions.remove();
            resources -= oldest.respecified();
            compacted = oldest.number();
        }
    }

    /// What lies before the given revision is not known.
    void restart(long revision) {
        revisions.clear();
        resources = 0;
        compacted = revision;
    }

    /// In order; call only with a revision that is not compacted.
    List<Revision> since(long revision) {
        return revisions.stream().filter(r -> r.number() >= revision).toList();
    }
}
