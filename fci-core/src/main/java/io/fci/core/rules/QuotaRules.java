package io.fci.core.rules;

import io.fci.core.command.Command;
import io.fci.core.command.Refusal;
import io.fci.core.state.Event.Severity;
import io.fci.core.state.EventCode;
import io.fci.core.state.Feature;
import io.fci.core.state.Footprint;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Quota;
import io.fci.core.state.State;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Enforces the [Quota]. Only client requests that add data are refused, never reports, failovers or deletions.
public final class QuotaRules {
    private static final String SHRINK = "delete or shrink groups, or move long values into files on the nodes";

    private QuotaRules() {}

    /// Called after the command has run in `turn`.
    public static void enforce(State before, Turn turn, Command command) {
        var used = before.groups().footprint();
        var next = turn.state().groups().footprint();
        if (next.equals(used) || !Feature.STATE_QUOTA.isIn(before)) {
            return;
        }
        var growth = next.minus(used);
        Optional<Refusal> refusal = switch (command) {
            case Command.CreateGroup c -> objection(before, c.group(), c.spec(), c.labels());
            case Command.UpdateGroup c -> objection(before, c.group(), c.spec(), c.labels()).or(() -> c.defer()
                    ? refusal(used, growth, "a deferred change stores both versions, so apply it at once instead")
                    : Optional.empty());
            case Command.Maintain _,Command.LockResource _ -> refusal(used, growth, "omit the reason, or " + SHRINK);
            default -> Optional.empty();
        };
        if (refusal.isPresent()) {
            throw Refused.of(refusal.get());
        }
        if (Quota.warning(used).isEmpty()) {
            Quota.warning(next).ifPresent(warning -> turn.event(Severity.WARNING, EventCode.QUOTA_NEARLY_FULL,
                    "groups/" + turn.state().groups().changedSince(before.groups()).getFirst(), Optional.empty(),
                    warning, OptionalLong.empty()));
        }
    }

    /// Why the group could not be created or updated with this content; empty if it fits.
    public static Optional<Refusal> objection(State state, GroupName name, GroupSpec spec, Map<String, String> labels) {
        if (!Feature.STATE_QUOTA.isIn(state)) {
            return Optional.empty();
        }
        var stored = state.group(name).map(group -> Footprint.of(group.spec(), group.labels())).orElse(Footprint.ZERO);
        var growth = Footprint.of(spec, labels).minus(stored);
        long copies = 1 + (spec.hasChildren() ? state.nodes().keySet().stream().filter(spec::lists).count() : 0);
        return refusal(state.groups().footprint(), new Footprint(growth.bytes() * copies, growth.values() * copies),
                SHRINK);
    }

    /// Data from an earlier release may exceed the quota already, so only a measure that grows is checked.
    private static Optional<Refusal> refusal(Footprint used, Footprint growth, String remedy) {
        var next = used.plus(growth);
        boolean bytes = growth.bytes() > 0 && next.bytes() > Quota.LIMIT.bytes();
        boolean values = growth.values() > 0 && next.values() > Quota.LIMIT.values();
        if (!bytes && !values) {
            return Optional.empty();
        }
        return Optional.of(Refusal.of(Refusal.Reason.LIMIT_EXCEEDED,
                "the change would exceed the state quota (" + Quota.describe(next) + "); " + remedy,
                "quota", bytes ? "bytes" : "values",
                "limit", Long.toString(bytes ? Quota.LIMIT.bytes() : Quota.LIMIT.values())));
    }
}
