package io.fci.guard.protocol;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// What a guard sends to its daemon.
public sealed interface ToDaemon {
    /// `holds`: the incarnation that this guard went on holding without a daemon, and that is to be offered to it again; 0: nothing of an
    /// earlier one is left on this machine, and the daemon may propose GuardUp for `guard`.
    /// `tunnels`: IPv6 tunnels can be made here. `concerns`: sentences for the node's status, about what this guard cannot do
    /// here. `voters`: the nodes in the guard's settings; none if the cluster manages its members.
    record Welcome(UUID guard, long holds, Profile profile, boolean realTime, boolean demoLoopback, boolean tunnels,
            List<String> concerns, List<String> voters) implements ToDaemon {
        public Welcome {
            concerns = List.copyOf(concerns);
            voters = List.copyOf(voters);
        }

        public Welcome holding(long incarnation) {
            return new Welcome(guard, incarnation, profile, realTime, demoLoopback, tunnels, concerns, voters);
        }
    }

    /// A majority acknowledged a renewal of this incarnation: the hands act for it from now on. Or they did so all the time, and the daemon
    /// takes over what runs ([HandsRequest.TakeOver]).
    ///
    /// @param unattendedMillis for how long nobody looked after what runs; 0: somebody did, or nothing ran
    record LeaseHeld(long incarnation, long unattendedMillis) implements ToDaemon {}

    /// The lease of this incarnation rests only on the voters of that version. Sent once to each daemon.
    record Counts(long incarnation, long version) implements ToDaemon {}

    /// Sent about once a second, and when a path fails or recovers; a newer one replaces an older.
    record Plane(LeasePlaneStatus status) implements ToDaemon {}

    /// This incarnation is over for ever; the teardown is under way.
    record LeaseLost(long incarnation, LeaseLossReason reason, String why) implements ToDaemon {}

    /// The lease has expired or is in doubt. Groups are frozen, and requests wait for [Resumed] or [LeaseLost]. Repeated
    /// to a daemon that connects meanwhile.
    ///
    /// @param elapsedMillis since the suspension began, which is the lease's deadline if the guard noticed it late
    record Suspended(long incarnation, LeaseLossReason reason, String why, long elapsedMillis) implements ToDaemon {}

    /// A quorum acknowledges the incarnation again, and the groups that were not killed are thawed.
    ///
    /// @param millis how long the suspension lasted
    /// @param frozen how many groups were frozen and continue
    record Resumed(long incarnation, LeaseLossReason reason, String why, long millis, int frozen) implements ToDaemon {}

    /// The guard has begun to kill or hand over a group. It is not stopped, and its requests wait, until [GroupStopped].
    /// Sent when this changes, and to each new daemon.
    ///
    /// @param blocked why the stop has failed so far; the guard keeps trying
    record GroupStopping(Claim group, GroupStopReason reason, Optional<String> blocked) implements ToDaemon {}

    /// The guard has stopped a group, verified that, and closed its epoch. The group can only start under a new epoch.
    record GroupStopped(Claim group, GroupStopReason reason) implements ToDaemon {}

    /// Why this machine would kill the group at expiry although its terms allow a suspension; empty: it would not.
    /// Sent when that changes, and to each new daemon.
    record SuspensionObstacle(Claim group, Optional<GroupStopReason> obstacle) implements ToDaemon {}

    /// A voter refuses this node's incarnation permanently, while a quorum still acknowledges it. Repeated.
    record RefusedBy(String acceptor, long incarnation) implements ToDaemon {}

    /// The teardown of this incarnation ended and was verified: the daemon may propose GuardUp again. 0: of what an earlier
    /// guard left behind, whatever incarnation that was.
    record TornDown(long incarnation, LeaseLossReason reason, String why,
            List<TeardownStep> steps) implements ToDaemon {
        public TornDown {
            steps = List.copyOf(steps);
        }
    }

    /// A task of the ended incarnation has not exited, so the node cannot rejoin until [TornDown].
    record TeardownBlocked(String reason) implements ToDaemon {}

