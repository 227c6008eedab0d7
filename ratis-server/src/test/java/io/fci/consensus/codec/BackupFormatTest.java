package io.fci.consensus.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.core.CommandSequences;
import io.fci.core.state.Feature;
import io.fci.core.state.State;
import io.fci.v1.BackupInfo;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class BackupFormatTest {
    private static final State STATE = CommandSequences.allUp(3).end();
    private static final BackupInfo INFO = BackupInfo.newBuilder().setClusterId("demo").setRelease("9.9")
            .setRevision(STATE.revision()).setFeatureLevel(STATE.featureLevel()).build();

    @Test
    void aStateOfEveryFeatureLevelIsReadBack() throws IOException {
        for (int level = Feature.FIRST; level <= Feature.NEWEST; level++) {
            var content = new BackupFormat.Content(INFO.toBuilder().setFeatureLevel(level).build(),
                    STATE.atLevel(level));
            assertThat(read(write(content.info(), content.state()))).isEqualTo(content);
        }
    }

    @Test
    void everyTruncationAndEveryChangedByteIsRefused() throws IOException {
        var intact = write(INFO, STATE);
        for (int i = 1; i < intact.length; i++) {
            refused(Arrays.copyOf(intact, i), "truncated or damaged");
            var changed = intact.clone();
            changed[i] ^= 1;
            refused(changed, i < "FCI-BACKUP\n".length() ? "not an FCI backup" : "truncated or damaged");
        }
        refused(Arrays.copyOf(intact, intact.length + 1), "truncated or damaged");
    }

    @Test
    void otherFilesAreRefused() throws IOException {
        refused(new byte[0], "not an FCI backup");
        refused("{\"name\": \"orders\"}".getBytes(StandardCharsets.UTF_8), "not an FCI backup");
        refused(write(INFO.toBuilder().setRevision(99).build(), STATE), "does not match its content");
    }

    @Test
    void aFileOfANewerReleaseSaysSo() throws IOException {
        refused(write(INFO.toBuilder().setFeatureLevel(Feature.NEWEST + 1).build(), STATE), "needs release 9.9");
        var bytes = write(INFO, STATE);
        bytes["FCI-BACKUP\n".length() + 3] = 2;
        var digest = StateDigest.newSha256();
        digest.update(bytes, 0, bytes.length - 32);
        System.arraycopy(digest.digest(), 0, bytes, bytes.length - 32, 32);
        refused(bytes, "format version 2");
    }

    private static void refused(byte[] bytes, String reason) {
        assertThatThrownBy(() -> read(bytes)).isInstanceOf(IOException.class).hasMessageContaining(reason);
    }

    private static byte[] write(BackupInfo info, State state) throws IOException {
        var out = new ByteArrayOutputStream();
        BackupFormat.write(new BackupFormat.Content(info, state), out);
        return out.toByteArray();
    }

    private static BackupFormat.Content read(byte[] bytes) throws IOException {
        return BackupFormat.read(new ByteArrayInputStream(bytes));
    }
}
