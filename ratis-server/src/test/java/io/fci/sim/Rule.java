package io.fci.sim;

import io.fci.core.state.FinalPosition.Persistence;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;

/// What the wiring must do so that no group ever has two owners and none is stuck. Each can be left undone, and the simulator
/// must then see it: that is how we know that it sees.
public enum Rule {
    /// An acceptor waits D' and no less.
    THE_WAIT_COVERS_THE_LEASE,
    /// A lease counts from when its renewal was sent.
    THE_LEASE_COUNTS_FROM_THE_SEND,
    /// An acceptor that attested never acknowledges that incarnation again.
    AN_ATTESTATION_REFUSES,
    /// SILENT is a hint: only who was asked, and refused, attests.
    SILENCE_IS_NO_EVIDENCE,
    /// A loss names the incarnation that is over, and no other is.
    A_LOSS_NAMES_THE_INCARNATION,
    /// A group is released after its end was verified.
    RELEASE_FOLLOWS_THE_STOP,
    /// Released names the epoch that it ends, and ends no other.
    A_RELEASE_NAMES_ITS_EPOCH,
    /// With its release an epoch is closed, so that a start that was under way fails.
    A_RELEASE_CLOSES_THE_EPOCH,
    /// A majority of acceptors attests a loss.
    LOSS_NEEDS_A_MAJORITY,
    /// Whatever is started is checked against the lease at that moment.
    STARTS_CHECK_THE_LEASE,
    /// A node's death is announced after everything of it is gone.
    DEAD_FOLLOWS_THE_TEARDOWN,
    /// A new life is asked for after everything of the last one is gone.
    LIFE_FOLLOWS_THE_TEARDOWN,
    /// GuardUp names its predecessor, and is refused when that is not the last one.
    A_NEW_LIFE_NAMES_THE_LAST,
    /// A daemon asks for a new life only when its guard will never take the last one any more.
    A_NEW_LIFE_WAITS_FOR_THE_LAST,
    /// A new daemon hears what its guard holds, and does not declare that over.
    WHAT_IS_HELD_IS_TAKEN_UP,
    /// A new daemon hears what ended while there was none. Without it a group that is down can be called online for ever.
    WHAT_ENDED_WITHOUT_A_DAEMON_IS_TOLD,
    /// The GuardUp of a new guard begins a new acceptor incarnation.
    A_NEW_GUARD_IS_A_NEW_ACCEPTOR,
    /// A new guard that remembers nothing waits as if it had just acknowledged everyone.
    A_NEW_ACCEPTOR_WAITS,
    /// The guard ends everything when its lease ends.
    THE_LEASE_ENDS_EVERYTHING,
    /// A guard compares the acceptors' clocks with its own: a machine that was frozen with its clock gives up its lease with the
    /// first answer that it hears.
    CLOCKS_ARE_COMPARED,
    /// No time service steers the clock that a lease is counted by.
    THE_LEASE_HAS_A_CLOCK_OF_ITS_OWN,
    /// The launcher has a steered clock only: it is told a time that this shows soon enough, however slow it is made.
    A_SLOW_LAUNCHER_ENDS_IN_TIME,
    /// The kernel's timers are steered, too: the gate is held open for less than is left of the lease.
    A_SLOW_GATE_CLOSES_IN_TIME,
    /// An acceptor that refuses says so, and what its clock shows.
    REFUSALS_ARE_ANSWERED,
    /// A node whose guard reaches no majority on the lease plane asks for no life and says that its last one is over. Without it
    /// the groups of such a node wait for a lease that cannot be had.
    A_LIFE_IS_FOR_WHO_CAN_HOLD_IT,
    /// When the guard sleeps past its deadline, its launcher ends the groups.
    THE_LAUNCHER_WATCHES_THE_DEADLINE,
    /// An empty node's launcher has a relaxed deadline, so the first epoch opens only after the exact one is sent.
    AN_OPEN_WAITS_FOR_THE_EXACT_DEADLINE,
    /// Past the deadline the kernel lets no address answer.
    THE_GATE_CLOSES_IN_TIME,
    /// A start that a stalled guard completes after the deadline finds its cgroup removed or frozen.
    A_LATE_START_FINDS_NO_PLACE,
    /// What a guard finds running at the end of an epoch is stopped once more: a start that was given up may have come true
    /// after its stop. Without it a group can stay "stopping" for ever.
    WHAT_IS_LEFT_IS_STOPPED_AGAIN,
    /// A report that took effect after a newer one is corrected. Without it a group that runs can stay "starting" for ever.
    A_REPORT_THAT_WAS_OVERTAKEN_IS_REPEATED,
    /// A group whose policy asks for more than the end of a lease waits for it.
    A_FENCED_GROUP_WAITS,
    /// A fencing device that says that it is done is asked whether the machine is off.
    A_DEVICE_IS_ASKED_FOR_THE_STATE,
    /// What closes the port of a machine has not ended it, and confirms nothing.
    A_CLOSED_PORT_PROVES_NOTHING,
    /// What the guard cannot end in time, the watchdog ends with the machine.
    A_WATCHDOG_ENDS_WHAT_IS_STUCK,
    /// A node whose last life a group waits for says that it is over, also when it is down already. Without it the group
    /// waits for a fencing device, although nothing of it is left.
    WHO_IS_AWAITED_SAYS_THAT_IT_IS_OVER,
    /// A teardown runs the recorded stop commands before it reports that the incarnation is over.
    A_TEARDOWN_RUNS_STOP_COMMANDS,
    /// A new guard runs the stop commands that its predecessor recorded.
    A_NEW_GUARD_RUNS_STOP_COMMANDS,
    /// A record is removed only when its stop command has succeeded.
    A_FAILED_STOP_STAYS_ON_RECORD,
    /// A record that cannot be read keeps the node out of the cluster.
    AN_UNREADABLE_RECORD_IS_NOT_STOPPED,
    /// A stop command that fails or hangs keeps no other from running.
    CLEANUP_CONTINUES_AFTER_A_FAILURE,
    /// Within a group, the resource that started last stops first.
    CLEANUP_STOPS_DEPENDENTS_FIRST,
    /// A new daemon stops what its predecessor was starting or stopping. Without it a group can stay "stopping".
    A_NEW_DAEMON_FINISHES_STOPS,
    /// A node that shuts down stops its groups before it gives up its lease.
    A_SHUTDOWN_DRAINS_THE_NODE,
    /// The launcher's thaw leaves the guard's freezers set (S2).
    THE_GUARD_HAS_ITS_OWN_FREEZER,
    /// The guard's thaw leaves the launcher's freezer set (S2).
    THE_LAUNCHER_HAS_ITS_OWN_FREEZER,
    /// A node whose groups are only frozen does not send DEAD (S3).
    SUSPENDED_IS_NOT_STOPPED,
    /// Under the policy `lease`, a group is killed unless all its processes are seen frozen (S4).
    A_FREEZE_IS_VERIFIED,
    /// An acknowledgement that reveals a stopped clock may have waited throughout a takeover, and renews nothing (S7).
    ONLY_RENEWALS_AFTER_A_CLOCK_STOP_COUNT,
    /// A frozen group is killed as it is (S8).
    A_KILL_NEVER_THAWS,
    /// The launcher kills a group at its limit if the guard hangs (S8).
    THE_LAUNCHER_ENFORCES_THE_LIMITS,
    /// The launcher records a kill, so that the guard closes the epoch (S9).
    A_KILLED_GROUP_GETS_A_NEW_EPOCH,
    /// A suspended lease ends when an acceptor refuses it (S10).
    A_REFUSAL_ENDS_A_SUSPENSION,
    /// An acceptor that heard no quorum gives the holders time to return (S11).
    AN_OUTAGE_GRANTS_A_GRACE,
    /// A suspended holder that hears no quorum does not renew (S12). Without it the failover waits for the whole limit.
    A_SUSPENDED_HOLDER_ONLY_PROBES,
    /// A group is thawed after its addresses are restored (S13).
    ADDRESSES_RETURN_BEFORE_THE_THAW,
    /// The daemon's timers stop during a suspension, and a check that overlaps one does not fail (S15).
    TIMERS_PAUSE_WITH_THE_LEASE,
    /// A killed thread counts as quiet only when it has left its last system call (A2).
    A_PENDING_KILL_IS_NOT_QUIET,
    /// A group whose threads are all exiting is no reason for a self-fence (A3).
    A_QUIET_GROUP_MAY_EXIT_SLOWLY,
    /// The next change of the voters waits until every holder counts the present ones (L2).
    A_CHANGE_WAITS_FOR_EVERY_HOLDER,
    /// A guard ignores a roster that is older than the one it has (L3).
    A_ROSTER_NEVER_GOES_BACK,
    /// A holder counts new voters only after a majority of them has answered (L4). Without it a failed promotion ends leases.
    NEW_VOTERS_ARE_TRIED_FIRST,
    /// A node reports a version of the voters only when its lease rests on them (L5).
    A_REPORT_FOLLOWS_THE_LEASE,
    /// The guard of a non-voter is an acceptor too (L7). Without it a promoted node acknowledges nothing.
    EVERY_GUARD_IS_AN_ACCEPTOR,
    /// An acceptor refuses a name that is not in its roster (L8).
    AN_UNKNOWN_NAME_IS_REFUSED,
    /// The leader takes back a promotion that Raft cannot follow (L10). Without it the change never settles.
    A_FAILED_STEP_IS_TAKEN_BACK,
    /// Guards end a lease that an operator has revoked (L11).
    A_REVOKED_LEASE_ENDS,
    /// A demoted node runs Raft until Raft has dropped it. Without it the log can lose its quorum for ever.
    A_FORMER_VOTER_WAITS_FOR_RAFT,
    /// The log records that a node is a witness, and places no group on it.
    A_WITNESS_GETS_NO_GROUP,
    /// A commit returns only when every member of the set has it, not just one.
    R1_COMMITS_WAIT_FOR_ALL_MEMBERS,
    /// A standby acknowledges only what is on its disk.
    R1_A_STANDBY_FLUSHES_FIRST,
    /// Only an in-sync copy gets the group.
    R2_A_JOINING_COPY_IS_NOT_CHOSEN,
    /// A copy is promoted only if its disk has the data ID that the log lists.
    R2_ONLY_THE_CHOSEN_DATA_IS_PROMOTED,
    /// No copy is in sync in a recovered cluster.
    R2_A_RECOVERY_TRUSTS_NO_COPY,
    /// A primary waits for a disconnected member until the log has dropped it.
    R3_THE_LOG_DROPS_FIRST,
    /// A late change of the set is refused.
    R3_A_CHANGE_NAMES_ITS_VERSION,
    /// The position that a joining copy has to reach is read after commits have begun to wait for it.
    R4_THE_SET_IS_IN_FORCE_FIRST,
    /// A copy is confirmed only when it has flushed that position.
    R4_A_COPY_CATCHES_UP_FIRST,
    /// A late confirmation is refused.
    R4_A_CONFIRMATION_NAMES_ITS_VERSION,
    /// A node that loses its data is no longer the member that it was.
    R5_THE_ID_IS_STORED_WITH_THE_DATA,
    /// A copy has no data ID during a rewind or a clone.
    R5_A_REBUILD_REMOVES_THE_ID_FIRST,
    /// A restarted primary needs a new epoch.
    R6_EVERY_COPY_STARTS_AS_A_STANDBY,
    /// A daemon that replays its log gives its copy no older primary, and no older set (R3).
    R6_A_NEW_DAEMON_CATCHES_UP_FIRST,
    /// A new primary completes no commit until it has applied the set.
    R7_NO_COMMIT_RETURNS_BEFORE_THE_SET,
    /// A new primary gets the address only after one commit of its own has returned.
    R7_ONLINE_FOLLOWS_THE_FIRST_COMMIT,
    /// The set never shrinks below `min_copies`.
    R8_THE_SET_KEEPS_ITS_MINIMUM,
    /// A rebuilt copy can rejoin a set that cannot shrink. Without it commits wait for ever.
    R8_A_NEW_ID_REPLACES_THE_OLD_ONE,
    /// A copy is rewound or cloned only from the primary that it follows.
    R9_ONLY_THE_PRIMARY_IS_A_SOURCE,
    /// The log records an acknowledged commit, and no copy below it is promoted.
    R10_A_REVERTED_COPY_IS_NOT_PROMOTED,
    /// A restarted copy offers what it has loaded, not what it once had.
    C1_A_POSITION_DESCRIBES_THE_LOADED_DATA,
    /// A member that restarts without a durable log is no longer intact.
    C2_A_RESTARTED_COPY_IS_NOT_INTACT,
    /// A standby that is 10 s behind is no member.
    C2_A_LAGGING_STANDBY_IS_DROPPED,
    /// The successor in a planned change has reached the final position.
    C3_A_SUCCESSOR_HAS_THE_FINAL_POSITION,
    /// A demotion stops the writes before it reads that position.
    C3_THE_FINAL_POSITION_IS_READ_LAST,
    /// The copy with the most data is promoted.
    C4_THE_HIGHEST_OFFER_WINS,
    /// A running standby has 10 s for its offer.
    C4_RUNNING_STANDBYS_ARE_AWAITED,
    /// A copy that may have more than the winner is not overwritten.
    C4_A_PASSED_OVER_COPY_IS_KEPT,
    /// Without an intact copy, the group waits for the persistent members on nodes that are down.
    C5_PERSISTENT_MEMBERS_ARE_AWAITED,
    /// A server with snapshots saves its data when it is stopped.
    C6_A_PLANNED_STOP_SAVES,
    /// `--accept-data-loss` starts a group whose member never returns.
    C7_AN_OVERRIDE_ENDS_THE_WAIT;

