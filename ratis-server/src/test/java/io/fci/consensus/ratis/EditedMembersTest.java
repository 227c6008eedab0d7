package io.fci.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Outcome;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class EditedMembersTest {
    @Test
    void aNodeWhoseListOmitsTheLeaderCanStillReportAndNamesTheMismatch(@TempDir Path data) throws Exception {
        try (var lab = Lab.relaxed(data)) {
            var edited = lab.follower();
            lab.kill(edited);
            lab.startWithout(edited, lab.leader());

            assertThat(Asking.untilAnswered(() -> lab.node(edited), Asking.create("g")))
                    .isInstanceOf(Outcome.Accepted.class);
            assertThat(lab.node(edited).obstacle().orElseThrow()).contains("the cluster's members are n1, n2, n3");
            assertThat(lab.fatal).isEmpty();
        }
    }
}
