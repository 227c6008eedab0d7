package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.explain.CopyView;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.Group;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A generated command that is always refused tests no rule, so the logs have to get far enough.
@Tag("thorough")
@Timeout(300)
class GeneratedLogsTest {
    private static final int MAX_LOGS = 50;
    private static final List<String> OF_COPIES = List.of("ReportCopy", "SetCopies", "ConfirmCopy", "PrimaryPrepared",
            "AcceptDataLoss", "RebuildCopy", "COPY_JOINING", "COPY_IN_SYNC", "COPY_DROPPED", "COPY_PROMOTED",
            "COPY_REBUILDING", "COPIES_UNCONFIRMED", "DATA_LOSS_ACCEPTED", "in-sync failover", "asynchronous failover",
            "online on every node", "rolling update", "started beside a required copy");

    private final Set<String> reached = new TreeSet<>();

    @Test
    void mixedLogsHaveEveryCommandAccepted() {
        var expected = Stream.concat(CommandTypes.names().stream(), OF_COPIES.stream()).toList();
        for (int seed = 0; seed < MAX_LOGS && !reached.containsAll(expected); seed++) {
            replay(seed, MixedLog.of(seed));
        }
        assertThat(reached).containsAll(expected);
    }

    @Test
    void theLogsOfPropertiesReachFailoversBetweenCopies() {
        for (int seed = 0; seed < MAX_LOGS && !reached.containsAll(OF_COPIES); seed++) {
            replay(seed, CommandSequences.of(3 + seed % 3, new Random(seed).longs(160).boxed().toList(), true));
        }
        assertThat(reached).containsAll(OF_COPIES);
    }

    private void replay(int seed, History history) {
        for (var moment : history.moments()) {
            assertThat(Invariants.broken(moment.after())).as("seed %d %s", seed, moment).isEmpty();
            assertThat(Invariants.broken(moment.before(), moment.after())).as("seed %d %s", seed, moment).isEmpty();
            if (moment.accepted()) {
                reached.add(moment.command().getClass().getSimpleName());
            }
            moment.applied().events().forEach(event -> reached.add(event.reason()));
            moment.after().groups().values().forEach(group -> moment.before().group(group.name())
                    .ifPresent(before -> noteChange(moment.after(), before, group)));
        }
    }

    private void noteChange(State state, Group before, Group after) {
        if (after.spec().everyNode() && CopyView.of(state, after).stream().allMatch(CopyView::isComplete)) {
            reached.add("online on every node");
        }
        if (after.owner().isEmpty()) {
            return;
        }
        if (after.name().isChild() && ChildGroups.restarts(before.spec(), after.spec())) {
            reached.add("rolling update");
        }
        if (!after.spec().localRequirements().isEmpty()) {
            reached.add("started beside a required copy");
        }
        boolean ownerWasLost = before.owner().isEmpty()
                && before.lastOwner().flatMap(state::node).filter(node -> !node.isUp()).isPresent();
        if (ownerWasLost && after.spec().role().isPresent()) {
            if (CopyStates.policy(after).asynchronous()) {
                reached.add("asynchronous failover");
            } else if (before.replication().copy(after.owner().orElseThrow().node()).isInSync()) {
                reached.add("in-sync failover");
            }
        }
    }
}
