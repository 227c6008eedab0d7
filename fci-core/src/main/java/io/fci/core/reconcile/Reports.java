package io.fci.core.reconcile;

import io.fci.core.command.Command;
import io.fci.core.reconcile.Orders.EpochKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tells the log, and tells it again until it has heard. Per subject one report is under way and at most one waits:
/// a newer one replaces the one that waits.
///
/// What nothing follows from may be told a little later: an entry of the log costs every node a write to its disk,
/// and what is urgent would wait for it.
///
/// A start is reported only after the earlier stops of its group, and not while one of its dependants is stopping.
/// Otherwise the log would see a restarted resource beside dependants that still count as online, and end the outage
/// early.
final class Reports {
    private static final long AGAIN_MILLIS = 200;
    private static final long LATER_MILLIS = 100;
    private static final long MAX_HELD_START_MILLIS = 250;

    private final List<Deed> deeds;
    private final Predicate<Subject> hasStoppingDependant;
    private final Map<Subject, Line> lines = new LinkedHashMap<>();

    /// The subjects whose lines may hold a stop. The many starts of a failover must not search all lines.
    private final Set<Subject> stops = new LinkedHashSet<>();
    /// The starts that wait for the rest of their group, oldest first.
    private final Map<EpochKey, List<Subject>> heldStarts = new TreeMap<>();

    private static final class Line {
        Command current;
        boolean underWay;
        /// Never sent yet.
        boolean kept;
        long notBefore;
        long heldSince;
        @Nullable
        Command next;
        /// The starts that were sent with this one, and share its answer.
        List<Subject> passengers = List.of();

        Line(Command first) {
            current = first;
        }
    }

    /// @param deeds where what is to be told is added
    Reports(List<Deed> deeds, Predicate<Subject> hasStoppingDependant) {
        this.deeds = deeds;
        this.hasStoppingDependant = hasStoppingDependant;
    }

    /// @param subject what the report is about; equal subjects are told in order
    void tell(Subject subject, Command command, long now) {
        noteStop(subject, command);
        var line = lines.get(subject);
        if (line == null) {
            line = new Line(command);
            lines.put(subject, line);
        } else if (line.underWay) {
            line.next = command;
        } else if (line.kept) {
            // The log must hear both.
            line.notBefore = 0;
            line.next = command;
        } else {
            line.current = command;
        }
        send(subject, line, now);
    }

    /// The same, told with what comes next about the subject, or in 100 ms.
    void tellLater(Subject subject, Command command, long now) {
        if (lines.containsKey(subject)) {
            tell(subject, command, now);
            return;
        }
        noteStop(subject, command);
        var line = new Line(command);
        line.kept = true;
        line.notBefore = now + LATER_MILLIS;
        lines.put(subject, line);
    }

    /// Reports the start of a resource without health checks, together with the group's other such starts. They are
    /// sent before any other report of the group.
    ///
    /// @param last false if more starts are about to follow
    void tellStart(Subject subject, Command command, boolean last, long now) {
        var key = subject.key();
        var line = new Line(command);
        if (lines.containsKey(subject) || !earlierStops(subject, line).isEmpty() || awaitsDependant(subject, line)) {
            tell(subject, command, now);
            return;
        }
        line.kept = true;
        line.notBefore = now + MAX_HELD_START_MILLIS;
        line.heldSince = now;
        lines.put(subject, line);
        heldStarts.computeIfAbsent(key, _ -> new ArrayList<>()).add(subject);
        if (last) {
            sendHeldStarts(key);
        }
    }

    private void sendHeldStarts(EpochKey key) {
        var subjects = heldStarts.remove(key);
        if (subjects == null) {
            return;
        }
        var carrier = Objects.requireNonNull(lines.get(subjects.getLast()));
        var earlier = new ArrayList<Command.StartedResource>();
        for (var subject : subjects) {
            var line = Objects.requireNonNull(lines.get(subject));
            line.underWay = true;
            line.kept = false;
            var report = (Command.ReportResource) line.current;
            earlier.add(new Command.StartedResource(report.resource(), report.attempt(), report.elapsedMillis(),
                    carrier.heldSince - line.heldSince));
        }
        earlier.removeLast();
        var last = subjects.removeLast();
        carrier.passengers = subjects;
        deeds.add(new Deed.Tell(last, ((Command.ReportResource) carrier.current).after(earlier)));
    }

