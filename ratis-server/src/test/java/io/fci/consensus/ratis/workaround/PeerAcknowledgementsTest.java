package io.fci.consensus.ratis.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.CRC32C;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerAcknowledgementsTest {
    private static final String CONTENT = "n1 2 100\nn2@4 1 7\n";

    @TempDir
    Path log;

    private static String stored() {
        var checksum = new CRC32C();
        checksum.update(CONTENT.getBytes(StandardCharsets.US_ASCII));
        return CONTENT + "crc " + checksum.getValue() + "\n";
    }

    private void write(String text) throws IOException {
        Files.writeString(log.resolve("acknowledged-by-peers"), text);
    }

    @Test
    void aNodeVouchesOnlyForEntriesThatItStillHas() throws IOException {
        write(stored());
        var own = TermIndex.valueOf(2, 9);
        var expected = Map.of("n1", own, "n2@4", TermIndex.valueOf(1, 7));
        var peers = new PeerAcknowledgements(log, own);
        assertThat(peers.entries()).isEqualTo(expected);
        peers.save();
        assertThat(PeerAcknowledgements.read(log)).as("over the rest of a longer record").isEqualTo(expected);
    }

    @Test
    void aMissingTornOrAlteredFileAccusesNoVoter() throws IOException {
        assertThat(PeerAcknowledgements.read(log)).isEmpty();
        for (int length = 0; length < stored().length(); length++) {
            write(stored().substring(0, length));
            assertThat(PeerAcknowledgements.read(log)).isEmpty();
        }
        write(stored().replace("100", "900"));
        assertThat(PeerAcknowledgements.read(log)).isEmpty();
    }
}
