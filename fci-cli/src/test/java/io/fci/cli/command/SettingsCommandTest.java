package io.fci.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.fci.cli.FakeCluster;
import io.fci.cli.Fci;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Terminal;
import io.fci.v1.CreateGroupRequest;
import io.fci.v1.UpdateSettingsRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SettingsCommandTest {
    private FakeCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new FakeCluster();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String fci(ExitCode expected, String arguments) {
        var output = new StringWriter();
        int exit = Fci.execute(new Terminal(new PrintWriter(output), new PrintWriter(output), false),
                (arguments + " -e " + cluster.endpoint()).split(" "));
        assertThat(exit).as("%s", output).isEqualTo(expected.number());
        return output.toString();
    }

    private <M extends Message> List<M> asked(Class<M> type) {
        return cluster.asked.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Test
    void showsAndChangesASetting() {
        assertThat(fci(ExitCode.OK, "settings")).containsPattern("suspend_limit +30s");
        assertThat(fci(ExitCode.OK, "settings -o json")).isEqualToIgnoringWhitespace("{\"suspendLimit\": \"30s\"}");
        assertThat(fci(ExitCode.OK, "settings set suspend_limit=1500ms")).contains("suspend_limit is 1500ms.");
        assertThat(fci(ExitCode.OK, "settings set suspend_limit=0 --dry-run")).contains("Nothing was changed");

        var requests = asked(UpdateSettingsRequest.class);
        assertThat(requests).allMatch(request -> request.getSettings().hasSuspendLimit())
                .extracting(request -> Durations.toMillis(request.getSettings().getSuspendLimit()))
                .containsExactly(1_500L, 0L);
        assertThat(requests).extracting(UpdateSettingsRequest::getValidateOnly).containsExactly(false, true);
    }

    @Test
    void aWrongAssignmentSendsNothing() {
        assertThat(fci(ExitCode.USAGE, "settings set limit=1s")).contains("the settings are suspend_limit");
        assertThat(fci(ExitCode.USAGE, "settings set suspend_limit")).contains("one value");
        assertThat(fci(ExitCode.USAGE, "settings set suspend_limit=1s suspend_limit=2s")).contains("one value");
        assertThat(fci(ExitCode.USAGE, "settings set suspend_limit=soon")).contains("not a duration");
        assertThat(fci(ExitCode.USAGE, "settings -o json set suspend_limit=1s")).contains("after 'set'");
        assertThat(asked(UpdateSettingsRequest.class)).isEmpty();
    }

    @Test
    void aNewGroupHasItsOwnLimitOnlyIfItIsGiven() {
        fci(ExitCode.OK, "create a --process /bin/cat --dry-run");
        fci(ExitCode.OK, "create b --process /bin/cat --dry-run --suspend-limit 0s");
        assertThat(asked(CreateGroupRequest.class)).extracting(each -> each.getGroup().getSpec().hasSuspendLimit())
                .containsExactly(false, true);
    }
}
