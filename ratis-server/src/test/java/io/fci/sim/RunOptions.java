package io.fci.sim;

import java.util.OptionalInt;
import java.util.Set;

/// What the command line, not the seed, decides about a run.
///
/// @param nodes makes it a run with [Outfit#MEMBERSHIP] that grows to this many members
record RunOptions(Set<Rule> broken, OptionalInt nodes) {
    static RunOptions breaking(Set<Rule> broken) {
        return new RunOptions(broken, OptionalInt.empty());
    }

    World world(long seed) {
        return new World(seed, broken, nodes.stream().mapToObj(World.Shape::of).findFirst());
    }

    /// Whether a run of the seed can show the broken rules at all.
    boolean suits(long seed) {
        return nodes.isPresent() || broken.isEmpty() || broken.stream().anyMatch(rule -> rule.showsIn(world(seed)));
    }

    String arguments() {
        var arguments = new StringBuilder();
        nodes.ifPresent(count -> arguments.append(" --nodes ").append(count));
        broken.forEach(rule -> arguments.append(" --break ").append(rule.word()));
        return arguments.toString();
    }
}
