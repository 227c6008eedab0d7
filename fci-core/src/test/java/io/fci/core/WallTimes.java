package io.fci.core;

import io.fci.core.state.Event;
import io.fci.core.state.Fencing;
import io.fci.core.state.Group;
import io.fci.core.state.HealthReport;
import io.fci.core.state.Hold;
import io.fci.core.state.Holds;
import io.fci.core.state.Moment;
import io.fci.core.state.Node;
import io.fci.core.state.Operation;
import io.fci.core.state.Ownership;
import io.fci.core.state.PauseState;
import io.fci.core.state.RequirementResult;
import io.fci.core.state.RequirementState;
import io.fci.core.state.ResourceState;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;

/// A state without what the leaders' wall clocks said: what is left must not depend on them.
final class WallTimes {
    private WallTimes() {}

    static State erased(State s) {
        return new State(s.clusterId(), s.revision(), s.clusterTime(), s.featureLevel(),
                Sorted.mapValues(s.nodes(), WallTimes::erased), Sorted.mapValues(s.groups(), WallTimes::erased),
                Sorted.mapValues(s.operations(), WallTimes::erased), s.requests(),
                Sorted.mapValues(s.events(), WallTimes::erased), s.access(), s.membership())
                .withSettings(s.settings()).withSuspensions(s.suspensions());
    }

    private static Event erased(Event e) {
        return new Event(e.revision(), e.index(), 0, e.severity(), e.reason(), e.subject(), e.node(), e.message(),
                e.operation(), e.facts()).withAuthor(e.author());
    }

    private static Node erased(Node n) {
        return new Node(n.membership(),
                new Node.Lease(n.life(), erased(n.lease().since()), n.guard(), n.lease().teardown(),
                        n.lease().losses(), n.counts(), n.leaseRevoked()),
                n.machine(),
                n.health(), erased(n.fencing()),
                new Node.Administration(erased(n.pauseState()), n.maintenance().map(WallTimes::erased)));
    }

    private static Moment erased(Moment m) {
        return new Moment(m.clusterTime(), 0);
    }

    private static PauseState erased(PauseState s) {
        return s instanceof PauseState.Paused p
                ? new PauseState.Paused(p.reason(), p.by(), p.since(), 0, p.drain(), p.shutdown(), p.untilReboot(),
                        p.untilRejoin())
                : s;
    }

    private static Fencing erased(Fencing f) {
        return new Fencing(f.generation(), f.devices(),
                Sorted.mapValues(f.tests(), t -> new Fencing.Test(t.by(), t.failure(), t.since(), 0)),
                f.job().map(j -> new Fencing.Job(j.incarnation(), j.attempt(), j.order(), j.assigned(), j.failure(),
                        j.operation(),
                        j.since(), 0)));
    }

    private static Ownership erased(Ownership o) {
        return o instanceof Ownership.Waiting w
                ? new Ownership.Waiting(w.node(), w.incarnation(), w.takeover(), w.next(), w.since(), 0)
                : o;
    }

    private static Group erased(Group g) {
        var v = g.versions();
        var versions = new Group.Versions(v.generation(), v.createRevision(), v.modRevision(), 0, 0, v.updatedBy());
        var holds = new Holds(g.holds().maintenance().map(WallTimes::erased),
                Sorted.mapValues(g.holds().maintained(), WallTimes::erased),
                Sorted.mapValues(g.holds().locked(), WallTimes::erased));
        return new Group(new Group.Meta(g.name(), g.uid(), versions, g.labels(), g.meta().strict()), g.specified(),
                erased(g.ownership()),
                Sorted.mapValues(g.resources(), WallTimes::erased), new Group.Administration(g.kept(), holds),
                g.history(), g.probes(), new RequirementState(Sorted.mapValues(g.requirements().results(),
                        results -> Sorted.mapValues(results, WallTimes::erased)), g.deferredStart()));
    }

    private static RequirementResult erased(RequirementResult r) {
        return new RequirementResult(r.failure(), r.revision(), erased(r.since()), r.recovered());
    }

    private static Hold erased(Hold h) {
        return new Hold(h.reason(), h.by(), h.since(), 0, h.until());
    }

    private static ResourceState erased(ResourceState r) {
        return new ResourceState(r.phase(), r.attempt(), r.abandoned(), r.restarts(), r.failure(), r.since(), 0,
                r.vacated(), r.past(), r.health().map(h -> new HealthReport(h.well(), h.words(), 0)));
    }

    private static Operation erased(Operation o) {
        var steps = o.steps().stream()
                .map(s -> new Operation.Step(s.action(), s.target(), s.node(), 0, s.elapsedMillis(), s.failure()))
                .toList();
        return new Operation(o.id(), o.kind(), o.about(), o.trigger(), o.route(),
                new Operation.Course(o.progress(), steps, erased(o.course().started()), 0, o.outage()));
    }
}
