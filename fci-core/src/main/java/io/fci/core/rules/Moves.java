package io.fci.core.rules;

import io.fci.core.placement.RequirementResults;
import io.fci.core.state.Event.Severity;
import io.fci.core.state.EventCode;
import io.fci.core.state.Group;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation.Cause;
import io.fci.core.state.Operation.Kind;
import io.fci.core.state.Ownership.Next;
import io.fci.core.state.Ownership.Owned;
import java.util.Optional;
import java.util.OptionalLong;

/// Planned moves that the cluster makes by itself.
final class Moves {
    private Moves() {}

    /// @param target empty: it stops, and waits for a node
    static void leave(Turn turn, Group group, Owned owned, Optional<NodeName> target, Kind kind, Cause cause,
            Message why) {
        var begun = Operations.begin(turn, group, kind, cause, why, OptionalLong.of(turn.now()));
        target.ifPresent(to -> Operations.to(turn, begun, to));
        turn.put(GroupRules.redirect(begun, new Next.Assign(target, Optional.of(owned.node()))));
        var waits = RequirementResults.awaitsOperator(turn.state(), turn.group(group.name()))
                ? MessageCode.AND_AWAITS_OPERATOR
                : MessageCode.AND_WAITS;
        turn.event(Severity.INFO, EventCode.GROUP_MOVING, begun, Optional.of(owned.node()),
                MessageCode.GROUP_LEAVING.of(group.name(), owned.node(),
                        target.map(to -> MessageCode.AND_MOVES_TO.of(to)).orElse(waits.of()), why),
                "epoch",
                Long.toString(owned.epoch()));
    }
}
