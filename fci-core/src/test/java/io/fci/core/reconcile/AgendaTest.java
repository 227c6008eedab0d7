package io.fci.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import org.junit.jupiter.api.Test;

class AgendaTest {
    private static final GroupName EARLY = new GroupName("early");
    private static final GroupName LATE = new GroupName("late");

    private final Agenda agenda = new Agenda(new NodeName("n1"));

    @Test
    void aGroupIsLookedAtWhenItsTimeHasComeAndNoOtherWithIt() {
        agenda.plan(LATE, 200);
        agenda.plan(EARLY, 100);
        assertThat(agenda.take(State.EMPTY, 99)).isEmpty();
        assertThat(agenda.nextLook(1_000)).isEqualTo(100);
        assertThat(agenda.take(State.EMPTY, 100)).containsExactly(EARLY);
        assertThat(agenda.nextLook(1_000)).isEqualTo(200);
    }

    @Test
    void newsTakeThePlaceOfWhatWasPlanned() {
        agenda.plan(LATE, 200);
        agenda.news(LATE);
        assertThat(agenda.take(State.EMPTY, 0)).containsExactly(LATE);
        assertThat(agenda.take(State.EMPTY, 200)).isEmpty();
    }

    @Test
    void otherRulesAreNewsOfAll() {
        agenda.plan(LATE, 200);
        agenda.plan(EARLY, 100);
        assertThat(agenda.take(State.EMPTY.atLevel(2), 0)).containsExactly(EARLY, LATE);
    }
}
