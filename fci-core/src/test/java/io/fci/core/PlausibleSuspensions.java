package io.fci.core;

import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.state.ClusterSetting;
import io.fci.core.state.Group;
import io.fci.core.state.LossReason;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.core.state.StopReason;
import io.fci.core.state.Teardown;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;

/// Generates the commands of feature level 4 that fit a state with at least one node.
record PlausibleSuspensions(Random random, State state) {
    Command next() {
        var node = pick(List.copyOf(state.nodes().values()));
        long incarnation = node.life().last();
        var owned = state.groups().values().stream().filter(group -> group.owner().isPresent()).toList();
        return switch (random.nextInt(owned.isEmpty() ? 8 : 13)) {
            case 0 -> new Command.ChangeSettings(Sorted.with(Sorted.empty(), ClusterSetting.SUSPEND_LIMIT, limit()));
            case 1 -> new Command.ReportSuspension(node.name(), incarnation, random.nextInt(4), reason(),
                    random.nextInt(5_000), random.nextInt(3));
            case 2 -> new Command.ReportDiskStall(node.name(), random.nextInt(4), random.nextInt(5_000), "/data");
            case 3, 4 -> state.nodes().values().stream().filter(each -> each.unattended().isPresent()).findFirst()
                    .<Command>map(each -> new Command.ReportAttended(each.name(), each.life().last()))
                    .orElse(new Command.ReportUnattended(node.name(), incarnation, LossReason.LOG_DISK_FULL, ""));
            case 5, 6 -> new Command.NodeLost(node.name(), incarnation,
                    new Evidence.Dead("", random.nextInt(5_000), reason(), random.nextBoolean()));
            case 7 -> new Command.GuardUp(node.name(), "guard", incarnation, "vm", List.of(), List.of("10.77.0.0/24"),
                    true, Optional.of(new Teardown(incarnation, "", List.of(), reason())), 0);
            default -> ofOwned(pick(owned));
        };
    }

    private Command ofOwned(Group group) {
        var owner = group.owner().orElseThrow();
        var reason = pick(List.of(StopReason.values()));
        return switch (random.nextInt(4)) {
            case 0 -> new Command.ReportSuspensionObstacle(owner.node(), owner.incarnation(), group.name(),
                    owner.epoch(), Optional.of(pick(List.of(StopReason.OUTSIDE_SERVICE, StopReason.UNTRACKED_WORK,
                            reason))));
            case 1 -> new Command.UpdateGroup(group.name(),
                    group.spec().withSuspendLimit(
                            random.nextBoolean() ? OptionalLong.of(limit()) : OptionalLong.empty()),
                    group.labels(), OptionalLong.empty(), false, false);
            default -> new Command.Released(owner.node(), owner.incarnation(), group.name(), owner.epoch(),
                    new Command.GuardStop(random.nextInt(3) == 0 ? StopReason.HANDED_OVER : reason, reason(),
                            random.nextInt(5_000)));
        };
    }

    private long limit() {
        return 10_000L * random.nextInt(4);
    }

    private LossReason reason() {
        return random.nextBoolean() ? LossReason.NO_QUORUM : pick(List.of(LossReason.values()));
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
