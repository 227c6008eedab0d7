package io.fci.consistency;

import io.fci.consistency.ApiReply.MaybeDone;
import io.fci.consistency.ApiReply.NotDone;
import io.fci.consistency.ApiReply.Written;
import io.fci.consistency.ApiRequest.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Searches for an order of the calls on some names that respects real time and that [GroupModel] explains: the
/// depth-first search of Wing and Gong, with Lowe's cache of visited configurations.
///
/// All calls with one request ID share a single write step, so an order that applies a request twice does not exist.
final class LinearizationSearch {
    private static final long NEVER = Long.MAX_VALUE;
    private static final int REPORTED_CALLS = 10;

    /// @param problem empty only if an order was found; a search that gave up has one too
    /// @param writes the applied writes in that order
    record Conclusion(Optional<String> problem, List<AppliedWrite> writes) {}

    /// @param revision 0 if unknown
    record AppliedWrite(RecordedCall call, long revision, GroupModel after) {}

    /// A step that takes effect at one instant from `start` to `end`. A write that ends `NEVER` need not take effect at all.
    ///
    /// @param after the steps that must come first: the rejections of the same request
    private record Point(RecordedCall call, long start, long end, boolean writes, List<Integer> after) {
        long revision() {
            return call.reply() instanceof Written written ? written.revision() : 0;
        }
    }

    private record Configuration(BitSet done, GroupModel model) {}

    /// @param write the step that led here
    private record Path(Configuration at, int write, @Nullable Path previous) {}

    private final Set<String> names;
    private final List<RecordedCall> calls;
    private final List<Point> points = new ArrayList<>();

    /// @param calls all calls that touch these names
    LinearizationSearch(Set<String> names, List<RecordedCall> calls) {
        this.names = new TreeSet<>(names);
        this.calls = calls;
        calls.stream().filter(call -> !(call.reply() instanceof NotDone))
                .collect(Collectors.groupingBy(RecordedCall::id, LinkedHashMap::new, Collectors.toList()))
                .values().forEach(this::addRequest);
    }

    private void addRequest(List<RecordedCall> repeats) {
        var observations = new ArrayList<Integer>();
        var attempts = new ArrayList<RecordedCall>();
        for (var call : repeats) {
            if (call.reply() instanceof Written || call.reply() instanceof MaybeDone) {
                attempts.add(call);
            } else {
                observations.add(points.size());
                points.add(new Point(call, call.start(), call.end(), false, List.of()));
            }
        }
        attempts.stream().min(Comparator.comparingLong(LinearizationSearch::deadline))
                .ifPresent(first -> points.add(new Point(first,
                        attempts.stream().mapToLong(RecordedCall::start).min().orElseThrow(), deadline(first), true,
                        observations)));
    }

    private static long deadline(RecordedCall call) {
        return call.reply() instanceof MaybeDone ? NEVER : call.end();
    }

    Conclusion run(int maxConfigurations) {
        var visited = new HashSet<Configuration>();
        var deepest = new Path(observe(new BitSet(), GroupModel.EMPTY), -1, null);
        long furthest = Long.MIN_VALUE;
        var stack = new ArrayDeque<>(List.of(deepest));
        while (!stack.isEmpty()) {
            var path = stack.pop();
            if (!visited.add(path.at())) {
                continue;
            }
            long horizon = horizon(path.at().done());
            if (horizon == NEVER) {
                return new Conclusion(Optional.empty(), writes(path));
            }
            if (horizon > furthest) {
                furthest = horizon;
                deepest = path;
            }
            if (visited.size() > maxConfigurations) {
                return failure("the search gave up after " + maxConfigurations + " configurations", deepest);
            }
            successors(path, horizon).reversed().forEach(stack::push);
        }
        return failure("not linearizable", deepest);
    }

    /// Only steps that began by this time can be next.
    private long horizon(BitSet done) {
        return pending(done).mapToLong(i -> points.get(i).end()).min().orElse(NEVER);
    }

