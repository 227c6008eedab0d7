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
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

class ReportsPropertyTest {
    private static final EpochKey KEY = new EpochKey(new GroupName("orders"), 7);
    private static final Subject WEB = Subject.of(KEY, new ResourceName("web"));

    enum Happens {
        NEWS, LESSER_NEWS, DECISION, NO_DECISION, TIME
    }

    @Property
    void theNewestReportArrivesAndNoneComesAfterANewerOne(@ForAll @Size(max = 60) List<Happens> history) {
        var told = new ArrayList<Deed>();
        var reports = new Reports(told, _ -> false);
        long now = 1;
        int last = 0;
        int answered = 0;
        for (var happens : history) {
            switch (happens) {
                case NEWS -> reports.tell(WEB, said(++last), now);
                case LESSER_NEWS -> reports.tellLater(WEB, said(++last), now);
                case DECISION, NO_DECISION -> {
                    if (answered < told.size()) {
                        answered++;
                        reports.answered(WEB, happens == Happens.DECISION, now);
                    }
                }
                case TIME -> now += 150;
            }
            assertThat(told.size() - answered).as("under way at once").isBetween(0, 1);
            reports.again(now);
        }
        while (reports.telling(WEB)) {
            for (; answered < told.size(); answered++) {
                reports.answered(WEB, true, now);
            }
            now = reports.nextLook(now + 10_000);
            reports.again(now);
        }
        var attempts = told.stream().map(deed -> ((Command.ReportResource) ((Deed.Tell) deed).command()).attempt())
                .toList();
        assertThat(attempts).isSorted();
        assertThat(attempts.isEmpty() ? 0 : attempts.getLast()).isEqualTo(last);
    }

    /// Told apart by the attempt.
    private static Command said(int attempt) {
        return new Command.ReportResource(new NodeName("n1"), 1, KEY.group(), KEY.epoch(), new ResourceName("web"),
                attempt, new Report.Online(), 0);
    }
}
