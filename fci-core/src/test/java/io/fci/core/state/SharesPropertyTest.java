package io.fci.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class SharesPropertyTest {
    @Property
    void whoLosesSomethingHasAsMuchLeftAsAnybodyAndLosesTheOldest(
            @ForAll @Size(max = 80) List<@IntRange(max = 9) Integer> owners, @ForAll @IntRange(max = 60) int most) {
        var all = new TreeMap<Integer, Integer>();
        owners.forEach(owner -> all.put(all.size(), owner));
        var left = Shares.within(Sorted.copyOf(all), most, owner -> "" + owner, owner -> true);
        assertThat(left).hasSize(Math.min(most, all.size()));
        assertThat(all).containsAllEntriesOf(left);
        var counts = left.values().stream().collect(Collectors.groupingBy(owner -> owner, Collectors.counting()));
        long largest = counts.values().stream().mapToLong(count -> count).max().orElse(0);
        for (int owner : new HashSet<>(all.values())) {
            var before = all.entrySet().stream().filter(e -> e.getValue() == owner).map(e -> e.getKey()).toList();
            var after = before.stream().filter(left::containsKey).toList();
            assertThat(before).endsWith(after.toArray(Integer[]::new));
            if (after.size() < before.size()) {
                assertThat((long) after.size()).isGreaterThanOrEqualTo(largest - 1);
            }
        }
    }

    @Example
    void aGroupThatFailsForEverLeavesTheHistoryOfOthersAlone() {
        var state = State.EMPTY.atLevel(Feature.NEWEST).with(List.of(event("groups/quiet", "is online")));
        for (int i = 0; i < 5_000; i++) {
            state = state
                    .with(List.of(event("groups/noisy/resources/web", "failed"), event("groups/noisy", "restarts")));
        }
        assertThat(state.events().size()).isBetween(State.MAX_EVENTS * 9 / 10, State.MAX_EVENTS);
        assertThat(new ArrayList<>(state.events().values()).getFirst().subject()).isEqualTo("groups/quiet");
    }

    @Example
    void aFullHistoryDropsATenthOfItsEventsOnlyFromLevelFour() {
        var events = Collections.nCopies(State.MAX_EVENTS + 1, event("groups/noisy", "restarts"));
        assertThat(State.EMPTY.atLevel(3).with(events).events()).hasSize(980);
        assertThat(State.EMPTY.atLevel(4).with(events).events()).hasSize(900);
    }

    private static Event event(String subject, String message) {
        return new Event(1, 0, 0, Event.Severity.INFO, "SOMETHING", subject, Optional.empty(), Message.text(message),
                OptionalLong.empty(), Sorted.empty());
    }
}
