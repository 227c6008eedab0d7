package io.fci.consensus.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.codec.StateCodec.Snapshot;
import io.fci.core.CommandSequences;
import io.fci.core.CoreArbitraries;
import io.fci.core.History;
import io.fci.core.command.Entry;
import io.fci.core.command.Outcome;
import io.fci.core.reconcile.Memo;
import io.fci.core.state.State;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

@Tag("thorough")
class CodecPropertyTest {
    @Property(tries = 500)
    void aStateIsReadAsItWasWritten(@ForAll("states") State state) {
        var read = StateCodec.decodeState(StateCodec.encode(state));
        assertThat(read).isEqualTo(state);
        assertThat(StateDigest.of(read)).isEqualTo(StateDigest.of(state));
    }

    @Property(tries = 50)
    void aStateThatAClusterCameToIsReadAsItWasWritten(@ForAll("reachedStates") State state) {
        assertThat(StateCodec.decodeState(StateCodec.encode(state))).isEqualTo(state);
    }

    @Property(tries = 500)
    void anEntryIsReadAsItWasWritten(@ForAll("entries") Entry entry) {
        assertThat(EntryCodec.decodeEntry(EntryCodec.encode(entry))).isEqualTo(entry);
    }

    @Property(tries = 200)
    void aBatchIsReadAsItWasWritten(@ForAll("entries") Entry entry) {
        var batch = EntryCodec.encodeBatch(entry.proposals().stream().map(EntryCodec::encode).toList());
        assertThat(EntryCodec.decodeBatch(batch)).isEqualTo(entry.proposals());
    }

    @Property(tries = 300)
    void anOutcomeIsReadAsItWasWritten(@ForAll("outcomes") Outcome outcome) {
        assertThat(OutcomeCodec.decodeOutcomes(OutcomeCodec.encode(List.of(outcome)))).containsExactly(outcome);
    }

    @Property(tries = 200)
    void differentStatesHaveDifferentDigests(@ForAll("states") State a, @ForAll("states") State b) {
        assertThat(StateDigest.of(a).equals(StateDigest.of(b))).isEqualTo(a.equals(b));
    }

    @Property(tries = 100)
    void whatADaemonWritesDownTheNextOneReads(@ForAll("states") State state, @ForAll boolean ready) {
        state.groups().values().forEach(group -> group.spec().resources().forEach(spec -> {
            var memo = new Memo(spec, 3, ready);
            assertThat(MemoCodec.decode(MemoCodec.encode(memo))).isEqualTo(memo);
        }));
    }

    @Property(tries = 1_000)
    void anyMemoIsReadOrRefused(@ForAll String text, @ForAll byte[] bytes) {
        for (var memo : List.of(text, "1 ready " + text, "1 ready " + Base64.getEncoder().encodeToString(bytes))) {
            try {
                MemoCodec.decode(memo);
            } catch (CodecException e) {
                assertThat(e.getMessage()).isNotBlank();
            }
        }
    }

    @Property(tries = 2_000)
    void anyBytesAreReadOrRefused(@ForAll byte[] bytes) {
        readOrRefused(bytes);
    }

    /// Nearly right is what a real fault looks like.
    @Property(tries = 2_000)
    void damagedBytesAreReadOrRefused(@ForAll("states") State state, @ForAll("entries") Entry entry, @ForAll int place,
            @ForAll byte value) {
        for (var bytes : List.of(StateCodec.encode(new Snapshot(1, 2, state)), EntryCodec.encode(entry))) {
            if (bytes.length > 0) {
                bytes[Math.floorMod(place, bytes.length)] = value;
                readOrRefused(bytes);
            }
        }
    }

    private static void readOrRefused(byte[] bytes) {
        List<Consumer<byte[]>> readers = List.of(EntryCodec::decodeEntry, EntryCodec::decodeBatch,
                StateCodec::decodeState, StateCodec::decodeSnapshot, OutcomeCodec::decodeOutcomes);
        for (var reader : readers) {
            try {
                reader.accept(bytes.clone());
            } catch (CodecException e) {
                assertThat(e.getMessage()).isNotBlank();
            }
        }
    }

    @Provide
    Arbitrary<State> states() {
        return CoreArbitraries.states();
    }

    @Provide
    Arbitrary<State> reachedStates() {
        return CommandSequences.historiesWithCopies().map(History::end);
    }

    @Provide
    Arbitrary<Entry> entries() {
        return CoreArbitraries.entries();
    }

    @Provide
    Arbitrary<Outcome> outcomes() {
        return CoreArbitraries.outcomes();
    }
}
