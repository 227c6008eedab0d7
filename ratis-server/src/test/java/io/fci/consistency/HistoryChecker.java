package io.fci.consistency;

import io.fci.consistency.ApiReply.Written;
import io.fci.consistency.LinearizationSearch.AppliedWrite;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Checks a history of calls and the watches that ran beside it.
final class HistoryChecker {
    static final int MAX_CONFIGURATIONS = 100_000;

    private HistoryChecker() {}

    /// @return readable reports; empty only if the history was proved correct
    static List<String> problems(List<RecordedCall> calls, List<WatchLog> watches) {
        return problems(calls, watches, MAX_CONFIGURATIONS);
    }

    static List<String> problems(List<RecordedCall> recorded, List<WatchLog> watches, int maxConfigurations) {
        var problems = new ArrayList<String>();
        var calls = FinalAnswers.resolve(recorded, problems::add);
        var writes = new ArrayList<AppliedWrite>();
        for (var names : linkedNames(calls)) {
            var touching = calls.stream().filter(call -> call.request().names().isEmpty()
                    || !Collections.disjoint(call.request().names(), names)).toList();
            var conclusion = new LinearizationSearch(names, touching).run(maxConfigurations);
            conclusion.problem().ifPresent(problems::add);
            writes.addAll(conclusion.writes());
        }
        // Without an order of the writes there is nothing to compare a watch with.
        if (problems.isEmpty()) {
            watches.forEach(watch -> new WatchChecker(watch, writes, calls).problem().ifPresent(problems::add));
        }
        calls.stream().collect(Collectors.groupingBy(RecordedCall::id, LinkedHashMap::new, Collectors.toList()))
                .values().stream().flatMap(repeats -> changedAnswer(repeats).stream()).limit(3).forEach(problems::add);
        return problems;
    }

    /// Linearizability is local, so names are checked apart unless a rename links them.
    private static List<Set<String>> linkedNames(List<RecordedCall> calls) {
        var sets = new ArrayList<Set<String>>();
        for (var call : calls) {
            link(sets, call.request().names());
            if (call.reply() instanceof ApiReply.Found found) {
                found.groups().keySet().forEach(name -> link(sets, List.of(name)));
            }
        }
        return sets;
    }

    private static void link(List<Set<String>> sets, List<String> names) {
        var merged = new HashSet<>(names);
        sets.stream().filter(set -> !Collections.disjoint(set, names)).forEach(merged::addAll);
        sets.removeIf(merged::containsAll);
        if (!merged.isEmpty()) {
            sets.add(merged);
        }
    }

    /// Once a request has succeeded, every answer to it has the same revision and etag.
    private static Optional<String> changedAnswer(List<RecordedCall> repeats) {
        return repeats.stream().filter(call -> call.reply() instanceof Written)
                .min(Comparator.comparingLong(RecordedCall::end))
                .flatMap(first -> repeats.stream().filter(other -> contradicts(first, other)).findFirst()
                        .map(other -> "request " + first.id() + " did not get its first answer again:\n"
                                + RecordedCall.lines(List.of(first, other))));
    }

    private static boolean contradicts(RecordedCall first, RecordedCall other) {
        var answer = (Written) first.reply();
        if (other.reply() instanceof Written again) {
            return again.revision() != answer.revision() || !again.etag().equals(answer.etag())
                    || again.generation() != answer.generation()
                    || (again.group().isPresent() && answer.group().isPresent() && !again.equals(answer));
        }
        return other.reply() instanceof ApiReply.Rejected && other.start() > first.end();
    }
}
