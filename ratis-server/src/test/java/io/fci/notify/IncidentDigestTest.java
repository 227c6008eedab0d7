package io.fci.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.ScenarioChanges;
import io.fci.core.state.Event;
import io.fci.core.state.NodeName;
import io.fci.core.state.NotificationTarget;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class IncidentDigestTest {
    private static final String CRASH = "report sql app failed \"password=hunter2\"";

    private final NotificationTarget target = new NotificationTarget(new NotificationTarget.Spec("chat",
            new NotificationTarget.Webhook("http://127.0.0.1/"), Event.Severity.WARNING, true), 1,
            new NotificationTarget.Progress(0, Optional.empty(), 0, 0));
    private final IncidentDigest digest = new IncidentDigest(new Notification.Origin("id", "c", new NodeName("b")),
            target);

    private static State after(String... lines) {
        var script = new ArrayList<>(
                List.of("nodes a b c", "up a b c", "group sql owners a resources app", "online-all sql"));
        script.addAll(List.of(lines));
        return ScenarioChanges.of(script).getLast().after();
    }

    private List<Notification> sent(State state) {
        return target.pending(state).stream().flatMap(entry -> digest.notification(state, entry.getValue()).stream())
                .toList();
    }

    @Test
    void aCrashIsOneMessageAfterTheDelay() {
        var state = after("lost a", "advance 1s", "up a", "online-all sql");
        var first = target.pending(state).getFirst().getValue();

        assertThat(target.pending(state)).hasSizeGreaterThan(1);
        assertThat(digest.isDue(state, first, first.wallMillis() + IncidentDigest.DELAY_MILLIS - 1)).isFalse();
        assertThat(digest.isDue(state, first, first.wallMillis() + IncidentDigest.DELAY_MILLIS)).isTrue();
        assertThat(digest.isDue(state, first, 0)).as("the clock was set back").isTrue();
        assertThat(sent(state)).singleElement().satisfies(summary -> {
            assertThat(summary.reason()).isEqualTo("INCIDENT");
            assertThat(summary.metadata()).containsEntry("state", "ENDED").containsKey("outage_ms");
        });
    }

    @Test
    void aTargetThatIsAddedDuringAnIncidentHearsOfIt() {
        var state = after(CRASH, "report sql app online", CRASH);
        var last = state.events().lastEntry().getValue();
        var added = new NotificationTarget(target.spec(), last.revision() - 1, target.progress());

        assertThat(digest.notification(state, last)).isEmpty();
        assertThat(state.events().values()).filteredOn(event -> event.revision() == last.revision())
                .anyMatch(event -> new IncidentDigest(digest.origin(), added).notification(state, event).isPresent());
    }

    @Test
    void anIncidentThatBecomesMoreSevereIsSentAgain() {
        var sent = sent(after(CRASH, "report sql app online", "advance 1min", CRASH));

        assertThat(sent).hasSize(2).allSatisfy(summary -> assertThat(summary.json()).doesNotContain("hunter2"));
        assertThat(sent.getLast().severity()).isEqualTo(Event.Severity.CRITICAL);
    }
}
