package io.fci.consensus.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.config.NodeConfig;
import io.fci.consensus.ratis.Lab;
import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.consensus.ratis.workaround.TermAndVote;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataMarkerTest {
    private static final UUID CLUSTER = UUID.fromString("5e0bd203-3e53-4d3c-9a83-23801b6858ab");

    @TempDir
    Path data;

    @Test
    void theFirstStartCreatesTheLog() throws CannotStart {
        assertThat(new DataMarker(config("n1", CLUSTER)).admit())
                .isEqualTo(new DataMarker.StartMode(true, false, false));
        assertThat(data.resolve("marker")).exists();
    }

    @Test
    void aFirstStartThatWasCutOffIsTakenUpAgain() throws CannotStart, IOException {
        new DataMarker(config("n1", CLUSTER)).admit();
        assertThat(new DataMarker(config("n1", CLUSTER)).admit())
                .isEqualTo(new DataMarker.StartMode(true, false, false));
        Files.createDirectories(current());
        assertThat(new DataMarker(config("n1", CLUSTER)).admit()).as("cut off while the log was made")
                .isEqualTo(new DataMarker.StartMode(true, false, false));
        createLog();
        assertThat(new DataMarker(config("n1", CLUSTER)).admit())
                .isEqualTo(new DataMarker.StartMode(false, false, false));
        new DataMarker(config("n1", CLUSTER)).joined();
        assertThat(new DataMarker(config("n1", CLUSTER)).admit())
                .isEqualTo(new DataMarker.StartMode(false, true, false));
    }

    @Test
    void aNodeThatJoinedNeverStartsWithoutItsLog() throws CannotStart, IOException {
        var marker = new DataMarker(config("n1", CLUSTER));
        marker.admit();
        marker.joined();
        refusedWithoutItsLog();
        Files.createDirectories(current());
        refusedWithoutItsLog();
    }

    private void refusedWithoutItsLog() {
        assertThatThrownBy(() -> new DataMarker(config("n1", CLUSTER)).admit()).isInstanceOf(CannotStart.class)
                .hasMessageContaining(data.resolve("raft").resolve(CLUSTER.toString()).toString())
                .hasMessageContaining("mount or restore it");
    }

    @Test
    void aLogWithoutItsMarkerIsNotTaken() throws IOException {
        createLog();
        assertThatThrownBy(() -> new DataMarker(config("n1", CLUSTER)).admit()).isInstanceOf(CannotStart.class)
                .hasMessageContaining("marker is missing");
    }

    @Test
    void anotherClustersDataIsRefusedWithBothIds() throws CannotStart {
        new DataMarker(config("n1", CLUSTER)).admit();
        var other = UUID.fromString("00000000-0000-4000-8000-000000000001");
        assertThatThrownBy(() -> new DataMarker(config("n1", other)).admit()).isInstanceOf(CannotStart.class)
                .hasMessageContaining(CLUSTER.toString())
                .hasMessageContaining(other.toString());
    }

    @Test
    void anotherNodesDataIsRefusedWithBothNames() throws CannotStart {
        new DataMarker(config("n1", CLUSTER)).admit();
        assertThatThrownBy(() -> new DataMarker(config("n2", CLUSTER)).admit()).isInstanceOf(CannotStart.class)
                .hasMessageContaining("node n1")
                .hasMessageContaining("node n2");
    }

    /// Also when the start that noticed it ended at once.
    @Test
    void whoForgotItsVoteGivesNoneBeforeItHasCaughtUp() throws Exception {
        new DataMarker(config("n1", CLUSTER)).admit();
        createLog();
        new DataMarker(config("n1", CLUSTER)).joined();
        assertThat(new DataMarker(config("n1", CLUSTER)).admit().voter()).isTrue();
        Files.write(current().resolve("raft-meta"), new byte[0]);
        for (int starts = 0; starts < 2; starts++) {
            assertThat(new DataMarker(config("n1", CLUSTER)).admit())
                    .isEqualTo(new DataMarker.StartMode(false, false, false));
            new TermAndVote(current()).mend("n1");
        }
        assertThat(current().resolve("raft-meta")).hasContent("term=0\nvotedFor=n1");
        new DataMarker(config("n1", CLUSTER)).joined();
        assertThat(new DataMarker(config("n1", CLUSTER)).admit().voter()).isTrue();
    }

    @Test
    void aDamagedMarkerIsRefused() throws IOException {
        Files.writeString(data.resolve("marker"), "something else");
        assertThatThrownBy(() -> new DataMarker(config("n1", CLUSTER)).admit()).isInstanceOf(CannotStart.class)
                .hasMessageContaining("is damaged");
    }

    private void createLog() throws IOException {
        Files.createDirectories(current());
        Files.writeString(current().resolve("raft-meta"), "term=1\nvotedFor=\n");
    }

    private Path current() {
        return data.resolve("raft").resolve(CLUSTER.toString()).resolve("current");
    }

    private NodeConfig config(String node, UUID cluster) {
        return Lab.config(node, cluster, data, new NodeConfig.Ports(1, 2, 3, 4));
    }
}
