package io.fci.node;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.reconcile.Result;
import io.fci.resource.AgentFailed;
import io.fci.time.ManualClock;
import io.fci.time.PausableClock;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.HandsRefused.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WorkTest {
    private final LinkedBlockingQueue<Work.Ended> ends = new LinkedBlockingQueue<>();
    private final ManualClock clock = new ManualClock();
    private final PausableClock timers = new PausableClock(clock);
    private final Work work = new Work(timers, ends::add);

    @Test
    void theEndOfAStepSaysWhichItWasAndHowLongItTook() throws Exception {
        var goOn = new CountDownLatch(1);
        work.begin(7, "orders", () -> {
            goOn.await();
            return Result.done();
        });
        clock.advance(30);
        goOn.countDown();
        assertThat(next()).isEqualTo(new Work.Ended(7, Result.done(), 30, 0));
    }

    @Test
    void aPreparationDoesNotCountTowardsTheDuration() throws Exception {
        work.begin(7, "orders", Optional.of(() -> clock.advance(5_000)), () -> {
            clock.advance(30);
            return Result.done();
        });
        assertThat(next()).isEqualTo(new Work.Ended(7, Result.done(), 30, 0));
    }

    @Test
    void stepsThatShareAThreadKeepTheirOrderAndTimes() throws Exception {
        work.beginAll(List.of(7L, 8L, 9L), "orders", () -> Stream.of(0, 50, 3)
                .map(millis -> new Work.Timed(Result.done(), millis)).toList());
        assertThat(List.of(next(), next(), next())).containsExactly(new Work.Ended(7, Result.done(), 0, 53),
                new Work.Ended(8, Result.done(), 50, 3), new Work.Ended(9, Result.done(), 3, 0));
    }

    @Test
    void whatIsGivenUpIsSoonOver() throws Exception {
        var never = new CountDownLatch(1);
        work.begin(7, "orders", () -> {
            never.await();
            return Result.done();
        });
        work.giveUp(7);
        var ended = next();
        assertThat(ended.result()).isInstanceOf(Result.Refused.class);
        assertThat(ended.result().ended()).isFalse();
        work.over(ended);
        work.giveUp(7);
    }

    @Test
    void everyWayToEndIsAResult() throws Exception {
        assertThat(result(() -> Result.done())).isEqualTo(Result.done());
        assertThat(result(() -> {
            throw new AgentFailed("it does not listen");
        })).isEqualTo(new Result.Failed("it does not listen"));
        assertThat(result(() -> {
            throw new HandsRefused(Reason.RELEASED, "it was released", Map.of());
        }).ended()).isTrue();
        assertThat(result(() -> {
            throw new InterruptedException();
        })).isInstanceOf(Result.Refused.class);
        assertThat(result(() -> {
            throw new IllegalStateException("a mistake");
        }).why()).contains("a mistake");
    }

    @Test
    void aFailureThatOverlapsASuspensionIsDiscardedAndASuccessIsNot() throws Exception {
        assertThat(acrossSuspension(new Result.Answered(false, "timed out")).isFailure()).isFalse();
        assertThat(acrossSuspension(new Result.Failed("the address is gone"))).isInstanceOfSatisfying(
                Result.Refused.class, r -> assertThat(r.consequence()).isEqualTo(Result.Consequence.NOTHING));
        assertThat(acrossSuspension(new Result.Answered(true, "ok"))).isEqualTo(new Result.Answered(true, "ok"));
        assertThat(result(() -> new Result.Answered(false, "timed out")).isFailure()).isTrue();
    }

    private Result acrossSuspension(Result outcome) throws InterruptedException {
        return result(() -> {
            timers.suspend();
            clock.advance(20_000);
            timers.resume();
            return outcome;
        });
    }

    private Result result(Work.Doing doing) throws InterruptedException {
        work.begin(1, "orders", doing);
        var ended = next();
        work.over(ended);
        return ended.result();
    }

    private Work.Ended next() throws InterruptedException {
        var ended = ends.poll(scaled(10), TimeUnit.SECONDS);
        assertThat(ended).isNotNull();
        return ended;
    }
}
