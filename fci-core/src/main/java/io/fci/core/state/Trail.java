package io.fci.core.state;

import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// The groups that were touched on the way to a table, the last first. Tables that follow from each other share it, so who has seen an
/// earlier one learns what changed without looking at what did not.
final class Trail {
    /// Then it begins anew, and whoever is behind that point compares everything once.
    private static final int LONGEST = 4_096;

    private final Optional<Step> last;
    private final int length;

    private record Step(GroupName group, Trail before) {}

    Trail() {
        this(Optional.empty(), 0);
    }

    private Trail(Optional<Step> last, int length) {
        this.last = last;
        this.length = length;
    }

    Trail then(GroupName group) {
        return length == LONGEST ? new Trail() : new Trail(Optional.of(new Step(group, this)), length + 1);
    }

    /// Empty: this does not lead back there.
    Optional<SortedSet<GroupName>> since(Trail earlier) {
        var touched = new TreeSet<GroupName>();
        var at = this;
        while (at.length > earlier.length) {
            var step = at.last.orElseThrow();
            touched.add(step.group());
            at = step.before();
        }
        return at == earlier ? Optional.of(touched) : Optional.empty();
    }
}
