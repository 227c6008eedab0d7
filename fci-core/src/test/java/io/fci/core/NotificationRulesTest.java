package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Applied;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.command.Refusal.Reason;
import io.fci.core.state.Event;
import io.fci.core.state.Event.Severity;
import io.fci.core.state.Feature;
import io.fci.core.state.Message;
import io.fci.core.state.NotificationTarget;
import io.fci.core.state.NotificationTarget.Program;
import io.fci.core.state.NotificationTarget.Spec;
import io.fci.core.state.NotificationTarget.Webhook;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.core.wording.Wording;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class NotificationRulesTest {
    private State state = CommandSequences.allUp(3).end().atLevel(Feature.NOTIFICATIONS.level());

    private static Command set(String name, Severity severity) {
        return new Command.SetNotificationTarget(new Spec(name, new Webhook("http://127.0.0.1/secret"), severity));
    }

    private Applied apply(Command command) {
        var applied = Cluster.rehearse(state, new Proposal(Optional.empty(), "root", command), 1);
        state = applied.state();
        return applied;
    }

    private List<String> accepted(Command command) {
        var applied = apply(command);
        assertThat(applied.outcomes().getFirst()).isInstanceOf(Outcome.Accepted.class);
        return applied.events().stream().map(Wording::of).toList();
    }

    private Reason refused(Command command) {
        return ((Outcome.Refused) apply(command).outcomes().getFirst()).refusal().reason();
    }

    private NotificationTarget chat() {
        return state.notifications().get("chat");
    }

    private List<Long> pending() {
        return chat().pending(state).stream().map(Map.Entry::getKey).toList();
    }

    /// @return the number of the last one
    private long happen(int count, Severity severity) {
        state = state.with(Collections.nCopies(count, new Event(state.revision(), 0, 1, severity, "X", "groups/a",
                Optional.empty(), Message.text("x"), OptionalLong.empty(), Sorted.empty())));
        return state.events().lastKey();
    }

    private Command delivered(long cursor) {
        return new Command.RecordDelivery("chat", chat().revision(), cursor, Optional.empty(), false);
    }

    private Command failed(long cursor, boolean gaveUp) {
        return new Command.RecordDelivery("chat", chat().revision(), cursor, Optional.of("HTTP 500"), gaveUp);
    }

    @Test
    void eachChangeIsRecordedOnceWithoutItsDestination() {
        assertThat(accepted(set("chat", Severity.ERROR)))
                .containsExactly("notification target chat is added (by root)");
        assertThat(accepted(set("chat", Severity.ERROR))).isEmpty();
        assertThat(accepted(set("chat", Severity.INFO)))
                .containsExactly("notification target chat is updated (by root)");
        assertThat(state.notifications() + " " + state.events()).doesNotContain("secret");
        var remove = new Command.RemoveNotificationTarget("chat");
        assertThat(accepted(remove)).containsExactly("notification target chat is removed (by root)");
        assertThat(refused(remove)).isEqualTo(Reason.NOTIFICATION_TARGET_NOT_FOUND);
    }

    @Test
    void targetsAreBoundedAndNeedTheirFeatureLevel() {
        assertThat(refused(set("Chat!", Severity.INFO))).isEqualTo(Reason.INVALID_FIELD);
        for (var command : List.of(List.<String>of(), List.of("page"), List.of("/a\0"), List.of("/" + "a".repeat(4096)),
                Collections.nCopies(65, "/a"))) {
            assertThat(refused(new Command.SetNotificationTarget(new Spec("p", new Program(command), Severity.INFO))))
                    .isEqualTo(Reason.INVALID_FIELD);
        }
        for (int i = 0; i < NotificationTarget.MAX_TARGETS; i++) {
            accepted(set("t" + i, Severity.INFO));
        }
        assertThat(refused(set("more", Severity.INFO))).isEqualTo(Reason.LIMIT_EXCEEDED);
        accepted(set("t0", Severity.ERROR));
        state = state.atLevel(2);
        assertThat(refused(set("t0", Severity.INFO))).isEqualTo(Reason.UPGRADE_UNFINISHED);
    }

    @Test
    void theCursorOnlyAdvancesAndCausesNoEvent() {
        happen(1, Severity.ERROR);
        accepted(set("chat", Severity.ERROR));
        happen(1, Severity.WARNING);
        long last = happen(2, Severity.ERROR);
        assertThat(pending()).containsExactly(last - 1, last);
        assertThat(accepted(delivered(last - 1))).isEmpty();
        var before = state;
        accepted(delivered(last - 1));
        accepted(failed(last - 2, true));
        accepted(delivered(last + 1));
        accepted(new Command.RecordDelivery("chat", chat().revision() - 1, last, Optional.empty(), false));
        assertThat(state).isEqualTo(before);
        assertThat(pending()).containsExactly(last);
    }

    @Test
    void aReplacedTargetKeepsItsPendingEventsButGetsNoOlderOnes() {
        accepted(set("chat", Severity.ERROR));
        happen(3, Severity.WARNING);
        long error = happen(1, Severity.ERROR);
        accepted(set("chat", Severity.WARNING));
        assertThat(pending()).containsExactly(error);
    }

    @Test
    void aFailureAndItsLossesAreAnnouncedOnce() {
        accepted(set("chat", Severity.CRITICAL));
        long last = happen(2, Severity.CRITICAL);
        assertThat(accepted(failed(last - 2, false))).containsExactly("notifications to chat are failing: HTTP 500");
        assertThat(accepted(failed(last - 1, true))).isEmpty();
        assertThat(accepted(failed(last - 1, true))).isEmpty();
        assertThat(accepted(delivered(last))).containsExactly("notifications to chat are delivered again",
                "notification target chat missed up to 1 of its events");
        assertThat(pending()).as("it hears of its losses at any severity").containsExactly(state.events().lastKey());
        assertThat(accepted(delivered(state.events().lastKey()))).isEmpty();
    }

    @Test
    void anOverrunCountsOnlyTheEventsThatTheTargetWanted() {
        accepted(set("chat", Severity.ERROR));
        accepted(delivered(happen(2, Severity.ERROR)));
        happen(3, Severity.ERROR);
        happen(2 * State.MAX_EVENTS, Severity.INFO);
        assertThat(chat().progress().dropped()).isEqualTo(3);
        assertThat(chat().hasDropsToAnnounce()).isTrue();
        assertThat(accepted(delivered(chat().progress().cursor())))
                .containsExactly("notification target chat missed up to 3 of its events");
        assertThat(chat().hasDropsToAnnounce()).isFalse();
    }
}
