package io.fci.guard.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.protocol.Datagram;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.Standing;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OverdueHoldersTest {

    private static final long MILLI = 1_000_000;

    private final OverdueHolders overdue = new OverdueHolders();
    private Acceptor acceptor = Acceptor.silent().activate(0, 1, List.of(new Standing("b", 5, false)));

    @Test
    void eachGapIsReportedOnce() {
        renew(0, Profile.LAN);
        assertThat(reportedAt(150)).isEmpty();
        assertThat(reportedAt(170)).containsExactly("b");
        assertThat(reportedAt(200)).isEmpty();

        renew(250, Profile.LAN);
        assertThat(reportedAt(400)).isEmpty();
        assertThat(reportedAt(420)).containsExactly("b");
    }

    @Test
    void aSlowProfileIsReportedShortlyBeforeItsLeaseExpires() {
        renew(0, Profile.RELAXED);
        assertThat(reportedAt(2_000)).isEmpty();
        assertThat(reportedAt(2_010)).containsExactly("b");
    }

    @Test
    void aNodeThatNeverRenewedOrIsDownIsNotReported() {
        assertThat(reportedAt(60_000)).isEmpty();

        renew(60_000, Profile.LAN);
        acceptor = acceptor.view(60_000 * MILLI, List.of(new Standing("b", 5, true)));
        assertThat(reportedAt(61_000)).isEmpty();
    }

    private void renew(long millis, Profile profile) {
        acceptor = acceptor.renew(millis * MILLI, "b", new Datagram.Renew(5, 1, millis * MILLI, profile)).next();
    }

    private List<String> reportedAt(long millis) {
        var nodes = new ArrayList<String>();
        overdue.check(acceptor, millis * MILLI, message -> nodes.add(message.node()));
        return nodes;
    }
}
