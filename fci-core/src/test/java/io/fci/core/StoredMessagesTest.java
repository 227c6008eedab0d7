package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Proposal;
import io.fci.core.state.Message;
import io.fci.core.state.State;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes of earlier releases cannot read codes, so none may reach the state before feature level 3.
class StoredMessagesTest {
    private static final int HISTORIES = 10;
    private static final int ENTRIES = 120;

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void theStateHoldsCodesOnlyFromLevelThree(int level) {
        boolean coded = false;
        for (long seed = 0; seed < HISTORIES; seed++) {
            var state = State.EMPTY;
            var choices = new Random(seed).longs(ENTRIES).boxed().toList();
            for (Entry entry : CommandSequences.of(3, choices).entries()) {
                state = Cluster.apply(state, raisingTo(level, entry)).state();
                coded |= holdsCodes(state.nodes()) || holdsCodes(state.groups().values());
            }
            coded |= holdsCodes(state.operations().values()) || holdsCodes(state.events());
        }
        assertThat(coded).isEqualTo(level == 3);
    }

    private static Entry raisingTo(int level, Entry entry) {
        return entry.proposals().getFirst().command() instanceof Command.RaiseLevel
                ? new Entry(entry.clusterTime(), 0, List.of(Proposal.of(new Command.RaiseLevel(level))))
                : entry;
    }

    /// The text of a record includes every field, also one that is added later.
    private static boolean holdsCodes(Object part) {
        return part.toString().contains(Message.Coded.class.getSimpleName() + "[");
    }
}
