package io.fci.guard.executor.address;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.executor.ownership.AuthorizedSteps;
import io.fci.guard.executor.ownership.Chores;
import io.fci.guard.executor.ownership.EpochTable;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.ownership.StopSteps;
import io.fci.guard.host.Addresses;
import io.fci.guard.host.Authorizer;
import io.fci.guard.host.LoopbackMachine;
import io.fci.guard.log.LogEntry;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupTerms;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.testbed.Deadline;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AnnouncementsTest {
    private static final Claim ORDERS = new Claim(1, "orders", 7);
    private static final InetAddress VIP = InetAddress.ofLiteral("127.0.1.50");

    @TempDir
    Path home;

    private final List<LogEntry> notes = new CopyOnWriteArrayList<>();
    private final Chores chores = new Chores(notes::add);
    private final OpenEpoch open = new OpenEpoch(ORDERS, GroupTerms.KILL_AT_EXPIRY);

    private interface Seeing {
        void announcement() throws Exception;
    }

    @Test
    void pausesBetweenThemDouble() throws Exception {
        var at = new CopyOnWriteArrayList<Long>();
        hands(() -> at.add(System.nanoTime())).add(open, add(4, 10), Authorizer.Step::run);
        Deadline.until("four", 10_000, () -> at.size() == 4);
        assertThat(at.get(1) - at.get(0)).isGreaterThanOrEqualTo(10_000_000);
        assertThat(at.get(2) - at.get(1)).isGreaterThanOrEqualTo(20_000_000);
        assertThat(at.get(3) - at.get(2)).isGreaterThanOrEqualTo(40_000_000);
    }

    /// Else the last one of an old owner could follow the first one of the next.
    @Test
    void anAddressDoesNotGoWhileItIsBeingAnnounced() throws Exception {
        var removing = new CopyOnWriteArrayList<Thread>();
        var states = new CopyOnWriteArrayList<Thread.State>();
        var hands = new AddressControl[1];
        hands[0] = hands(() -> {
            if (Thread.currentThread().getName().startsWith("later")) {
                var thread = Thread.ofPlatform().start(() -> remove(hands[0]));
                removing.add(thread);
                Deadline.until("it waits, or is done", 10_000, () -> thread.getState() == Thread.State.BLOCKED
                        || thread.getState() == Thread.State.TERMINATED);
                states.add(thread.getState());
            }
        });
        hands[0].add(open, add(2, 10), Authorizer.Step::run);
        Deadline.until("the second announcement", 10_000, () -> !states.isEmpty());
        assertThat(states).containsExactly(Thread.State.BLOCKED);
        removing.getFirst().join(scaled(10_000));
        assertThat(open.addresses()).isEmpty();
    }

    @Test
    void aFaultInWhatIsDoneAgainAndAgainEndsItsThreadLikeAnyOther() throws Exception {
        var handler = Thread.getDefaultUncaughtExceptionHandler();
        var died = new CopyOnWriteArrayList<String>();
        Thread.setDefaultUncaughtExceptionHandler((thread, e) -> died.add(thread.getName() + ": " + e.getMessage()));
        try {
            chores.every(1, "a chore", () -> {
                throw new IllegalStateException("a fault");
            });
            Deadline.until("the handler, by which a guard ends, was told", 10_000, () -> !died.isEmpty());
            assertThat(died).containsExactly("a chore: a fault");
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(handler);
        }
    }

    @Test
    void aFaultInWhatIsDoneOnceIsSaid() throws Exception {
        chores.after(1, "telling somebody", () -> {
            throw new IllegalStateException("a fault");
        });
        Deadline.until("said", 10_000, () -> !notes.isEmpty());
        assertThat(notes).singleElement().asString().contains("telling somebody", "a fault");
    }

    private void remove(AddressControl hands) {
        try {
            hands.remove(open, "ip", VIP);
        } catch (IOException | io.fci.guard.host.RefusedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static HandsRequest.AddAddress add(int announcements, int pauseMillis) {
        return new HandsRequest.AddAddress(ORDERS, "ip", VIP, 24, Optional.empty(), false, announcements, pauseMillis);
    }

    /// Addresses of the loopback demonstration, which are announced to the test.
    private AddressControl hands(Seeing seeing) throws IOException {
        var machine = LoopbackMachine.in(home);
        var loopback = machine.addresses();
        var seen = (Addresses) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Addresses.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("announce")) {
                        seeing.announcement();
                    }
                    return method.invoke(loopback, arguments);
                });
        var epochs = new EpochTable();
        var stops = new StopSteps(machine.processes(), machine.freezers(), seen, epochs);
        return new AddressControl(seen, new AuthorizedSteps(machine.processes(), seen, epochs, stops), stops, chores, 2,
                notes::add);
    }
}