    private static boolean isHeldStart(Line line) {
        return line.kept && isStart(line);
    }

    private void noteStop(Subject subject, Command command) {
        if (isStop(command)) {
            stops.add(subject);
        }
    }

    private static boolean isStop(@Nullable Command command) {
        return command instanceof Command.ReportResource report && report.report() instanceof Command.Report.Stopped;
    }

    /// The other subjects of the group whose stops a start waits for. A line that is itself waiting is not among them.
    private List<Subject> earlierStops(Subject subject, Line line) {
        if (stops.isEmpty() || !isStart(line)) {
            return List.of();
        }
        return stops.stream().filter(other -> other.key().equals(subject.key()) && !other.equals(subject))
                .filter(other -> holdsStop(lines.get(other))).toList();
    }

    private static boolean isStart(Line line) {
        return line.current instanceof Command.ReportResource report
                && report.report() instanceof Command.Report.Online;
    }

    private boolean awaitsDependant(Subject subject, Line line) {
        return isStart(line) && hasStoppingDependant.test(subject);
    }

    private static boolean holdsStop(@Nullable Line line) {
        return line != null && (isStop(line.current) || (line.underWay && isStop(line.next)));
    }

    /// Takes back what was not sent yet about resources of the ownership that were stopped: it is told in another way.
    List<Command.StoppedResource> takeStopped(EpochKey key) {
        var taken = new ArrayList<Command.StoppedResource>();
        lines.entrySet().removeIf(e -> e.getKey().key().equals(key) && e.getValue().kept
                && stopped(e.getValue().current).map(taken::add).orElse(false));
        lines.forEach((subject, line) -> {
            if (subject.key().equals(key) && stopped(line.next).map(taken::add).orElse(false)) {
                line.next = null;
            }
        });
        stops.retainAll(lines.keySet());
        return taken;
    }

    private static Optional<Command.StoppedResource> stopped(@Nullable Command command) {
        return command instanceof Command.ReportResource report && report.report().equals(new Command.Report.Stopped())
                ? Optional.of(new Command.StoppedResource(report.resource(), report.attempt(), report.elapsedMillis()))
                : Optional.empty();
    }

    boolean telling(Subject subject) {
        return lines.containsKey(subject);
    }

    /// @param decided false: nobody knows whether the log has it
    void answered(Subject subject, boolean decided, long now) {
        var line = lines.get(subject);
        // The answer may be to a report from before clear().
        if (line == null || !line.underWay) {
            return;
        }
        var passengers = line.passengers;
        line.passengers = List.of();
        passengers.forEach(passenger -> answered(passenger, decided, now));
        line.underWay = false;
        if (line.next != null) {
            line.current = line.next;
            line.next = null;
            line.notBefore = 0;
            send(subject, line, now);
        } else if (decided) {
            lines.remove(subject);
        } else {
            line.notBefore = now + AGAIN_MILLIS;
        }
        if (stops.contains(subject) && !holdsStop(lines.get(subject))) {
            stops.remove(subject);
            again(now);
        }
    }

    /// Sends what was not decided before and whose pause is over.
    void again(long now) {
        lines.forEach((subject, line) -> send(subject, line, now));
    }

    /// When [#again] has something to do; never later than `latest`.
    long nextLook(long latest) {
        long next = latest;
        for (var each : lines.entrySet()) {
            var line = each.getValue();
            if (isHeldStart(line) || (!line.underWay && earlierStops(each.getKey(), line).isEmpty()
                    && !awaitsDependant(each.getKey(), line))) {
                next = Math.min(next, line.notBefore);
            }
        }
        return next;
    }

    /// What was to be told is about an incarnation that is over.
    void clear() {
        lines.clear();
        stops.clear();
        heldStarts.clear();
    }

    private void send(Subject subject, Line line, long now) {
        if (line.underWay || now < line.notBefore) {
            return;
        }
        sendHeldStarts(subject.key());
        if (line.underWay) {
            return;
        }
        var earlier = earlierStops(subject, line);
        for (var other : earlier) {
            var stop = lines.get(other);
            if (stop != null && stop.kept) {
                stop.notBefore = 0;
                send(other, stop, now);
            }
        }
        if (!earlier.isEmpty() || awaitsDependant(subject, line)) {
            return;
        }
        line.underWay = true;
        line.kept = false;
        deeds.add(new Deed.Tell(subject, line.current));
    }
}
