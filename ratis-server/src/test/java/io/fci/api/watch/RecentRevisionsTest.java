package io.fci.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecentRevisionsTest {
    private final RecentRevisions history = new RecentRevisions();

    @Test
    void ofEntriesWithOneCommandTwoThousandAreKept() {
        apply(3_000, 1);
        assertThat(history.compacted()).isEqualTo(1_000);
    }

    @Test
    void ofFullEntriesOnlyAsManyAsHaveSomeThousandCommands() {
        apply(1_000, 250);
        assertThat(history.compacted()).isEqualTo(245_000);
        assertThat(history.after(245_000).orElseThrow().number()).isEqualTo(245_250);
    }

    private void apply(int entries, long commands) {
        for (int i = 0; i < entries; i++) {
            history.add(new RecentRevisions.Revision(at(i * commands), at((i + 1) * commands), List.of(),
                    Optional.empty(), 0));
        }
    }

    private static State at(long revision) {
        var none = State.EMPTY;
        return new State(none.clusterId(), revision, 0, none.featureLevel(), none.nodes(), none.groups(),
                none.operations(),
                none.requests(), none.events(), none.access());
    }
}
