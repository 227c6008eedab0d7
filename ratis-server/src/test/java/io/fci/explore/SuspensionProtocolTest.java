package io.fci.explore;

import static io.fci.explore.membership.CheckedProperty.ONE_OWNER;
import static io.fci.explore.membership.LimitedEvent.ACCEPTOR_RESTART;
import static io.fci.explore.membership.LimitedEvent.VOTER_CHANGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.explore.membership.MembershipRule;
import io.fci.explore.membership.MembershipScope;
import io.fci.explore.membership.MembershipSearch;
import io.fci.explore.suspension.SuspensionRule;
import io.fci.explore.suspension.SuspensionScope;
import io.fci.explore.suspension.SuspensionScope.Option;
import io.fci.explore.suspension.SuspensionSearch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The suspension rules hold together, and each is needed.
@Tag("thorough")
@Timeout(600)
class SuspensionProtocolTest {
    @Test
    void aSuspendedGroupNeverRunsBesideItsSuccessor() {
        Explored.exhausts(SuspensionScope.of(Option.RESTARTS));
    }

    @Test
    void aFencedSuccessorNeverStartsBesideASuspendedMount() {
        Explored.exhausts(SuspensionScope.of(Option.FENCED));
    }

    @Test
    void aKilledGroupCannotActAndCausesNoNeedlessReset() {
        Explored.exhausts(SuspensionScope.of(Option.SLOW_EXIT));
        Explored.exhausts(SuspensionScope.of(Option.SLOW_EXIT, Option.NOT_SUSPENDABLE));
        Explored.exhausts(SuspensionScope.of(Option.SLOW_EXIT, Option.FENCED));
    }

    @Test
    void aCopyWithoutALimitIsNeverASecondPrimary() {
        Explored.exhausts(SuspensionScope.of(Option.COPY));
    }

    @Test
    @Tag("long")
    void aRevealedClockStopEndsTheException() {
        Explored.exhausts(SuspensionScope.of(Option.CLOCK_STOPS));
        Explored.exhausts(SuspensionScope.of(Option.CLOCK_STOPS, Option.NOT_SUSPENDABLE));
    }

    @Test
    void theTwoDocumentedExceptionsExist() {
        assertCounterExample(SuspensionScope.of(Option.BOTH_HANG));
        assertCounterExample(SuspensionScope.of(Option.CLOCK_STOPS, Option.NO_EXCUSE));
    }

    @ParameterizedTest
    @EnumSource(SuspensionRule.class)
    void withoutTheRuleThereIsACounterExample(SuspensionRule rule) {
        assertCounterExample(rule.omitted());
    }

    private static void assertCounterExample(SuspensionScope scope) {
        var found = SuspensionSearch.in(scope);
        Explored.print(scope.toString(), found);
        assertThat(found.counterExample()).as("%s: %s", scope, found).isPresent();
    }

    @Test
    void votersMayChangeAndRestartWhileALeaseIsSuspended() {
        Explored.exhausts("suspension with two voter changes",
                MembershipScope.of(ONE_OWNER, "abc", "abc").allowing(2, VOTER_CHANGE).withSuspension());
        Explored.exhausts("suspension with a voter change and a restart", MembershipScope.of(ONE_OWNER, "abc", "abc")
                .allowing(1, VOTER_CHANGE).allowing(1, ACCEPTOR_RESTART).withSuspension());
    }

    @Test
    void aVoterChangeMustWaitForASuspendedHolder() {
        var found = MembershipSearch.in(MembershipScope.of(ONE_OWNER, "ab", "a").allowing(2, VOTER_CHANGE)
                .withSuspension().without(MembershipRule.L2_WAIT_UNTIL_SETTLED));
        Explored.print("suspension without L2", found);
        assertThat(found.counterExample().map(Search.CounterExample::broken)).contains(MembershipSearch.TWO_OWNERS);
    }
}