    /// Whether it is part of one of the rules R1 to R9 of `io.fci.core.replication`, or C1 to C7.
    boolean concernsCopies() {
        return isBetween(R1_COMMITS_WAIT_FOR_ALL_MEMBERS, C7_AN_OVERRIDE_ENDS_THE_WAIT);
    }

    /// Whether a run in this cluster is worth trying with the rule broken.
    boolean showsIn(World world) {
        if (concernsCopies()) {
            return world.database.filter(this::showsIn).isPresent();
        }
        boolean membership = world.outfit == Outfit.MEMBERSHIP;
        boolean suspends = world.suspendLimitMillis > 0 && world.outfit != Outfit.WATCHED && !membership;
        if (isBetween(A_CHANGE_WAITS_FOR_EVERY_HOLDER, A_WITNESS_GETS_NO_GROUP)) {
            return membership;
        }
        if (isBetween(A_TEARDOWN_RUNS_STOP_COMMANDS, A_SHUTDOWN_DRAINS_THE_NODE)) {
            return world.services;
        }
        return switch (this) {
            case THE_LEASE_HAS_A_CLOCK_OF_ITS_OWN, A_SLOW_LAUNCHER_ENDS_IN_TIME, A_SLOW_GATE_CLOSES_IN_TIME ->
                world.isSteered() && world.outfit != Outfit.FENCED;
            case A_FENCED_GROUP_WAITS, A_DEVICE_IS_ASKED_FOR_THE_STATE, WHO_IS_AWAITED_SAYS_THAT_IT_IS_OVER ->
                world.outfit == Outfit.FENCED;
            case A_NEW_ACCEPTOR_WAITS -> world.suspendLimitMillis == 0 && !membership && world.hosts().size() == 3
                    && world.hosts().getFirst().profile.leaseNanos() > Timeline.SECOND;
            case A_REPORT_THAT_WAS_OVERTAKEN_IS_REPEATED -> world.outfit == Outfit.ECHOING;
            case A_RELEASE_NAMES_ITS_EPOCH, WHAT_ENDED_WITHOUT_A_DAEMON_IS_TOLD, WHAT_IS_LEFT_IS_STOPPED_AGAIN ->
                world.outfit == Outfit.PLAIN;
            case A_CLOSED_PORT_PROVES_NOTHING -> world.ports;
            case A_WATCHDOG_ENDS_WHAT_IS_STUCK -> world.outfit == Outfit.WATCHED;
            case THE_LAUNCHER_HAS_ITS_OWN_FREEZER, THE_LAUNCHER_ENFORCES_THE_LIMITS ->
                suspends && world.outfit == Outfit.FENCED;
            case A_PENDING_KILL_IS_NOT_QUIET -> suspends && world.outfit == Outfit.PLAIN;
            case A_QUIET_GROUP_MAY_EXIT_SLOWLY -> world.suspendLimitMillis == 0 && world.outfit == Outfit.PLAIN;
            case AN_OUTAGE_GRANTS_A_GRACE -> suspends && world.ridesThrough;
            case TIMERS_PAUSE_WITH_THE_LEASE -> suspends && world.ridesThrough && world.hasChecks();
            default -> suspends || !isBetween(THE_GUARD_HAS_ITS_OWN_FREEZER, TIMERS_PAUSE_WITH_THE_LEASE);
        };
    }

    private boolean showsIn(Database database) {
        return switch (this) {
            case C1_A_POSITION_DESCRIBES_THE_LOADED_DATA, C2_A_RESTARTED_COPY_IS_NOT_INTACT,
                    C3_THE_FINAL_POSITION_IS_READ_LAST, C5_PERSISTENT_MEMBERS_ARE_AWAITED, C6_A_PLANNED_STOP_SAVES,
                    C7_AN_OVERRIDE_ENDS_THE_WAIT ->
                database.persistence == Persistence.AT_STOP;
            default -> database.asynchronous != isBetween(R1_COMMITS_WAIT_FOR_ALL_MEMBERS,
                    R10_A_REVERTED_COPY_IS_NOT_PROMOTED);
        };
    }

    private boolean isBetween(Rule first, Rule last) {
        return EnumSet.range(first, last).contains(this);
    }

    static Optional<Rule> ofWord(String word) {
        return Arrays.stream(values()).filter(rule -> rule.word().equals(word)).findFirst();
    }

    String word() {
        return name().toLowerCase().replace('_', '-');
    }
}
