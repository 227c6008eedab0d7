package io.fci.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.DiskStallListener;
import io.fci.consensus.ratis.support.Fatal;
import io.fci.time.ManualClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiskStallHandlerTest {
    private static final String WHY = "the disk of the log is stalled";

    private final ManualClock clock = new ManualClock();
    private final FakeMembership member = new FakeMembership();
    private final List<Throwable> exits = new ArrayList<>();
    private final List<String> told = new ArrayList<>();
    private final DiskStallHandler handler = new DiskStallHandler(Path.of("/var/lib/fci"), member, clock,
            new Fatal(exits::add));

    private static final class FakeMembership implements DiskStallHandler.Membership {
        private final List<String> reports = new ArrayList<>();
        private boolean leads;
        private boolean canStepDown = true;
        private boolean othersCommit;
        private int failingReports;

        @Override
        public boolean blocksOthers() {
            return leads;
        }

        @Override
        public void stepDown() {
            leads = !canStepDown;
        }

        @Override
        public boolean othersCommit() {
            return othersCommit;
        }

        @Override
        public boolean report(String why) {
            reports.add(why);
            return reports.size() > failingReports;
        }
    }

    @BeforeEach
    void stall() {
        handler.listen(new DiskStallListener() {
            @Override
            public void stalled() {
                told.add("stalled");
            }

            @Override
            public void stalledAlone(String why) {
                told.add("alone");
            }

            @Override
            public void recovered(Duration duration, String directory, boolean alone) {
                told.add("recovered " + duration.toSeconds() + (alone ? " alone" : ""));
            }
        });
        handler.stalled(WHY);
    }

    @Test
    void aCommonStallEndsNothingAndIsToldAfterwards() {
        member.leads = true;
        pass(120_000);
        assertThat(handler.ownStall()).isEmpty();
        handler.recovered(Duration.ofMinutes(2));
        pass(1_000);
        assertThat(told).containsExactly("stalled", "recovered 120");
        assertThat(member.leads).isFalse();
        assertThat(member.reports).isEmpty();
        assertThat(exits).isEmpty();
    }

    @Test
    void aNodeThatStallsAloneSaysSoAtOnceAndRepeatsIt() {
        member.othersCommit = true;
        pass(2 * DiskStallHandler.EVERY_MILLIS);
        assertThat(handler.ownStall()).contains(WHY);
        handler.recovered(Duration.ofSeconds(5));
        pass(1_000);
        assertThat(told).containsExactly("stalled", "alone", "alone", "recovered 5 alone");
        assertThat(member.reports).containsExactly(WHY);
        assertThat(handler.ownStall()).isEmpty();
    }

    @Test
    void aReportThatMeetsAnElectionIsRepeated() {
        member.othersCommit = true;
        member.failingReports = 2;
        pass(10_000);
        assertThat(member.reports).containsExactly(WHY, WHY, WHY);
    }

    @Test
    void aReportIsNotRepeatedWithoutEnd() {
        member.othersCommit = true;
        member.failingReports = Integer.MAX_VALUE;
        pass(10_000);
        assertThat(member.reports).hasSize(DiskStallHandler.MAX_REPORT_ATTEMPTS);
    }

    @Test
    void theLastNodeToRecoverFromACommonStallHasSecondsToDoSo() {
        pass(10_000);
        member.othersCommit = true;
        pass(2_500);
        assertThat(told).containsExactly("stalled");
        pass(1_000);
        assertThat(told).contains("alone");
    }

    @Test
    void aLeaderThatCannotStepDownExits() {
        member.leads = true;
        member.canStepDown = false;
        pass(DiskStallHandler.STEP_DOWN_CHECKS * DiskStallHandler.EVERY_MILLIS);
        assertThat(exits).singleElement().isInstanceOfSatisfying(Fatal.Ended.class,
                ended -> assertThat(ended.kind()).isEqualTo(Fatal.Kind.DISK_STALLED));
    }

    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += DiskStallHandler.EVERY_MILLIS) {
            clock.advance(DiskStallHandler.EVERY_MILLIS);
            handler.checkLeadership();
            handler.respond();
        }
    }
}
