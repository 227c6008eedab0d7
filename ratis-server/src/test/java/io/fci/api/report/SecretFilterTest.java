package io.fci.api.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.v1.Event;
import io.fci.v1.FencingDevice;
import io.fci.v1.FileSystem;
import io.fci.v1.Group;
import io.fci.v1.GroupSpec;
import io.fci.v1.NotificationSpec;
import io.fci.v1.Ocf;
import io.fci.v1.Process;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretFilterTest {
    private static final Process PROCESS = Process.newBuilder()
            .addAllCommand(List.of("/usr/bin/db", "--port", "5432", "orders", "--password=swordfish"))
            .putEnvironment("DSN", "pg://app:tiger@db/x").putEnvironment("PLAIN", "correct horse")
            .putEnvironment("QUOTED", "ab\"cd\\ef").putEnvironment("LINES", "first-line\nsecond-line")
            .putEnvironment("OVERLAP", "horse battery").build();

    private final SecretFilter filter = new SecretFilter(List.of(PROCESS,
            Group.newBuilder().setName("groups/orders")
                    .setSpec(GroupSpec.newBuilder().setDescription("cannot use /T0/x9Zk2mQ7pL4wRt")).build(),
            Ocf.newBuilder().putParameters("community", "ocf-value").build(),
            FileSystem.newBuilder().setOptions("rw,pass=mountain").build(),
            FencingDevice.newBuilder().putParameters("password", "adm").build(),
            NotificationSpec.newBuilder().setWebhookUrl("https://chat.test/T0/x9Zk2mQ7pL4wRt").build()));

    @ParameterizedTest
    @ValueSource(strings = {"swordfish", "tiger", "pg://app:tiger@db/x", "correct horse", "ab\"cd\\ef",
            "ab\\\"cd\\\\ef", "second-line", "correct horse battery", "ocf-value", "mountain", "adm",
            "https://chat.test/T0/x9Zk2mQ7pL4wRt", "x9Zk2mQ7pL4wRt"})
    void aConfiguredSecretIsRemovedFromTextsAndMessages(String secret) {
        assertThat(filter.clean("failed (" + secret + ") twice")).isEqualTo("failed ((redacted)) twice");
        assertThat(filter.clean(Event.newBuilder().setMessage(secret).putMetadata("why", secret).build()))
                .isEqualTo(Event.newBuilder().setMessage("(redacted)").putMetadata("why", "(redacted)").build());
    }

    @ParameterizedTest
    @ValueSource(strings = {"DB_PASSWORD=gone1234", "token=\"a gone1234\"", "{\"apiKey\": \"gone1234\"}",
            "password: gone1234", "--api-token gone1234", "Authorization: Bearer gone1234", "redis://:gone1234@db",
            "https://0000gone1234@errors.test/1", "https://chat.test/hooks/gone1234", "fci1.AAAAAAAAAAAAAAAA.gone1234",
            "-----BEGIN PRIVATE KEY-----\n  | gone1234\n  | -----END PRIVATE KEY-----"})
    void aCredentialThatIsNoLongerConfiguredIsRecognisedByItsForm(String text) {
        assertThat(filter.clean(text)).doesNotContain("gone1234").contains("(redacted)");
    }

    @Test
    void namesAndOrdinaryWordsStay() {
        var line = "admin moved orders to n2: program=/usr/bin/db port=5432 url=http://10.0.0.1:80/health";
        assertThat(filter.clean(line)).isEqualTo(line);
        assertThat(filter.clean(PROCESS).toString()).contains("/usr/bin/db", "PLAIN").doesNotContain("5432", "horse");
    }
}
