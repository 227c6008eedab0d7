package io.fci.consensus.ratis.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

class VoteSuspensionTest {
    private TermIndex last = TermIndex.valueOf(2, 10);
    private final VoteSuspension suspension = new VoteSuspension(() -> last, () -> last);

    private boolean suspendedAt(long term, long index) {
        last = TermIndex.valueOf(term, index);
        return suspension.isActive();
    }

    @Test
    void anEntryThatTheNodeHasSuspendsNothing() {
        suspension.reported("n3", TermIndex.valueOf(2, 10));
        suspension.reported("n1", TermIndex.valueOf(1, 7));
        assertThat(suspension.isActive()).isFalse();
    }

    @Test
    void aLongerTailOfAnEarlierTermDoesNotHideTheLoss() {
        suspension.reported("n3", TermIndex.valueOf(3, 8));
        assertThat(suspension.isActive()).isTrue();
    }

    @Test
    void theNodeVotesOnlyWhenItHasAllThatTheLeaderHadCommitted() {
        suspension.reported("n3", TermIndex.valueOf(2, 12));
        assertThat(suspension.follows(2, 20)).isTrue();
        assertThat(suspendedAt(2, 12)).isTrue();
        suspension.reported("n3", TermIndex.valueOf(2, 12));
        suspension.follows(2, 500);
        assertThat(suspendedAt(2, 19)).isTrue();
        assertThat(suspendedAt(2, 20)).isFalse();
    }

    @Test
    void aNewLeaderKnowsWhatIsCommittedOnlyAfterItsFirstEntry() {
        suspension.reported("n3", TermIndex.valueOf(2, 12));
        suspension.follows(3, 14);
        assertThat(suspendedAt(2, 20)).isTrue();
        assertThat(suspendedAt(3, 21)).isFalse();
    }

    @Test
    void aLeaderThatWasDeposedBeforeTheForgottenEntryIsRefused() {
        suspension.reported("n3", TermIndex.valueOf(3, 12));
        assertThat(suspension.follows(2, 10)).isFalse();
    }

    @Test
    void aPeerThatHasLostTheEntryItselfTakesItsReportBack() {
        suspension.reported("n3", TermIndex.valueOf(2, 12));
        suspension.reported("n1", TermIndex.valueOf(2, 11));
        suspension.reported("n3", TermIndex.valueOf(2, 9));
        assertThat(suspension.isActive()).isTrue();
        suspension.withdraw("n1");
        assertThat(suspension.isActive()).isFalse();
    }
}
