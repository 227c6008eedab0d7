package io.fci.core.duty;

import io.fci.core.log.Command;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Lack;
import io.fci.core.state.Life;
import io.fci.core.state.Need;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Whether this node could run the groups that may come to it: what its machine has to be asked for that, and what the cluster is told.
/// For one thread.
public final class Candidacy {
    /// What is lacked is looked for more often than what is there.
    private static final long ALL_MILLIS = 10_000;
    private static final int LOGGED_AT_ONCE = 100;

    private final NodeName self;
    private final SortedMap<GroupName, Needed> groups = new TreeMap<>();
    /// What the machine answered last: a lack in words; empty: it has that.
    private final SortedMap<Need, Optional<String>> answers = new TreeMap<>();
    private long allNotBefore = Long.MIN_VALUE;

    /// @param here whether this node owns the group
    private record Needed(GroupSpec spec, boolean here, SortedSet<Need> needs) {}

    public Candidacy(NodeName self) {
        this.self = self;
    }

    /// What to ask the machine now: all from time to time, in between what is new and what was not there, unless it is costly.
    public List<Need> questions(State state, long now) {
        if (incarnation(state).isEmpty()) {
            return List.of();
        }
        var needs = new TreeSet<Need>();
        groups.keySet().retainAll(state.groups().keySet());
        for (var group : state.groups().values()) {
            needs.addAll(needs(group));
        }
        answers.keySet().retainAll(needs);
        if (now >= allNotBefore) {
            allNotBefore = now + ALL_MILLIS;
            return List.copyOf(needs);
        }
        return needs.stream().filter(need -> !answers.containsKey(need)
                || answers.get(need).isPresent() && !need.isCostly()).toList();
    }

    /// @param lack in words to follow the node's name; empty: it is there
    public void answered(Need need, Optional<String> lack) {
        answers.put(need, lack);
    }

    /// What was answered may not hold any more: it is among the next questions.
    public void doubt(Need need) {
        answers.remove(need);
    }

    /// What the cluster does not know yet, or not any more; some of it, if that is very much. What the machine did not answer stays as it was
    /// said before.
    public List<Command.ReportLacks> news(State state) {
        var news = new ArrayList<Command.ReportLacks>();
        incarnation(state).ifPresent(incarnation -> {
            for (var group : state.groups().values()) {
                var lacks = lacks(group);
                if (news.size() < LOGGED_AT_ONCE && !lacks.equals(group.lacksOf(self))) {
                    news.add(new Command.ReportLacks(self, incarnation, group.name(), group.versions().generation(),
                            lacks));
                }
            }
        });
        return news;
    }

    /// Of this node, if it lives and the cluster listens.
    private Optional<Long> incarnation(State state) {
        return Feature.LACKS.isIn(state)
                ? state.node(self).map(node -> node.life()).filter(Life::isUp).map(Life::last)
                : Optional.empty();
    }

    private SortedSet<Need> needs(Group group) {
        var known = groups.get(group.name());
        boolean here = group.owner().filter(owner -> owner.node().equals(self)).isPresent();
        boolean changed = known == null || !known.spec().equals(group.spec());
        if (changed || known.here() != here) {
            SortedSet<Need> needs = group.spec().mayRunOn(self) ? Need.of(group.spec()) : new TreeSet<>();
            needs.removeIf(need -> here && need.isOccupied());
            // What was answered for another group may be older than what the cluster knows of this one, or may tell of its own processes.
            needs.stream().filter(need -> changed || need.isOccupied()).forEach(answers::remove);
            known = new Needed(group.spec(), here, needs);
            groups.put(group.name(), known);
        }
        return known.needs();
    }

    private List<Lack> lacks(Group group) {
        var before = group.lacksOf(self);
        var lacks = new ArrayList<Lack>();
        for (var need : needs(group)) {
            var answer = answers.get(need);
            if (answer == null) {
                before.stream().filter(lack -> lack.need().equals(need)).forEach(lacks::add);
            } else {
                answer.ifPresent(words -> lacks.add(Lack.of(need, words)));
            }
        }
        return List.copyOf(lacks.subList(0, Math.min(lacks.size(), Lack.MOST)));
    }
}
