package io.fci.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.reconcile.Checkup.Verdict;
import io.fci.core.state.HealthCheck;
import io.fci.core.state.HealthCheck.Port;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class CheckupPropertyTest {
    private static final long STARTED = 1_000;
    private static final long INTERVAL = 5_000;
    private static final long GRACE = 20_000;

    private static HealthCheck check(int port, int failures, long grace) {
        return new HealthCheck(new HealthCheck.Tcp(new Port(port, Optional.empty())), INTERVAL, 3_000, failures,
                grace);
    }

    /// Whatever is answered: ready is who passed everything at one time, and has failed who then misses one check as often as it allows.
    @Property
    void aProcessServesFromWhenItPassesAllUntilItMissesOneTooOften(@ForAll @Size(max = 80) List<Boolean> answers,
            @ForAll @IntRange(min = 1, max = 4) int failures, @ForAll boolean graceful) {
        var checks = List.of(check(1, failures, graceful ? GRACE : 0), check(2, failures, graceful ? GRACE : 0));
        var checkup = new Checkup(STARTED);
        checkup.expect(checks, STARTED);
        var missed = new int[]{1, 1};
        boolean ready = false;
        for (var passed : answers) {
            long now = checkup.next().orElseThrow();
            var asked = checkup.due().orElseThrow();
            int which = checks.indexOf(asked);
            missed[which] = passed ? 0 : missed[which] + 1;
            ready |= missed[0] == 0 && missed[1] == 0;
            boolean counts = !graceful || now - STARTED >= GRACE;
            var verdict = checkup.heard(asked, passed, passed ? "yes" : "no", now);
            assertThat(checkup.isReady()).isEqualTo(ready);
            assertThat(verdict).isEqualTo(!ready
                    ? Verdict.AWAITED
                    : missed[which] >= failures && counts && !passed ? Verdict.FAILED : Verdict.SERVES);
            assertThat(checkup.next().orElseThrow()).as("time goes on").isGreaterThanOrEqualTo(now);
            if (verdict == Verdict.FAILED) {
                return;
            }
        }
    }

    /// Clients wait for it: what is lost is an eighth of the time that it took, and never more than a second.
    @Property
    void thatAProcessIsReadyIsNoticedSoon(@ForAll @IntRange(max = 600_000) int takes) {
        var checkup = new Checkup(STARTED);
        checkup.expect(List.of(check(1, 3, 0)), STARTED);
        long now = STARTED;
        while (!checkup.isReady()) {
            now = checkup.next().orElseThrow();
            checkup.heard(checkup.due().orElseThrow(), now - STARTED >= takes, "", now);
        }
        assertThat(now - STARTED - takes).isLessThanOrEqualTo(Math.clamp(takes / 8, 50, 1_000));
    }

    /// A mistake in it must not end what serves.
    @Property
    void aCheckThatCameWhileTheProcessRunsCountsOnceItWasPassed(@ForAll @IntRange(min = 1, max = 50) int misses) {
        var checkup = new Checkup(STARTED);
        var later = check(2, 1, 0);
        checkup.expect(List.of(check(1, 1, 0)), STARTED);
        checkup.heard(check(1, 1, 0), true, "yes", STARTED);
        checkup.expect(List.of(check(1, 1, 0), later), STARTED);
        for (int i = 0; i < misses; i++) {
            assertThat(checkup.heard(later, false, "no", STARTED + i)).isEqualTo(Verdict.SERVES);
        }
        assertThat(checkup.words()).isEqualTo("no");
        assertThat(checkup.heard(later, true, "yes", STARTED)).isEqualTo(Verdict.SERVES);
        assertThat(checkup.heard(later, false, "no", STARTED)).isEqualTo(Verdict.FAILED);
    }

    /// What a process says of itself is news also while all is well, but it may say something else all the time.
    @Property
    void whatAProcessSaysOfItselfIsToldEveryTenSecondsAtMost(@ForAll @Size(max = 200) List<Boolean> answers) {
        var checkup = new Checkup(STARTED);
        var itself = new HealthCheck(new HealthCheck.Itself(), INTERVAL, 1_000, 1, 0);
        checkup.expect(List.of(itself, check(1, 3, 0)), STARTED);
        checkup.heard(itself, true, "serving", STARTED);
        checkup.heard(check(1, 3, 0), true, "yes", STARTED);
        checkup.online(STARTED);
        long last = STARTED;
        long now = STARTED;
        var status = "serving";
        var told = status;
        for (var says : answers) {
            now += 1_000;
            status = says ? "serving " + now : status;
            checkup.heard(itself, true, status, now);
            checkup.heard(check(1, 3, 0), true, "yes after " + now + " ms", now);
            var news = checkup.news(now);
            assertThat(news.isPresent()).isEqualTo(!status.equals(told) && now - last >= 10_000);
            if (news.isPresent()) {
                assertThat(news.get().words()).startsWith(status);
                told = status;
                last = now;
            }
        }
        assertThat(checkup.heard(itself, false, "it hangs", now)).isEqualTo(Verdict.FAILED);
    }

    /// What was said of the last main process is wrong from then on.
    @Property
    void whoHandsOverIsAskedAndToldAtOnce(@ForAll @IntRange(min = 1_000, max = 60_000) int after,
            @ForAll @IntRange(max = 500) int late) {
        var checkup = new Checkup(STARTED);
        var itself = new HealthCheck(new HealthCheck.Itself(), INTERVAL, 1_000, 1, 0);
        checkup.expect(List.of(itself), STARTED);
        checkup.heard(itself, true, "process 1", STARTED);
        checkup.online(STARTED);
        long now = STARTED + after;
        checkup.handedOver(now);
        assertThat(checkup.next()).hasValue(now);
        // The answer may have been on its way.
        checkup.heard(itself, true, "process 1", now);
        assertThat(checkup.news(now)).isEmpty();
        assertThat(checkup.next().orElseThrow() - now).isBetween(1L, 1_000L);
        now = checkup.next().orElseThrow() + late;
        checkup.heard(itself, true, "process 2", now);
        assertThat(checkup.news(now).orElseThrow().words()).isEqualTo("process 2");
        checkup.heard(itself, true, "process 2", now + 5_000);
        assertThat(checkup.next()).as("as before").hasValue(now + 5_000 + INTERVAL);
    }

    /// Each word costs every node a write to its disk.
    @Property
    void theLogIsToldAtMostOnceASecondAndOfWhatStaysTheSameOnce(@ForAll @Size(max = 200) List<Boolean> answers) {
        var checkup = new Checkup(STARTED);
        var check = check(1, 1_000, 0);
        checkup.expect(List.of(check), STARTED);
        long last = Long.MIN_VALUE / 2;
        var before = Optional.<Boolean>empty();
        long now = STARTED;
        for (var passed : answers) {
            now += 100;
            checkup.heard(check, passed, "", now);
            var news = checkup.news(now);
            if (news.isPresent()) {
                assertThat(now - last).isGreaterThanOrEqualTo(1_000);
                assertThat(before).isNotEqualTo(Optional.of(news.get().well()));
                before = Optional.of(news.get().well());
                last = now;
            }
        }
    }
}