    /// The lease has returned after the roster's limit, and the groups stay frozen until [ToGuard.Unpark]. Repeated.
    ///
    /// @param requestedNanos of the guard's clock
    record Parked(long incarnation, long requestedNanos) implements ToDaemon {}

    /// Evidence about other nodes' leases, repeated by its source; a newer one of the same kind replaces an older.
    sealed interface Evidence extends ToDaemon {}

    record Silent(String acceptor, long acceptorIncarnation, String node, long incarnation,
            long ageMillis) implements Evidence {}

    record Attest(String acceptor, long acceptorIncarnation, String node, long incarnation,
            long ageMillis) implements Evidence {}

    record Heard(String acceptor, String node, long incarnation) implements Evidence {}

    record Dead(String node, long incarnation, LeaseLossReason reason) implements Evidence {}

    /// The node holds its lease and runs groups, but has no working daemon. Repeated about twice a second.
    record Unattended(String node, long incarnation, LeaseLossReason reason, String why) implements Evidence {}

    /// The node's guard has stopped the group, verified that, and closed its epoch. It answers each [ToGuard.HandOver]
    /// from then on, and is repeated unasked for a group that a suspension has killed.
    record Released(String node, Claim group, GroupStopReason reason) implements Evidence {}

    /// The node has missed several renewals, and its lease may soon expire. This proves nothing.
    record Overdue(String node) implements ToDaemon {}

    /// The main process of a resource ended: by `signal` when that is not 0, else with `status`.
    ///
    /// @param pid of the process that was started, which may have named another one as the main one
    record Exited(String group, long epoch, String resource, long pid, int status, int signal) implements ToDaemon {
        /// The status of one of which nobody knows how it ended.
        public static final int UNKNOWN = -1;
        /// That of one that was to leave another one in the background, and has not.
        public static final int NOTHING_LEFT = -2;
        /// With the signal 9: the kernel had no memory for it.
        public static final int NO_MEMORY = -3;
        /// If an exit is reported before the process's output is in the file, a line with this prefix precedes the
        /// output of the next process.
        public static final String NEXT_PROCESS = "fci-next-process:";
    }

    /// Another process is the main one of a resource from now on, and it may say something else of itself.
    record HandedOver(String group, long epoch, String resource) implements ToDaemon {}

    /// The program that starts or stops a resource has asked for more time. Repeated while the request lasts.
    ///
    /// @param millis from now; 0: the work for which it needed the time is over
    record TimeoutExtended(String group, long epoch, String resource, long millis) implements ToDaemon {}

    /// An address that was added for a resource is no longer on the machine, and the guard did not remove it; or nobody reaches
    /// it any more, as its interface is down.
    record AddressLost(String group, long epoch, String resource, InetAddress address) implements ToDaemon {}

    /// How the lease is kept, told about once a second; a newer one replaces an older.
    record Health(LeaseHealth health) implements ToDaemon {}

    /// Who answers on the lease plane while no lease is held: told soon after [Welcome] and [LeaseLost], and when it changes.
    /// `majority`: a lease could be had now.
    record Reach(boolean majority, List<String> unanswered) implements ToDaemon {
        public Reach {
            unanswered = List.copyOf(unanswered);
        }
    }

    record Reply(long id, HandsAnswer answer) implements ToDaemon {}

    /// The lease thread runs; sent with the rhythm of renewals, whether or not a lease is held. Whoever hears nothing of a
    /// guard for some of them knows nothing any more of what runs on this machine.
    record Alive() implements ToDaemon {}

    /// This guard was told to end. What the node runs is to be stopped in order within that time, and to run elsewhere;
    /// [ToGuard.Emptied] says that it is done. The lease is kept until then.
    record ShutDown(long millis) implements ToDaemon {}

    /// A newer daemon is connected, and this line ends. What the guard holds from here on it holds for the newer one, so
    /// whoever hears this must propose nothing more in this node's name.
    record Superseded() implements ToDaemon {}
}
