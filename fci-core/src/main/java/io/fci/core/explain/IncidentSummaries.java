package io.fci.core.explain;

import io.fci.core.explain.Incident.Kind;
import io.fci.core.explain.Incident.Outcome;
import io.fci.core.explain.IncidentImpact.Result;
import io.fci.core.state.Event;
import io.fci.core.state.EventCode;
import io.fci.core.state.GroupName;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Operation;
import io.fci.core.state.Quota;
import io.fci.core.state.State;
import io.fci.core.wording.Wording;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// Summarises incidents from the operations and events that the state still has.
public final class IncidentSummaries {
    private static final int MAX_NAMES = 5;
    private static final long ECHO_MILLIS = 5_000;
    private static final int MAX_DRAIN_CHARACTERS = 500;

    private final State state;
    private final long id;
    private final List<Operation> operations = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();

    private IncidentSummaries(State state, long id) {
        this.state = state;
        this.id = id;
    }

    /// The newest first.
    public static List<Incident> latest(State state, int limit) {
        return collect(state).reversed().values().stream().flatMap(each -> each.summarise().stream()).limit(limit)
                .toList();
    }

    public static Optional<Incident> of(State state, long id) {
        return Optional.ofNullable(collect(state).get(id)).flatMap(IncidentSummaries::summarise);
    }

    private static SortedMap<Long, IncidentSummaries> collect(State state) {
        var all = new TreeMap<Long, IncidentSummaries>();
        for (var operation : state.operations().values()) {
            operation.incident()
                    .ifPresent(id -> all.computeIfAbsent(id, _ -> new IncidentSummaries(state, id)).operations
                            .add(operation));
        }
        for (var event : state.events().values()) {
            event.incident()
                    .ifPresent(id -> all.computeIfAbsent(id, _ -> new IncidentSummaries(state, id)).events.add(event));
        }
        return all;
    }

    /// Empty if only some of its steps are left.
    private Optional<Incident> summarise() {
        var loss = events.stream().filter(event -> event.is(EventCode.NODE_LOST)).findFirst();
        if (loss.isPresent()) {
            return Optional.of(summarise(Kind.NODE_LOST, loss.get().subject(), loss.get().message(),
                    loss.get().wallMillis()));
        }
        // The first operation may have been running before the failure, or may be a retry long after it.
        var failure = events.stream().filter(event -> event.is(EventCode.RESOURCE_FAILED) && event.revision() == id)
                .findFirst();
        return operations.stream().findFirst()
                .filter(first -> failure.isEmpty() || first.message().is(MessageCode.FAILED_ON))
                .flatMap(first -> kind(first).map(
                        kind -> summarise(kind, subject(first, kind), first.message(),
                                first.course().started().wall())))
                .or(() -> failure.map(
                        event -> summarise(Kind.RESOURCE_FAILED, event.story(), event.message(), event.wallMillis())));
    }

    private static Optional<Kind> kind(Operation first) {
        return Optional.ofNullable(switch (first.cause()) {
            case NODE_LOST -> Kind.NODE_LOST;
            case NODE_DRAINED -> Kind.DRAIN;
            case RESOURCE_FAILED -> Kind.RESOURCE_FAILED;
            case REQUIREMENT_FAILED -> Kind.REQUIREMENT_FAILED;
            case REQUESTED, INITIAL_PLACEMENT, CONFIG_CHANGED, FAILBACK ->
                first.kind() == Operation.Kind.DRAIN ? Kind.DRAIN : null;
        });
    }

    private static String subject(Operation first, Kind kind) {
        return switch (first.about()) {
            case Operation.About.OfNode(var node) -> "nodes/" + node;
            case Operation.About.OfGroup(var group) -> first.from().filter(_ -> kind != Kind.RESOURCE_FAILED)
                    .map(node -> "nodes/" + node).orElse("groups/" + group);
        };
    }

    private Incident summarise(Kind kind, String subject, Message cause, long startedWall) {
        var impacts = operations.isEmpty() ? impactOfFailure(subject) : impacts();
        var outage = impacts.stream().filter(each -> each.result() == Result.ONLINE)
                .flatMapToLong(each -> each.outageMillis().stream()).max();
        var drain = operations.stream().filter(each -> each.kind() == Operation.Kind.DRAIN).findFirst();
        boolean partial = isPartial();
        var clauses = new ArrayList<>(List.of(brief(IncidentKills.sharedCause(cause), Quota.MAX_EVENT_CHARACTERS)));
        clauses.addAll(IncidentKills.clauses(state, id, operations, cause));
        failures().ifPresent(clauses::add);
        clauses.addAll(results(impacts));
        if (drain.map(Operation::progress).orElse(null) instanceof Operation.Progress.Failed(var why)) {
            clauses.add("the drain failed: " + brief(why, MAX_DRAIN_CHARACTERS));
        } else if (impacts.isEmpty() && !partial && kind != Kind.RESOURCE_FAILED) {
            clauses.add(kind == Kind.DRAIN ? "no group had to move" : "it began no failover");
        }
        outage.ifPresent(millis -> clauses.add((impacts.size() > 1 ? "longest outage " : "outage ") + millis + " ms"
                + (operations.size() > impacts.size() + drain.stream().count() ? " in total" : "")));
        if (partial) {
            clauses.add("the history is full, so groups or steps may be missing");
        }
        long updated = LongStream.concat(events.stream().mapToLong(Event::wallMillis),
                operations.stream().mapToLong(each -> each.course().endedWall())).reduce(startedWall, Math::max);
        return new Incident(id, kind, outcome(impacts, drain), subject, String.join("; ", clauses),
                events.stream().map(Event::severity).max(Comparator.naturalOrder()).orElse(Event.Severity.INFO),
                startedWall, updated, impacts.stream().map(IncidentImpact::group).toList(), outage, partial);
    }

