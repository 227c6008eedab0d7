package io.fci.core.rules;

import static io.fci.core.command.Refusal.Reason.STALE;

import io.fci.core.command.Command;
import io.fci.core.state.Event.Severity;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Ownership.Intent;
import io.fci.core.state.Ownership.Owned;
import io.fci.core.state.Ownership.Unowned;
import java.util.Optional;

/// An owner gives a group away.
public final class ReleaseRules {
    private ReleaseRules() {}

    /// The owner stopped the group and proved it: what was to follow follows now, in the same turn.
    public static void released(Turn turn, Command.Released c) {
        var group = turn.state().group(c.group()).orElse(null);
        if (group == null || !(group.ownership() instanceof Owned owned)
                || !owned.is(c.node(), c.incarnation(), c.epoch())) {
            throw Refused.because(STALE, "epoch " + c.epoch() + " of group " + c.group() + " on " + c.node()
                    + " is over already");
        }
        if (!(owned.intent() instanceof Intent.Stop(var next))) {
            throw Refused.because(STALE, "group " + c.group() + " is wanted on " + c.node());
        }
        for (var each : c.stopped()) {
            ReportRules.report(turn, new Command.ReportResource(c.node(), c.incarnation(), c.group(), c.epoch(),
                    each.resource(), each.attempt(), new Command.Report.Stopped(), each.elapsedMillis()));
        }
        var stopped = turn.state().group(c.group()).orElseThrow();
        var free = stopped.withOwnership(new Unowned(Optional.empty()));
        turn.event(Severity.INFO, "GROUP_RELEASED", free, Optional.of(c.node()),
                MessageCode.GROUP_RELEASED.of(c.group(), c.node(), c.epoch()), "epoch",
                Long.toString(c.epoch()));
        TakeoverRules.settle(turn, stopped, free, next, Assignment::handOver);
    }
}
