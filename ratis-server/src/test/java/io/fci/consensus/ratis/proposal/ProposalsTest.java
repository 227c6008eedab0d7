package io.fci.consensus.ratis.proposal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.consensus.NotDecided.MaybeDone;
import io.fci.consensus.NotDecided.NotDone;
import io.fci.consensus.ratis.Asking;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class ProposalsTest {
    private static final Proposal ANY = Proposal.of(new Command.Barrier());
    private static final Outcome DONE = new Outcome.Accepted(1, Optional.empty(), OptionalLong.empty());

    @Test
    void largeProposalsAreBoundedByBytesAndLeaveRoomForSmallOnes() {
        var inFlight = new ArrayDeque<Runnable>();
        var proposals = new Proposals(_ -> DONE, inFlight::add);
        var large = Asking.ballast();
        for (int i = 0; i < 10; i++) {
            assertThat(proposals.propose(large)).isNotDone();
        }
        refuses(proposals.propose(large), NotDone.class, "too many proposals are waiting");
        assertThat(proposals.propose(ANY)).isNotDone();
        inFlight.remove().run();
        assertThat(proposals.propose(large)).isNotDone();
    }

    @Test
    void moreThanThereIsRoomForAreRefusedUntilOneIsDecided() {
        var underWay = new ArrayDeque<Runnable>();
        var proposals = new Proposals(_ -> DONE, underWay::add);
        for (int i = 0; i < Proposals.MOST; i++) {
            assertThat(proposals.propose(ANY)).isNotDone();
        }
        refuses(proposals.propose(ANY), NotDone.class, "too many proposals are waiting (10000); try again later");
        underWay.remove().run();
        assertThat(proposals.propose(ANY)).isNotDone();
    }

    @Test
    void whatANodeThatStopsHasTakenOnMayBeDone() {
        refuses(new Proposals(_ -> {
            throw new InterruptedException();
        }, Runnable::run).propose(ANY), MaybeDone.class, "this node is stopping");
        refuses(new Proposals(_ -> DONE, _ -> {
            throw new RejectedExecutionException();
        }).propose(ANY), NotDone.class, "this node is stopping");
    }

    private static void refuses(CompletableFuture<Outcome> answer, Class<? extends Exception> how, String why) {
        assertThatThrownBy(answer::get).hasCauseInstanceOf(how).cause().hasMessageContaining(why);
    }
}