    private List<IncidentImpact> impacts() {
        var byGroup = new TreeMap<GroupName, List<Operation>>();
        operations.forEach(operation -> operation.group()
                .ifPresent(group -> byGroup.computeIfAbsent(group, _ -> new ArrayList<>()).add(operation)));
        return byGroup.entrySet().stream().map(each -> IncidentImpact.of(state, each.getKey(), each.getValue()))
                .sorted(Comparator.comparing(IncidentImpact::result)).toList();
    }

    private List<IncidentImpact> impactOfFailure(String subject) {
        return Optional.of(subject).filter(name -> name.startsWith("groups/"))
                .flatMap(name -> state.group(new GroupName(name.substring("groups/".length()))))
                .flatMap(group -> IncidentImpact.ofFailure(state, group, id)).stream().toList();
    }

    /// A series may have gone on for another reason than it began.
    private Optional<String> failures() {
        var all = events.stream().filter(event -> event.is(EventCode.RESOURCE_FAILED)).toList();
        var failures = all.stream().filter(event -> all.stream().noneMatch(other -> isEcho(event, other))).toList();
        return Optional.of(failures.size()).filter(count -> count > 1)
                .map(count -> (events.getFirst().revision() == id ? "" : "at least ") + count + " failures, the last: "
                        + Wording.of(failures.getLast()));
    }

    /// The exit of a primary's server fails both its copy and its group.
    private static boolean isEcho(Event ofCopy, Event ofGroup) {
        return Math.abs(ofCopy.wallMillis() - ofGroup.wallMillis()) <= ECHO_MILLIS && ofGroup.node()
                .filter(node -> ofCopy.story().equals(ofGroup.story() + "@" + node)).isPresent();
    }

    private static List<String> results(List<IncidentImpact> impacts) {
        // "Back online" for a copy would contradict a group that is still down.
        var groups = new TreeSet<>(impacts.stream().map(IncidentImpact::group).toList());
        var byResult = impacts.stream()
                .filter(each -> each.result() != Result.ONLINE || !each.group().isChild()
                        || !groups.contains(each.group().root()))
                .collect(Collectors.groupingBy(IncidentImpact::result, TreeMap::new, Collectors.toList()));
        return byResult.entrySet().stream().map(each -> each.getKey().words() + ": " + names(each.getValue())).toList();
    }

    private static String names(List<IncidentImpact> impacts) {
        return impacts.stream().limit(MAX_NAMES)
                .map(each -> each.group() + each.node().filter(_ -> each.result() == Result.ONLINE)
                        .map(node -> " on " + node).orElse(""))
                .collect(Collectors.joining(", "))
                + (impacts.size() > MAX_NAMES ? " and " + (impacts.size() - MAX_NAMES) + " more" : "");
    }

    private static Outcome outcome(List<IncidentImpact> impacts, Optional<Operation> drain) {
        var results = impacts.stream().map(IncidentImpact::result).toList();
        if (results.contains(Result.DOWN) || results.contains(Result.DEGRADED)
                || drain.filter(each -> each.progress() instanceof Operation.Progress.Failed).isPresent()) {
            return Outcome.FAILED;
        }
        return results.contains(Result.PENDING) || drain.filter(Operation::isRunning).isPresent()
                ? Outcome.IN_PROGRESS
                : Outcome.ENDED;
    }

    /// Operations are numbered without gaps. A dropped one does not say whose it was.
    private boolean isPartial() {
        if (operations.isEmpty()) {
            return hasDroppedSince(events.getFirst().wallMillis());
        }
        long first = Math.max(1, operations.getFirst().id() - 1);
        long last = operations.getLast().id();
        return LongStream.rangeClosed(first, last).anyMatch(each -> !state.operations().containsKey(each));
    }

    private boolean hasDroppedSince(long wall) {
        long expected = 1;
        for (var operation : state.operations().values()) {
            if (operation.id() != expected && operation.course().started().wall() >= wall) {
                return true;
            }
            expected = operation.id() + 1;
        }
        return false;
    }

    /// A cause may quote a credential, and masking recognises only a whole one. So it is cut no sooner than its event.
    private static String brief(Message message, int limit) {
        return Wording.of(Message.text(Wording.of(message)).within(limit));
    }
}
