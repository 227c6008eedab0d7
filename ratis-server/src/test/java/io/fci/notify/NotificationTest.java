package io.fci.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.Event;
import io.fci.core.state.Message;
import io.fci.core.state.NodeName;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NotificationTest {
    @ParameterizedTest
    @ValueSource(strings = {"--password=swordfish", "postgres://app:swordfish@db/x",
            "https://swordfish0000@errors.test/1"})
    void aCredentialInAProcessOutputDoesNotLeaveTheCluster(String output) {
        var event = new Event(1, 0, 0, Event.Severity.WARNING, "RESOURCE_FAILED", "groups/orders", Optional.empty(),
                Message.text("db failed on n1: " + output), OptionalLong.empty(), new TreeMap<>(Map.of("why", output)));

        var notification = new Notification.Origin("id", "prod", new NodeName("n1")).of(event);

        assertThat(notification.json()).contains("db failed on n1: ", "(redacted)").doesNotContain("swordfish");
        assertThat(notification.environment().get("FCI_MESSAGE")).contains("(redacted)").doesNotContain("swordfish");
    }
}
