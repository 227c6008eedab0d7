package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.History.Moment;
import io.fci.core.command.Applied;
import io.fci.core.command.Command.UpdateGroup;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.command.Refusal;
import io.fci.core.command.UpdateMask;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/// A masked update has exactly the effect of the complete update that it stands for, or none.
class MaskedUpdatePropertyTest implements GeneratedHistories {
    @Property(tries = 100, edgeCases = EdgeCasesMode.NONE)
    void aMergeIsDecidedLikeACompleteUpdate(@ForAll("histories") History history, @ForAll long seed) {
        var random = new Random(seed);
        for (var moment : history.moments()) {
            if (moment.command() instanceof UpdateGroup update) {
                moment.before().group(update.group()).ifPresent(group -> check(moment, group, update, random));
            }
        }
    }

    private static void check(Moment moment, Group group, UpdateGroup given, Random random) {
        var mask = new UpdateMask(
                new TreeSet<>(Arrays.stream(UpdateMask.Part.values()).filter(_ -> random.nextBoolean()).toList()),
                new TreeSet<>(group.labels().keySet().stream().filter(_ -> random.nextBoolean()).toList()));
        var stale = new UpdateGroup(group.name(), given.spec(), given.labels(),
                OptionalLong.of(group.versions().generation() - 1), given.allowDisruption(), given.defer())
                .withMask(Optional.of(mask));
        var masked = apply(moment, stale, group.uid());
        if (!Feature.MASKED_UPDATES.isIn(moment.before())) {
            assertThat(refusal(masked)).contains(Refusal.Reason.UPGRADE_UNFINISHED);
            return;
        }
        assertThat(refusal(apply(moment, stale, group.uid() + "0"))).contains(Refusal.Reason.ETAG_MISMATCH);

        var merged = mask.merge(group.spec(), given.spec());
        boolean checkedByANode = Stream.of(group.spec(), given.spec()).anyMatch(
                spec -> spec.resources().equals(merged.resources())
                        && spec.possibleNodes().equals(merged.possibleNodes()));
        if (checkedByANode) {
            var complete = apply(moment, new UpdateGroup(group.name(), merged,
                    mask.merge(group.labels(), given.labels()), OptionalLong.empty(), given.allowDisruption(),
                    given.defer()), group.uid());
            assertThat(List.of(masked.state(), masked.outcomes(), masked.events()))
                    .isEqualTo(List.of(complete.state(), complete.outcomes(), complete.events()));
        } else {
            assertThat(refusal(masked)).contains(Refusal.Reason.ETAG_MISMATCH);
        }
    }

    private static Applied apply(Moment moment, UpdateGroup command, String uid) {
        return Cluster.rehearse(moment.before(), new Proposal(Optional.empty(), "alice", command,
                Optional.of(new Proposal.Target(command.group(), Optional.of(uid)))), moment.entry().wallMillis());
    }

    private static Optional<Refusal.Reason> refusal(Applied applied) {
        return applied.outcomes().getFirst() instanceof Outcome.Refused(var refusal)
                ? Optional.of(refusal.reason())
                : Optional.empty();
    }
}
