package io.fci.core.rules;

import static io.fci.core.command.Refusal.Reason.STALE;

import io.fci.core.command.Command;
import io.fci.core.state.EpochState;
import io.fci.core.state.Life;
import io.fci.core.state.Node;
import java.util.Optional;

/// Records trouble that an incarnation survives.
public final class InterruptionRules {
    private InterruptionRules() {}

    public static void apply(Turn turn, Command.OfInterruptions command) {
        var node = turn.state().node(command.node()).orElseThrow(() -> NodeRules.unknown(turn.state(), command.node()));
        switch (command) {
            case Command.ReportSuspension _,Command.ReportDiskStall _ -> {
            }
            case Command.ReportSuspensionObstacle c -> obstacle(turn, c);
            case Command.ReportUnattended c -> {
                requireUp(node, c.incarnation());
                turn.put(node.withUnattended(Optional.of(new Node.Unattended(c.reason(), c.detail()))));
            }
            case Command.ReportAttended c -> {
                requireUp(node, c.incarnation());
                turn.put(node.withUnattended(Optional.empty()));
            }
        }
    }

    private static void obstacle(Turn turn, Command.ReportSuspensionObstacle c) {
        var group = turn.state().group(c.group())
                .filter(each -> each.owner().filter(owner -> owner.is(c.node(), c.incarnation(), c.epoch())).isPresent())
                .orElseThrow(() -> Refused.because(STALE,
                        "epoch " + c.epoch() + " of group " + c.group() + " on " + c.node() + " has ended"));
        if (!group.epochState().obstacle().equals(c.obstacle())) {
            turn.put(group.withEpochState(new EpochState(group.epochState().takeover(), c.obstacle())));
        }
    }

    private static void requireUp(Node node, long incarnation) {
        if (!node.life().equals(new Life.Up(incarnation))) {
            throw Refused.because(STALE, "incarnation " + incarnation + " of node " + node.name() + " has ended");
        }
    }
}
