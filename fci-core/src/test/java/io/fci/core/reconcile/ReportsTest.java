package io.fci.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.Command.Report;
import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReportsTest {
    private static final EpochKey KEY = new EpochKey(new GroupName("orders"), 7);
    private static final Subject WEB = Subject.of(KEY, new ResourceName("web"));

    private final List<Deed> told = new ArrayList<>();
    private final List<Subject> withStoppingDependant = new ArrayList<>();
    private final Reports reports = new Reports(told, withStoppingDependant::contains);
    private long now = 1;

    @Test
    void whatIsNotDecidedIsSaidAgainAfterAPause() {
        reports.tell(WEB, said(1), now);
        reports.answered(WEB, false, now);
        reports.again(now);
        assertThat(attempts()).containsExactly(1);
        assertThat(reports.nextLook(now + 10_000)).isGreaterThan(now).isLessThan(now + 10_000);
        now = reports.nextLook(now + 10_000);
        reports.again(now);
        reports.answered(WEB, true, now);
        assertThat(attempts()).containsExactly(1, 1);
        assertThat(reports.telling(WEB)).isFalse();
        assertThat(reports.nextLook(now + 10_000)).isEqualTo(now + 10_000);
    }

    @Test
    void whileOneIsUnderWayOnlyTheNewestWaits() {
        for (int attempt = 1; attempt <= 3; attempt++) {
            reports.tell(WEB, said(attempt), now);
        }
        assertThat(attempts()).containsExactly(1);
        reports.answered(WEB, false, now);
        reports.answered(WEB, true, now);
        assertThat(attempts()).containsExactly(1, 3);
        assertThat(reports.telling(WEB)).isFalse();
    }

    @Test
    void anAnswerOfAnIncarnationThatIsOverMeansNothing() {
        reports.tell(WEB, said(1), now);
        reports.clear();
        reports.answered(WEB, false, now);
        reports.again(now + 10_000);
        assertThat(attempts()).containsExactly(1);
    }

    @Test
    void whatIsNotUrgentIsToldAfterAWhileOrWithWhatComesNext() {
        reports.tellLater(WEB, said(1), now);
        assertThat(attempts()).isEmpty();
        assertThat(reports.telling(WEB)).isTrue();
        now = reports.nextLook(now + 10_000);
        reports.again(now);
        reports.answered(WEB, true, now);
        assertThat(attempts()).containsExactly(1);
        reports.tellLater(WEB, said(2), now);
        reports.tell(WEB, said(3), now);
        reports.answered(WEB, true, now);
        reports.answered(WEB, true, now);
        assertThat(attempts()).as("the log hears both").containsExactly(1, 2, 3);
        assertThat(reports.telling(WEB)).isFalse();
    }

    @Test
    void whatWasStoppedIsTakenBackUnlessItWasSent() {
        var ip = Subject.of(KEY, new ResourceName("ip"));
        var name = Subject.of(KEY, new ResourceName("name"));
        reports.tell(name, said("name", 1, new Report.Online()), now);
        reports.tellLater(WEB, said("web", 1, new Report.Stopped()), now);
        reports.tellLater(name, said("name", 1, new Report.Stopped()), now);
        reports.tellLater(ip, said("ip", 1, new Report.Online()), now);
        assertThat(reports.takeStopped(new EpochKey(KEY.group(), 8))).isEmpty();
        assertThat(reports.takeStopped(KEY).stream().map(stopped -> stopped.resource().value()))
                .containsExactly("web", "name");
        assertThat(reports.telling(WEB)).isFalse();
        reports.answered(name, true, now);
        reports.again(reports.nextLook(now + 10_000));
        assertThat(told).containsExactly(new Deed.Tell(name, said("name", 1, new Report.Online())),
                new Deed.Tell(ip, said("ip", 1, new Report.Online())));
    }

    @Test
    void aRestartedProviderIsReportedAfterTheStopOfItsDependant() {
        var ip = Subject.of(KEY, new ResourceName("ip"));
        var stopped = new Deed.Tell(WEB, said("web", 1, new Report.Stopped()));
        var restarted = new Deed.Tell(ip, said("ip", 2, new Report.Online()));
        reports.tellLater(WEB, stopped.command(), now);
        reports.tell(ip, restarted.command(), now);
        assertThat(told).containsExactly(stopped);
        assertThat(reports.nextLook(now + 10_000)).as("waiting is no reason to wake up").isEqualTo(now + 10_000);

        reports.answered(WEB, false, now);
        now = reports.nextLook(now + 10_000);
        reports.again(now);
        assertThat(told).containsExactly(stopped, stopped);
        reports.answered(WEB, true, now);
        assertThat(told).containsExactly(stopped, stopped, restarted);
    }

    @Test
    void aRestartedProviderIsNotReportedWhileItsDependantIsStillStopping() {
        var ip = Subject.of(KEY, new ResourceName("ip"));
        var restarted = new Deed.Tell(ip, said("ip", 2, new Report.Online()));
        withStoppingDependant.add(ip);
        reports.tell(ip, restarted.command(), now);
        assertThat(told).isEmpty();
        assertThat(reports.nextLook(now + 10_000)).isEqualTo(now + 10_000);

        withStoppingDependant.clear();
        assertThat(reports.nextLook(now + 10_000)).isLessThanOrEqualTo(now);
        reports.again(now);
        assertThat(told).containsExactly(restarted);
    }

    @Test
    void theStartsOfAGroupShareOneReportAndItsAnswer() {
        var ip = Subject.of(KEY, new ResourceName("ip"));
        reports.tellStart(ip, said("ip", 1, new Report.Online()), false, now);
        assertThat(told).isEmpty();
        reports.tellStart(WEB, said(1), true, now);
        assertThat(separately()).containsExactly(List.of(said("ip", 1, new Report.Online()), said(1)));

        reports.tell(ip, said("ip", 1, new Report.Stopped()), now);
        assertThat(told).as("a stop must not overtake the start").hasSize(1);
        reports.answered(WEB, true, now);
        assertThat(separately().getLast()).containsExactly(said("ip", 1, new Report.Stopped()));
        assertThat(reports.telling(WEB)).isFalse();
    }

    @Test
    void aHeldStartIsSentBeforeAFailureOrAfterItsTimeout() {
        var ip = Subject.of(KEY, new ResourceName("ip"));
        var started = said("ip", 1, new Report.Online());
        var failed = said("web", 1, new Report.Failed("no program", Optional.empty()));
        reports.tellStart(ip, started, false, now);
        reports.tell(WEB, failed, now);
        assertThat(separately()).containsExactly(List.of(started), List.of(failed));

        reports.answered(ip, true, now);
        reports.answered(WEB, true, now);
        told.clear();
        reports.tellStart(ip, started, false, now);
        reports.again(reports.nextLook(now + 10_000) - 1);
        assertThat(told).isEmpty();
        reports.again(reports.nextLook(now + 10_000));
        assertThat(separately()).containsExactly(List.of(started));
    }

    @Test
    void aLateAnswerDoesNotRemoveAHeldStart() {
        reports.tell(WEB, said(1), now);
        reports.clear();
        reports.tellStart(WEB, said(2), false, now);
        reports.answered(WEB, true, now);
        reports.again(now + 10_000);
        assertThat(attempts()).containsExactly(1, 2);
    }

    @Test
    void allStartsOfAnUndecidedReportAreRepeated() {
        var started = said("ip", 1, new Report.Online());
        reports.tellStart(Subject.of(KEY, new ResourceName("ip")), started, false, now);
        reports.tellStart(WEB, said(1), true, now);
        told.clear();
        reports.answered(WEB, false, now);
        reports.again(reports.nextLook(now + 10_000));
        assertThat(separately()).containsExactly(List.of(started), List.of(said(1)));
    }

    private List<List<Command>> separately() {
        return told.stream()
                .map(deed -> List.<Command>copyOf(((Command.ReportResource) ((Deed.Tell) deed).command()).separately()))
                .toList();
    }

    /// Told apart by the attempt.
    private static Command said(int attempt) {
        return said("web", attempt, new Report.Online());
    }

    private static Command said(String resource, int attempt, Report report) {
        return new Command.ReportResource(new NodeName("n1"), 1, KEY.group(), KEY.epoch(), new ResourceName(resource),
                attempt, report, 0);
    }

    private List<Integer> attempts() {
        return told.stream().map(deed -> ((Command.ReportResource) ((Deed.Tell) deed).command()).attempt()).toList();
    }
}
