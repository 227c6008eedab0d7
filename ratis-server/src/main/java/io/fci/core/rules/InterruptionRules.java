package io.fci.core.rules;

import static io.fci.core.command.Refusal.Reason.STALE;

import io.fci.core.command.Command;
import io.fci.core.state.EpochState;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.Life;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// Records trouble that an incarnation survives.
public final class InterruptionRules {
    private InterruptionRules() {}

    public static void apply(Turn turn, Command.OfInterruptions command) {
        var node = turn.state().node(command.node()).orElseThrow(() -> NodeRules.unknown(turn.state(), command.node()));
        switch (command) {
            case Command.ReportSuspension _,Command.ReportDiskStall _ -> {
            }
            case Command.ReportSuspensionObstacle c -> {
                var group = owned(turn, c.node(), c.incarnation(), c.group(), c.epoch());
                store(turn, group, group.epochState().withObstacle(c.obstacle()));
            }
            case Command.ReportWatchdogUnits c -> {
                var group = owned(turn, c.node(), c.incarnation(), c.group(), c.epoch());
                store(turn, group, group.epochState().withWatchdogUnits(units(group, c.units())));
            }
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

    private static Group owned(Turn turn, NodeName node, long incarnation, GroupName name, long epoch) {
        return turn.state().group(name)
                .filter(group -> group.owner().filter(owner -> owner.is(node, incarnation, epoch)).isPresent())
                .orElseThrow(() -> Refused.because(STALE,
                        "epoch " + epoch + " of group " + name + " on " + node + " has ended"));
    }

    /// Those of the names that are units of the group.
    static SortedSet<ResourceName> units(Group group, SortedSet<ResourceName> names) {
        var units = new TreeSet<>(names);
        units.removeIf(name -> group.inEffect().resource(name)
                .filter(resource -> resource.kind() instanceof ResourceKind.SystemdUnit).isEmpty());
        return units;
    }

    private static void store(Turn turn, Group group, EpochState next) {
        if (!next.equals(group.epochState())) {
            turn.put(group.withEpochState(next));
        }
    }

    private static void requireUp(Node node, long incarnation) {
        if (!node.life().equals(new Life.Up(incarnation))) {
            throw Refused.because(STALE, "incarnation " + incarnation + " of node " + node.name() + " has ended");
        }
    }
}