    private IntStream pending(BitSet done) {
        return IntStream.iterate(done.nextClearBit(0), i -> i < points.size(), i -> done.nextClearBit(i + 1));
    }

    /// Takes all reads and rejections that fit. They change nothing, so taking them early never loses an order.
    private Configuration observe(BitSet done, GroupModel model) {
        int before;
        do {
            before = done.cardinality();
            long horizon = horizon(done);
            for (int i : pending(done).toArray()) {
                var point = points.get(i);
                if (!point.writes() && point.start() <= horizon
                        && model.explains(point.call().request(), point.call().reply(), names)) {
                    done.set(i);
                }
            }
        } while (done.cardinality() > before);
        return new Configuration(done, model);
    }

    /// The writes that can be next, the most urgent first. Acknowledged revisions must not fall.
    private List<Path> successors(Path path, long horizon) {
        var done = path.at().done();
        long nextRevision = pending(done).mapToLong(i -> points.get(i).revision()).filter(revision -> revision > 0)
                .min().orElse(0);
        var candidates = pending(done).filter(i -> {
            var point = points.get(i);
            return point.writes() && point.start() <= horizon && point.revision() <= nextRevision
                    && point.after().stream().allMatch(done::get);
        }).boxed().sorted(Comparator.comparingLong(i -> points.get(i).end())).toList();
        var successors = new ArrayList<Path>();
        // Equal writes with equal replies are interchangeable, so the most urgent one stands for all.
        var tried = new HashSet<List<Object>>();
        for (int i : candidates) {
            var call = points.get(i).call();
            if (tried.add(List.of(call.request(), call.reply()))) {
                path.at().model().write((Write) call.request(), call.reply()).ifPresent(model -> {
                    var next = (BitSet) done.clone();
                    next.set(i);
                    successors.add(new Path(observe(next, model), i, path));
                });
            }
        }
        return successors;
    }

    private List<AppliedWrite> writes(Path last) {
        var writes = new ArrayList<AppliedWrite>();
        for (var path = last; path.previous() != null; path = path.previous()) {
            var point = points.get(path.write());
            writes.add(new AppliedWrite(point.call(), point.revision(), path.at().model()));
        }
        return writes.reversed();
    }

    private Conclusion failure(String what, Path deepest) {
        var pending = pending(deepest.at().done()).mapToObj(points::get)
                .sorted(Comparator.comparingLong(Point::end)).toList();
        var stuck = pending.getFirst();
        var writes = writes(deepest);
        var recent = writes.subList(Math.max(0, writes.size() - REPORTED_CALLS / 2), writes.size()).stream()
                .map(write -> "  " + write.call() + "\n").collect(Collectors.joining());
        var open = pending.stream().skip(1)
                .filter(point -> point.writes() && point.start() <= stuck.end()
                        && point.after().stream().allMatch(deepest.at().done()::get))
                .limit(REPORTED_CALLS).map(Point::call).toList();
        return new Conclusion(Optional.of("groups " + names + ": " + what + ". The longest order ends with\n" + recent
                + "in the state " + deepest.at().model() + ", and does not explain\n"
                + RecordedCall.lines(calls.stream().filter(call -> call.id().equals(stuck.call().id())).toList())
                + "Other writes that may be next:\n" + RecordedCall.lines(open)
                + "Recent slow writes that were promised not to apply:\n" + RecordedCall.lines(promises(stuck))),
                List.of());
    }

    /// A write that breaks its promise is usually one that met a timeout.
    private List<RecordedCall> promises(Point stuck) {
        return calls.stream()
                .filter(call -> call.request() instanceof Write && call.start() <= stuck.end()
                        && (call.reply() instanceof NotDone || call.reply() instanceof ApiReply.Rejected))
                .sorted(Comparator.comparingLong(RecordedCall::end).reversed()).limit(20L * REPORTED_CALLS)
                .sorted(Comparator.comparingLong(call -> call.start() - call.end())).limit(REPORTED_CALLS / 2)
                .toList();
    }
}
