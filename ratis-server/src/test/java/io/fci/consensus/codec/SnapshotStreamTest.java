package io.fci.consensus.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.codec.StateCodec.Snapshot;
import io.fci.core.CoreArbitraries;
import io.fci.core.state.State;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

class SnapshotStreamTest {
    @Property(tries = 50)
    @Tag("thorough")
    void streamingKeepsTheBytesAndSharesUnchangedSpecifications(@ForAll("states") State state) throws IOException {
        var snapshot = new Snapshot(7, 4_711, state);
        var out = new ByteArrayOutputStream();
        SnapshotStream.write(snapshot, out);
        assertThat(out.toByteArray()).isEqualTo(StateCodec.encode(snapshot));
        assertThat(StateDigest.of(state).hex())
                .isEqualTo(HexFormat.of().formatHex(StateDigest.sha256(StateCodec.encode(state))));

        var read = SnapshotStream.read(new ByteArrayInputStream(out.toByteArray()), out.size(), state);
        assertThat(read).isEqualTo(snapshot);
        state.groups().forEach(
                (name, group) -> assertThat(read.state().group(name).orElseThrow().spec()).isSameAs(group.spec()));
    }

    @Provide
    Arbitrary<State> states() {
        return CoreArbitraries.states();
    }
}
