package io.fci.explore.suspension;

import io.fci.explore.Search;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Objects;
import java.util.Optional;

/// A breadth-first search, so a counter-example is a shortest one.
public final class SuspensionSearch {
    private record Arrival(Optional<Arrival> from, String step, int depth) {}

    /// The model shares equal lease states, so their identity stands for their value.
    private record Key(SuspensionWorld world) {
        @Override
        public int hashCode() {
            return Objects.hash(System.identityHashCode(world.lease()), world.facts(), world.launcherDeadline(),
                    world.stops(), world.hidden(), world.stoppedAt());
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Key(var that) && world.equals(that);
        }
    }

    private SuspensionSearch() {}

    public static Search.Found in(SuspensionScope scope) {
        long start = System.nanoTime();
        var model = new SuspensionModel(scope);
        var seen = new HashMap<Key, Arrival>();
        var queue = new ArrayDeque<SuspensionWorld>();
        queue.add(model.first());
        seen.put(new Key(queue.element()), new Arrival(Optional.empty(), "", 0));
        int depth = 0;
        Optional<Search.CounterExample> example = Optional.empty();
        while (!queue.isEmpty() && example.isEmpty()) {
            var world = queue.remove();
            var here = seen.get(new Key(world));
            depth = here.depth();
            example = model.violation(world).map(broken -> counterExample(broken, here));
            model.steps(world, (step, next) -> {
                if (seen.putIfAbsent(new Key(next), new Arrival(Optional.of(here), step, here.depth() + 1)) == null) {
                    queue.add(next);
                }
            });
        }
        return new Search.Found(seen.size(), depth, (System.nanoTime() - start) / 1_000_000, example.isEmpty(),
                example);
    }

    private static Search.CounterExample counterExample(String broken, Arrival last) {
        var steps = new ArrayList<String>();
        for (var at = last; at.from().isPresent(); at = at.from().get()) {
            steps.addFirst(at.step());
        }
        return new Search.CounterExample(broken, steps);
    }
}
