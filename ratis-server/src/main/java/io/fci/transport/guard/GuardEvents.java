package io.fci.transport.guard;

import io.fci.guard.protocol.LeaseHealth;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.LeasePlaneStatus;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.ToDaemon;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/// What the guard reports. Called one at a time on the link's reader thread ([#quiet] aside): take note, wake your loop, return; while a
/// listener runs, no answer to a call of [Hands] is read, so calling [Hands] from here would only time out.
public interface GuardEvents {
    /// A connection was made. `holds`: the incarnation that the guard went on holding without a daemon, which is to be offered to it again;
    /// 0: nothing of an earlier one is left on this machine, and GuardUp for `guard` may be proposed. `tunnels`: it can make IPv6 tunnels. `concerns`: sentences for the node's status.
    ///
    /// @param voters the nodes in the guard's settings; none if the node file is managed
    void welcome(UUID guard, long holds, Profile profile, boolean realTime, boolean demoLoopback, boolean tunnels,
            List<String> concerns, List<String> voters);

    /// A majority acknowledged this incarnation: the hands act for it.
    ///
    /// @param unattended for how long they did so before without a daemon; zero: they did not
    void leaseHeld(long incarnation, Duration unattended);

    /// This incarnation is over for ever; the teardown is under way.
    void leaseLost(long incarnation, String why);

    /// Everything of this incarnation is gone, verified: GuardUp may be proposed again for the same guard.
    void tornDown(long incarnation, LeaseLossReason reason, String why, List<Step> steps);

    /// Whether a majority answers the guard, which holds no lease, on the lease plane, and who does not. Told once it is known
    /// after [#welcome] and [#leaseLost], and when it changes; means nothing while a lease is held.
    void reach(boolean majority, List<String> unanswered);

    /// The main process of a resource ended: by `signal` when that is not 0, else with `status`.
    void exited(String group, long epoch, String resource, long pid, int status, int signal);

    /// Another process is the main one of a resource from now on.
    void handedOver(String group, long epoch, String resource);

    /// The program of a resource has asked for more time; zero: the work for which it needed that is over.
    default void timeoutExtended(String group, long epoch, String resource, Duration remaining) {}

    /// An address was taken away by something else than the guard, or its interface is down.
    void addressLost(String group, long epoch, String resource, InetAddress address);

    /// The node has missed several renewals, and its lease may soon expire. This proves nothing.
    default void overdue(String node) {}

    /// A hint, repeated while it holds: `acceptor` (as `acceptorIncarnation`) has not heard (node, incarnation) for `age`.
    void silent(String acceptor, long acceptorIncarnation, String node, long incarnation, Duration age);

    /// Evidence, true for ever: `acceptor` as `acceptorIncarnation` refuses (node, incarnation).
    void attest(String acceptor, long acceptorIncarnation, String node, long incarnation, Duration age);

    /// Asked, `acceptor` had heard (node, incarnation) lately and goes on acknowledging it.
    void heard(String acceptor, String node, long incarnation);

    /// Evidence: the node's own guard says that everything of that incarnation is gone.
    void dead(String node, long incarnation, LeaseLossReason reason);

    /// Told with the rhythm of the guard's signs of life, also when there is no connection: how long it has said nothing;
    /// zero: it speaks, or was never heard. Comes on a thread of its own, which must not be blocked either.
    void quiet(Duration quiet);

    /// A newer daemon of this node is connected to the guard. What the guard holds it holds for that one: this daemon must
    /// propose nothing more in the node's name, and the link does not connect again.
    void superseded();

    /// The guard was told to end: what runs here is to be stopped in order within that time, and to run elsewhere;
    /// [Hands#emptied] is the answer.
    void shutDown(Duration within);

    /// How the lease is kept, about once a second.
    void health(LeaseHealth health);

    /// The lease of this incarnation rests only on the voters of that version.
    default void counts(long incarnation, long version) {}

    /// About once a second, and when a network path fails or recovers.
    default void plane(LeasePlaneStatus status) {}

    /// The connection ended; what runs goes on for a while. The link connects again by itself.
    void disconnected(String why);

    /// Every message, after its own method if it has one. A new message needs none.
    default void received(ToDaemon message) {}

    /// One step of a teardown.
    record Step(String what, Duration took) {}
}
