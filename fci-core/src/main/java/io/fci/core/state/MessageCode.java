package io.fci.core.state;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The code of each [Message], with the text that feature levels 1 and 2 store for it.
///
/// That text is frozen, because replicas of earlier releases must compute the same state; a code that only later levels
/// use has none. Users read the wording in `io.fci.core.wording`. Names and argument positions are stored, so add a new
/// code instead of changing either.
///
/// In a template, `{0}` is the first argument. A template that begins with `{*}` lists all arguments, separated by the
/// rest of the template.
public enum MessageCode {
    /// Cluster settings.
    SETTING_CHANGED,
    /// Groups on every node, and replicated data.
    RUNS_ON_EVERY_NODE, NO_LOCAL_COPY, NO_LOCAL_STANDBY, LOST_LOCAL_COPY, LOST_LOCAL_STANDBY, COPY_TO_BE_UPDATED,
    COPY_FAILED_ON, NO_NODE_FOR_COPY, COPY_NODE_DOWN, COPY_STOPPED, COPY_DATA_REPLACED, COPY_DRAINED, COPY_TOO_SLOW,
    COPY_ASYNCHRONOUS, COPY_AFTER_RECOVERY, HAS_NO_COPY, HAS_KEPT_COPY, HAS_JOINING_COPY, HAS_DROPPED_COPY,
    HAS_LAGGING_COPY, HAS_NO_POSITION, LACKS_LAST_WRITES, MAY_LACK_LAST_WRITES, NO_STANDBY_CAUGHT_UP,
    HAS_LAST_WRITES, AWAITS_DEMOTION, HAS_STALLED_COPY,
    HAS_LOST_COPY, HAS_STARTING_COPY, HAS_FAILED_COPY, NO_COMPLETE_COPY, AND_IN_SYNC, NEEDS_COPY_OR_OVERRIDE,
    NEEDS_OVERRIDE, ONE_OF, START_AWAITS_OFFERS, START_AWAITS_COPIES, IS_BEHIND, PRIMARY_FAILED, COPY_ADOPTED,
    COPY_CONFIRMS_COMMITS, SETTINGS_REJECTED, SETTINGS_OVERRIDDEN, SLOT_LOST, SLOT_NOT_READY, CERTIFICATE_REJECTED,
    HAS_UNREADY_SLOT, HAS_REJECTED_CERTIFICATE, ROLLING_RESTART, RESTART_NEEDS_COPY, COPY_TO_BE_RESTARTED,
    COPY_JOINING, COPY_IN_SYNC, COPY_DROPPED, COPY_PROMOTED, COPY_REWINDING, COPY_CLONING, COPY_REBUILD_ORDERED,
    COPIES_UNCONFIRMED, TERM_SKIPPED, DATA_LOSS_ACCEPTED, COPY_NEEDED, PRIMARY_PREPARED, NEEDS_COPY,
    /// Members of asynchronous groups, faults of copies, and adoptions.
    COPY_CAUGHT_UP, COPY_BEHIND, COPY_KEPT, LAST_COPY_STOPS, COPY_IMPAIRED, COPY_RECOVERED, HAS_FULL_COPY,
    VOLUME_STALLED, VOLUME_FAILS, VOLUME_FULL,
    REFUSES_FCI, REFUSES_WRITES, CANNOT_STORE, ARCHIVE_FAILS, ARCHIVE_GAP, STRANDED_SLOT, NOT_CLONEABLE,
    ADMITS_NO_CLIENTS, SOURCE_MAY_BE_STALE, SOURCE_AWAITS_HOSTS, SOURCE_UNCOMPARED, UPDATE_NEEDS_MOVE, COPY_NOT_READY,
    HAS_PASSED_OVER_COPY, COPY_DISCARDED, DATA_UNREADABLE, HAS_UNREADABLE_COPY,
    /// Copies that lack acknowledged commits, or have lost ones.
    HAS_REVERTED_COPY, COPY_REVERTED, HAS_LOST_COMMITS, COPY_HAS_LOST_COMMITS, WRITES_LOST,
    /// What a planned change would lose.
    REFUSE_PLANNED_LOSS, SWITCHOVER_WOULD, LOSES_UNLOGGED_TABLES, LOSES_LOGICAL_SLOTS, CHANGES_ACCESS_RULES,
    LOSES_ALTERED_SETTINGS,
    PRIMARY_LOGIN_FAILS, STANDBY_LOGIN_FAILS, DAMAGED_PAGES, HAS_FAILING_LOGINS,
    /// Copies with other collation versions.
    SORTS_DIFFERENTLY, HAS_OTHER_COLLATIONS, COLLATION_CHANGE_ACCEPTED,
    /// Delays of a start.
    START_AWAITS_PREFERRED, AFTER_ELECTION, STARTS_AFTER_DOWNTIME,
    /// Why a safe drain waits.
    REFUSE_NODE_NEEDED, QUORUM_NEEDS_NODE, VOTERS_ARE_CHANGING, IS_REBOOTING, DATA_NEEDS_NODE, COPY_IS_CATCHING_UP,
    /// The same, for a group on every node or one that the drain has moved.
    RUNS_NOWHERE_ELSE,
    /// The same, for refused leases.
    LEASE_NEEDS_NODE, IS_IN_MAINTENANCE, WOULD_NOT_RESTART, CANNOT_BE_STOPPED, KEPT_ONLY_IN_MEMORY, HAS_NO_OTHER_NODE,
    /// The remedies for a refused lease.
    AWAIT_REJOIN, FINISH_DRAIN_TO_REJOIN, AWAIT_OR_DRAIN_TO_REJOIN, REMOVE_REJOIN_OBSTACLES,
    /// Why a rebuild waits or is refused.
    PRIMARY_DOES_NOT_SERVE, REFUSE_COPY_NEEDED, REFUSE_REBUILD_NOW,
    /// Why a lease was suspended or has ended.
    LOSS_UNKNOWN, LOSS_NO_QUORUM, LOSS_MACHINE_PAUSED, LOSS_CLOCK_STOPPED, LOSS_NO_FIRST_LEASE,
    /// The same, for a decision.
    LOSS_DECLARED, LOSS_REVOKED, LOSS_REMOVED, LOSS_SHUTDOWN, LOSS_REFUSED_BY_VOTER,
    /// The same, for a process.
    LOSS_LAUNCHER_FAILED, LOSS_GUARD_EXITED, LOSS_SELF_FENCED, LOSS_DAEMON_FAILED,
    /// The same, for the disk.
    LOSS_DISK_STALLED, LOSS_DISK_FULL, LOSS_DISK_FAILED,
    /// Why a guard stopped a group.
    STOP_NOT_SUSPENDABLE, STOP_LIMIT_EXCEEDED, STOP_BY_LAUNCHER, STOP_HANDED_OVER, STOP_UNKNOWN,
    /// The same, for an obstacle on the machine.
    STOP_FREEZE_FAILED, STOP_IO_URING, STOP_FOREIGN_CGROUP, STOP_WATCHDOG, STOP_NO_FREEZER,
    /// The same, with [Feature#KILL_REASONS].
    STOP_OUTSIDE_SERVICE, STOP_UNTRACKED_WORK, STOP_CLUSTER_LIMIT_ZERO, STOP_GROUP_LIMIT_ZERO,
    /// The same, for a resource.
    STOP_OCF_AGENT, STOP_ONE_SHOT_PROGRAM, STOP_WRITABLE_MOUNT,
    /// The end of an incarnation, and one of those reasons.
    KILLED_WITH_INCARNATION,
    /// Groups that a guard stopped.
    STOPPED_AT_EXPIRY, HANDED_OVER_BY_GUARD, STOPPED_BY_GUARD, GROUP_STOPPED_BY_GUARD,
    /// With [Feature#REWORDED_EVENTS].
    KEYS_REGISTERED, NEW_GROUP, RESOURCE_STARTED, ADDRESS_CONFIRMED, ADDRESS_NOT_CONFIRMED,
    /// Interruptions of one node.
    LEASE_SUSPENDED, LEASE_ENDED, DISK_STALLED,
    /// Interruptions of several nodes.
    LEASES_SUSPENDED, LEASES_ENDED, DISKS_STALLED, ON_NODES, ON_EACH_NODE,
    /// Nodes without a working daemon.
    NODE_UNATTENDED, NODE_ATTENDED, IS_UNATTENDED, REFUSE_OWNER_UNATTENDED,
    /// Starts and policies that wait.
    START_AWAITS_OWNER, START_AWAITS_RECOVERY, STARTS_HELD, TAKEOVER_DEFERRED, OUTSIDE_SERVICE_MAY_RUN,
    /// Why an incarnation has ended without proof.
    OTHER_MACHINE,
    /// Why a group stays on an owner that fails a preference.
    STAYS_UNTIL_BETTER_NODE,
    /// Why a group may not leave its owner.
    UNTRACKED_WORK_ON,
    /// Why a group with the policy `lease` waits for fencing.
    RUNS_OUTSIDE_LEASE, ON_SHARED_DISK,
    /// Results of requirements.
    FAILS_REQUIREMENT, REQUIREMENT_UNKNOWN, REQUIREMENT_FAILED, REQUIREMENT_PASSED,
    /// Why a group left its owner, and what follows.
    FAILED_REQUIREMENT, AND_AWAITS_OPERATOR,
    /// Required groups.
    REQUIRED_GROUP_OFFLINE, REQUIRED_GROUP_MISSING, CANNOT_START_WHILE,
    /// Deferred starts.
    START_AWAITS_GROUP, START_AWAITS_RESULTS, GROUP_START_DEFERRED,
    /// Reserved addresses.
    ADDRESS_AWAITS_REMOVAL, ADDRESS_AWAITS_PROOF, ADDRESS_REMOVED,
    /// Other reserved claims.
    CLAIM_AWAITS_REMOVAL, CLAIM_AWAITS_PROOF,
    /// Why a group stays on an owner that fails a requirement.
    STAYS_IN_MAINTENANCE, STAYS_LOCKED, STAYS_AT_PRIORITY_ZERO, STAYS_WITHOUT_STANDBY, STAYS_FOR_REQUIRED_GROUP,

    // Lists and connectives
    SEQUENCE("{*}"), CLAUSES("{*}; "), ITEMS("{*}, "), ALL_OF("{*} and "), DETAIL(": {0}"), BY(" by {0}"), REMARK(
            " ({0})"), NODE_IS("{0} {1}"), RESOURCE_OF("{0} of {1}"), GROUP(
                    "group {0}"), NODE("node {0}"), REMARK_BY(" (by {0})"), REMARK_AND_BY(" ({0}, by {1})"),

    // Access control
    USER_ADDED, USER_CHANGED, USER_REVOKED, ROLES_ON, ROLES_OFF, BACKUP_TAKEN,

    // Notifications
    NOTIFICATION_TARGET_ADDED, NOTIFICATION_TARGET_CHANGED, NOTIFICATION_TARGET_REMOVED, NOTIFICATIONS_FAILING, NOTIFICATIONS_RESTORED, NOTIFICATIONS_DROPPED,

    // Membership
    IS_WITNESS, LEASE_IS_REVOKED, NODE_ENROLLED, NODE_KEYS_CHANGED, NODE_ADDRESS_CHANGED, TOKEN_CREATED, REPLACE_TOKEN_CREATED, TOKENS_REVOKED, NODE_JOINED, WITNESS_JOINED, NODE_REPLACED, WAS_REPLACED, LEASE_REVOKED, VOTER_CHANGE, THIRD_MEMBER, REPLACES_VOTER, VOTER_ADDED, VOTER_DROPPED, VOTERS_RESTORED, STEP_TAKEN_BACK, VOTERS_SETTLED, VOTER_CHANGE_FAILED, VOTER_CHANGE_CANCELLED, VOTER_CHANGE_TIMED_OUT, VOTER_CHANGE_REVERSED, NOT_FOLLOWING, AWAITS_COUNTS, AWAITS_RAFT, REFUSE_PROMOTION, REFUSE_VOTER_CHANGE, AWAITS_TRANSFER, AWAITS_LEADER, AWAITS_ENROLMENT, NO_QUORUM_OF, SINGLE_VOTER, SINGLE_VOTER_OF_MANY, EVEN_VOTERS,

    // Recovery
    CLUSTER_RECOVERED, FROM_LOG, FROM_BACKUP, ENDED_BY_RECOVERY, ABSENT_SINCE_RECOVERY, STARTS_AFTER_RECOVERY, WAITS_AFTER_RECOVERY,

    // Why a node cannot run a group; most follow its name
    NETWORK_ISOLATED, NETWORK_OF("the network of {0}"), NO_INTERFACE(
            "has no interface in {0} (its networks: {1})"), NOT_POSSIBLE_OWNER(
                    "is not a possible owner (possible: {0})"), IS_PAUSED(
                            "takes no groups: it is paused{0}"), DOES_NOT_REPORT("does not report ({0})"), NO_TUNNELS(
                                    "cannot make IPv6 tunnels (its guard finds no /dev/net/tun)"), ACTIVE_ELSEWHERE, RUNS_APART(
                                            "runs {0}, and the two are kept apart"), RECEIVES_APART(
                                                    "gets {0}, and the two are kept apart"), IS_PREFERRED(
                                                            "is number {0} of the preferred nodes"), NOT_JOINED(
                                                                    "has not joined yet"), IS_DOWN(
                                                                            "is down ({0})"), MANUAL_START_ONLY(
                                                                                    "its priority is 0, so it is started by persons only"), NO_ELIGIBLE_NODE(
                                                                                            "no node may run it: {0}"), IS_ELIGIBLE(
                                                                                                    "may run it"), OTHERS_NOT_POSSIBLE(
                                                                                                            "the other nodes are not possible owners"), REST_NOT_POSSIBLE(
                                                                                                                    "the rest are not possible owners"), NO_OTHER_NODE(
                                                                                                                            "there is no other node"), START_BLOCKED, START_AWAITS_PROBES,

    // Cluster
    CLUSTER_INITIALISED("cluster {0} begins with nodes {1}"), LEVEL_RAISED(
            "every node knows the rules of feature level {0}: they apply from now on"), QUOTA_NEARLY_FULL,

    // Groups
    GROUP_ASSIGNED("group {0} starts on {1}, epoch {2}"), GROUP_BLOCKED("group {0} waits: {1}"), GROUP_OFFLINE(
            "group {0} is offline"), GROUP_DELETED("group {0} is deleted"), NODE_BECAME_ELIGIBLE(
                    "{0} waited for a node that may run it"), GROUP_CREATED("group {0} is created"), FIRST_START(
                            "first start of {0}"), GROUP_UPDATED(
                                    "group {0} is at generation {1}{2}"), CONFIGURATION_CHANGED(
                                            "the configuration of {0} changed"), DELETION(
                                                    "deletion of {0}"), THEN_DELETED(
                                                            "then it is deleted"), GROUP_REDIRECTED(
                                                                    "group {0} still waits until it is certain that {1} does not run it, {2}"), GROUP_MOVING(
                                                                            "group {0} stops on {1}, next {2}"), GROUP_STOPPING(
                                                                                    "group {0} stops on {1}, {2}"), BROUGHT_ONLINE(
                                                                                            "{0} was brought online"), BROUGHT_ONLINE_WHILE_STOPPING(
                                                                                                    "{0} was brought online while it was stopping on {1}"), BROUGHT_ONLINE_AGAIN(
                                                                                                            "{0} was brought online again"), THEN_STARTS_ON(
                                                                                                                    "then it starts on {0}"), THEN_STARTS(
                                                                                                                            "then it starts"), THEN_OFFLINE(
                                                                                                                                    "then it stays offline"), TAKEN_OFFLINE(
                                                                                                                                            "{0} was taken offline"), GROUP_RETRIED(
                                                                                                                                                    "group {0} is tried again on {1}, its budgets are full"), GROUP_FULLY_REQUESTED(
                                                                                                                                                            "group {0} is wanted online as a whole on {1} again"), MOVE(
                                                                                                                                                                    "move of {0} to {1}"), OFFLINE_GROUP_MOVED(
                                                                                                                                                                            "group {0} is offline and will start on {1} next"), MOVED_ELSEWHERE(
                                                                                                                                                                                    "{0}; it is on {1} now"), AND_MOVES_TO(
                                                                                                                                                                                            ", next {0}"), AND_WAITS(
                                                                                                                                                                                                    " and waits for a node that may run it"), GROUP_LEAVING(
                                                                                                                                                                                                            "group {0} stops on {1}{2}, because {3}"), PREFERRED_NODE_BACK(
                                                                                                                                                                                                                    "{0} prefers {1}, which is back"), GROUP_RENAMED(
                                                                                                                                                                                                                            "group {0} is called {1} from now on"), GROUP_RELEASED(
                                                                                                                                                                                                                                    "group {0} is stopped on {1}, epoch {2} is over"), ONE_STARTS(
                                                                                                                                                                                                                                            "; {0} starts"), SEVERAL_START(
                                                                                                                                                                                                                                                    "; {0} start"), ONE_REMOVED(
                                                                                                                                                                                                                                                            "; {0} is removed"), SEVERAL_REMOVED(
                                                                                                                                                                                                                                                                    "; {0} are removed"), ONE_RESTARTS(
                                                                                                                                                                                                                                                                            "; {0} restarts"), SEVERAL_RESTART(
                                                                                                                                                                                                                                                                                    "; {0} restart"), ONE_DEFERRED(
                                                                                                                                                                                                                                                                                            "; {0} changes when it is started next"), SEVERAL_DEFERRED(
                                                                                                                                                                                                                                                                                                    "; {0} change when they are started next"), AND_RESTARTS_ON(
                                                                                                                                                                                                                                                                                                            " and restarts on {0}"), AND_MUST_LEAVE(
                                                                                                                                                                                                                                                                                                                    " and has to leave {0}"),

    // Resources
    RESOURCE_NOT_STOPPED("{0} of {1} cannot be stopped on {2}, and the group waits there: {3}"), GROUP_PARTIAL(
            "group {0} is partially online on {1}{2}{3}"), GROUP_ONLINE(
                    "group {0} is online on {1}{2}{3}"), RESOURCE_ONLINE(
                            "{0} of {1} is online on {2} after {3} ms"), OUTAGE(", outage {0} ms"), AND_IT(
                                    ": it {0}"), RESOURCE_OFFLINE(
                                            "{0} of {1} is stopped on {2} after {3} ms{4}"), KILLED_AFTER_TIMEOUT(
                                                    "did not end within {0} and was ended by force"), RESOURCE_REPAIRED(
                                                            "{0} of {1} was mended on {2} in {3} ms: {4}"), ADDRESS_AT(
                                                                    "{0} of {1} on {2} ({3})"), SEEN_BY(
                                                                            "; seen there by {0}"), ADDRESS_SEEN_ELSEWHERE(
                                                                                    "not every node sees {0} {1} ms after it came online: {2}{3}"), ADDRESS_SEEN_BY_ONE(
                                                                                            "{0} sees {1} {2} ms after it came online"), ADDRESS_SEEN_BY_SEVERAL(
                                                                                                    "{0} see {1} {2} ms after it came online"), CHECK_PASSED(
                                                                                                            "{0} of {1} passes its checks again on {2}: {3}"), CHECK_NOT_PASSED(
                                                                                                                    "{0} of {1} does not pass a check on {2}: {3}"), RESOURCE_BROUGHT_ONLINE(
                                                                                                                            "{0} of {1} was brought online"), RESOURCE_KEPT_OFFLINE(
                                                                                                                                    "{0} of {1} is kept offline{2}"), DEPENDENTS_WAIT(
                                                                                                                                            "; what needs it waits ({0})"), RESOURCE_REQUESTED(
                                                                                                                                                    "{0} of {1} is wanted online again"), RESTART_REQUESTED(
                                                                                                                                                            "{0} of {1} was restarted"), RESOURCE_RESTARTING_ON_REQUEST(
                                                                                                                                                                    "{0} of {1} is stopped and started again on {2}"), FAILED_ON_REQUEST(
                                                                                                                                                                            "taken for failed on request{0}"), PROBE_FINDING, PROBE_CLEAR, PREREQUISITES_MET(
                                                                                                                                                                                    "node {0} has all that it lacked for group {1}"), PREREQUISITES_MISSING_FOR_RESTART(
                                                                                                                                                                                            "node {0} could not start group {1} again: it {2}"), PREREQUISITES_MISSING(
                                                                                                                                                                                                    "node {0} could not start group {1}: it {2}"), PREREQUISITES_RESTORED(
                                                                                                                                                                                                            "{0} has what it lacked"),

    // Failures and retries
    KEPT_RESOURCE_FAILED("{0} of {1} failed on {2}, where it is kept offline: {3}"), STOPPING_RESOURCE_FAILED(
            "{0} of {1} failed on {2} while it was to stop: {3}"), RESOURCE_FAILED(
                    "{0} of {1} failed on {2}: {3}"), FAILED_ON("{0} failed on {1}: {2}"), FAILED(
                            "{0} failed: {1}"), POLICY_STAY_FAILED(
                                    "its policy is to stay failed"), CONFLICT_ON_EVERY_NODE(
                                            "no other node could have it either"), NEVER_ONLINE(
                                                    "it came while the group ran, and was never online"), OWNER_PAUSED(
                                                            "{0} starts nothing: it is paused{1}"), RESTARTS_EXHAUSTED(
                                                                    "restarted {0} of {1} times"), POLICY_RESTART_ONLY(
                                                                            "{0}; its policy is to stay here"), RESOURCE_RESTARTING(
                                                                                    "{0} of {1} restarts on {2}, {3} of {4} within {5}"), MANUAL_FAILOVER_ONLY(
                                                                                            "its priority is 0, so only persons start it elsewhere"), FAILOVERS_EXHAUSTED(
                                                                                                    "failed over {0} of {1} times within {2}"), NO_OTHER_ELIGIBLE_NODE(
                                                                                                            "no other node may run it: {0}"), RETRY_IN(
                                                                                                                    "; it is tried again in {0}"), RETRY_MANUALLY(
                                                                                                                            "; bring it online to try again"), GROUP_FAILED(
                                                                                                                                    "group {0} stays failed on {1}: {2} failed, {3}{4}"), GROUP_FAILING_OVER(
                                                                                                                                            "group {0} fails over from {1} to {2} because {3} failed{4}"), CLEAR_REQUESTED(
                                                                                                                                                    "the failures of {0} were cleared"), AND_RETRIED(
                                                                                                                                                            ", and what was given up is tried again"), FAILURES_CLEARED(
                                                                                                                                                                    "the failures of {0}{1} are forgotten, its budgets are full{2}{3}"), RETRY_DUE(
                                                                                                                                                                            "its retry period is over"), STILL_FAILED, GROUP_RETRIED_ELSEWHERE, NETWORK_RESTORED(
                                                                                                                                                                                    "the network of its clients is back"), NODE_NOW_ELIGIBLE(
                                                                                                                                                                                            "{0} may run it now"), RETRY(
                                                                                                                                                                                                    "{0} is tried again, after it was given up"), RESOURCE_RETRIED(
                                                                                                                                                                                                            "{0} of {1} is tried again on {2}: {3}"), WHICH_IS_RETRIED_IN(
                                                                                                                                                                                                                    ", which is tried again in {0}"), RESOURCE_LEFT_OUT(
                                                                                                                                                                                                                            "group {0} goes on without {1}{2}"), NOW_NEEDED(
                                                                                                                                                                                                                                    "it is needed now"), GROUP_CUT_OFF(
                                                                                                                                                                                                                                            "group {0} goes to {1} unless that loses the network, too: {2}"), GROUP_STAYS(
                                                                                                                                                                                                                                                    "group {0} stays on {1}: no other node that may run it has the network"),

    // Maintenance and locks
    EXITED_MEANWHILE("; {0} ended meanwhile: {1}"), MAINTENANCE_BEGUN(
            " is in maintenance{0}{1}: its health is not looked at"), MAINTENANCE_OVER(
                    " is not in maintenance any more: its health is looked at"), FOR_PERIOD(" for {0}"), LOCKED(
                            " is locked{0}{1}: nobody may start, stop or move it"), UNLOCKED(
                                    " is not locked any more"), LOCK_CHANGED(
                                            "{0} of {1}{2}{3}"), HOLD_EXPIRED("; its time is over"),

    // Nodes
    NETWORK_JOINED("node {0} is in {1}"), NETWORK_LOST("node {0} is not any more in {1}"), REPORTS_AGAIN(
            "node {0} reports again"), GUARD_RESPONDS("the guard of node {0} speaks again"), WARNING_CLEARED(
                    "node {0}, not any more: {1}"), NODE_WARNING("node {0}: {1}"), PREVIOUS_INCARNATION_ENDED(
                            "; incarnation {0} is over"), NODE_UP(
                                    "node {0} is up, incarnation {1}{2}"), REJOINED_BEFORE_FENCING(
                                            "{0} came back, as incarnation {1}, before it was confirmed to be off"), REJOINED_AFTER_TEARDOWN(
                                                    "{0} came back; its guard had stopped everything: {1}"), REJOINED(
                                                            "{0} lost its lease or its guard and came back"), NODE_TORN_DOWN(
                                                                    "the guard of {0} stopped everything of incarnation {1} in {2} because {3}: {4}"), NO_HEARTBEAT_FOR(
                                                                            "not heard for {0} ms by {1}"), NO_HEARTBEAT(
                                                                                    "not heard by {0}"), GUARD_STOPPED_GROUPS(
                                                                                            "its guard stopped everything: {0}"), FENCED_BY(
                                                                                                    "turned off by {0} with {1}"), NODE_PROVED_DOWN(
                                                                                                            "node {0} is down for certain: {1}"), NODE_LEFT, NODE_LOST(
                                                                                                                    "node {0} is lost: {1}"), NOT_A_MEMBER(
                                                                                                                            "{0} is no member any more"), TARGET_REMOVED(
                                                                                                                                    "group {0} cannot go to {1}, which is removed"), NODE_REMOVED(
                                                                                                                                            "node {0} is no member any more"), WAS_REMOVED(
                                                                                                                                                    "{0} was removed"), WAS_LOST(
                                                                                                                                                            "{0} was lost: {1}"), UNTIL_FENCED(
                                                                                                                                                                    "until it is confirmed to be off by fencing or by a person"), UNTIL_CONFIRMED(
                                                                                                                                                                            "until a person confirms that it is down"), GROUP_WAITING(
                                                                                                                                                                                    "group {0} waits, because {1} may still run it: {2}"), NO_LONGER_EXISTS(
                                                                                                                                                                                            "is not there any more"), MOVES_TO_INSTEAD(
                                                                                                                                                                                                    "; it goes to {0}"), GROUP_DIVERTED(
                                                                                                                                                                                                            "group {0} cannot go to {1}, which {2}{3}"), UNKNOWN_OPERATOR(
                                                                                                                                                                                                                    "somebody"), CONFIRMED_DOWN(
                                                                                                                                                                                                                            "confirmed to be down by {0}{1}"), NODE_WAS(
                                                                                                                                                                                                                                    "the node was {0}"),

    // Drains
    DRAIN_CANCELLED("it was told to keep what it has left"), NODE_PAUSED(
            "node {0} takes no groups any more: it is paused{1}"), DRAIN("drain of {0}{1}"), TO_NODE(
                    " to {0}"), NODE_DRAINING("node {0} gives its groups away{1}: it is paused{2}"), WAS_RESUMED(
                            "the node was resumed"), NODE_RESUMED("node {0} takes groups again"), RETURN_AFTER_RESUME(
                                    "{0} goes back to {1}, which was resumed"), HELD_BY_LOCK(
                                            "{0} of {1} is locked{2}"), NO_DRAIN_TARGET(
                                                    "{0} has nowhere to go: {1}"), IS_DRAINED(
                                                            "{0} is drained{1}"), NODE_DRAINED(
                                                                    "node {0} is drained: it owns no group"), DRAIN_FAILED(
                                                                            "node {0} is not drained: {1}"),

    // Fencing
    NO_FENCING_DEVICE("it has no fencing device"), NO_FENCING_EXECUTOR(
            "no node is up that may run all devices of a level"), FENCING_REMOVED(
                    "node {0} has no fencing devices any more"), FENCING_CONFIGURED(
                            "node {0} can be turned off by {1}"), FENCING_REQUESTED(
                                    "node {0} is to be turned off{1}"), FENCING_STARTED(
                                            "{0} turns node {1} off with {2}, attempt {3}"), FENCING_UNAVAILABLE(
                                                    "nobody can turn node {0} off: {1}"), FENCING_FAILED(
                                                            "{0} could not turn node {1} off, attempt {2}: {3}"), NODE_FENCED(
                                                                    "node {0} is confirmed to be off by {1}, after {2} ms"), DEVICE_FAILED(
                                                                            " would not work: {0}"), DEVICE_WORKS(
                                                                                    " works"), DEVICE_TESTED(
                                                                                            "fencing device {0} of node {1}{2}"), EXECUTOR_LOST(
                                                                                                    "{0} was lost while it tried"),

    // Refusals
    REFUSE_NO_FENCING("node '{0}' cannot be fenced: {1}; configure a device, or turn the machine off and confirm that"
            + " it is down"), REFUSE_OTHER_INCARNATION(
                    "node '{0}' is at incarnation {1}, not {2}; look again before you decide"), REFUSE_NODE_UP(
                            "node '{0}' is not down: a majority of the nodes hears it; fence it, or turn the machine off and"
                                    + " look again"), REFUSE_GROUP_IN_TRANSIT(
                                            "group '{0}' is on its way to {1} and has nowhere else to go: {2}; wait until it is there,"
                                                    + " or stop it with force"), REFUSE_TARGET_IS_SOURCE(
                                                            "node '{0}' is to give its groups away; name another node, or none"), REFUSE_TARGET_PAUSED(
                                                                    "node '{0}' cannot take groups: it is paused{1}"), REFUSE_TARGET_DOWN(
                                                                            "node '{0}' cannot take groups: it is not up"), REFUSE_OWNER_PAUSED(
                                                                                    "group '{0}' is on {1}, which starts nothing: it is paused{2}; resume it, or move the group"), REFUSE_NO_TARGET(
                                                                                            "group '{0}' has nowhere to go: {1}"), REFUSE_OPERATION_RUNNING(
                                                                                                    "operation {0} of group '{1}' is running ({2}); wait for it, or replace it with preempt"), REFUSE_NOT_ELIGIBLE(
                                                                                                            "group '{0}' cannot run on '{1}': it {2}"), REFUSE_TOO_MANY_GROUPS(
                                                                                                                    "there are {0} groups, the most a cluster holds; delete one first"), REFUSE_OWNER_CHANGED(
                                                                                                                            "group '{0}' is not on {1} any more but {2}; look again"), REFUSE_GROUP_STOPPING(
                                                                                                                                    "group '{0}' is being stopped on {1} for good; bring it online where you want it, or move it"
                                                                                                                                            + " once it is offline"), REFUSE_LOCKED(
                                                                                                                                                    "resource '{0}' of group '{1}' is locked{2}; wait for the end of that, or unlock it"), REFUSE_RESOURCE_OWNER_PAUSED(
                                                                                                                                                            "resource '{0}' of group '{1}' is on {2}, which starts nothing: it is paused{3};"
                                                                                                                                                                    + " resume it, or move the group"), ACTION_RESTART(
                                                                                                                                                                            "restarted"), ACTION_FAIL(
                                                                                                                                                                                    "taken for failed"), REFUSE_FOREIGN_RESOURCE(
                                                                                                                                                                                            "resource '{0}' of group '{1}' cannot be {2}: it is left out on {3}, which is not in its"
                                                                                                                                                                                                    + " network"), IS_KEPT_OFFLINE(
                                                                                                                                                                                                            "it is kept offline; bring it online"), GROUP_NOT_RUNNING(
                                                                                                                                                                                                                    "the group runs nowhere, or stops"), REFUSE_NOT_RUNNING(
                                                                                                                                                                                                                            "resource '{0}' of group '{1}' cannot be {2}: {3}"), REFUSE_RENAME_ONLINE(
                                                                                                                                                                                                                                    "group '{0}' {1}; take it offline first, as what runs is kept under its name"), REFUSE_CANNOT_DEFER(
                                                                                                                                                                                                                                            "the change gives group '{0}', which runs, other resources or dependencies, and that cannot"
                                                                                                                                                                                                                                                    + " wait for the next start; allow disruption or take it offline first"), REFUSE_NODE_AWAITED(
                                                                                                                                                                                                                                                            "groups wait until it is certain that node '{0}' is off; confirm that it is down first"), REFUSE_VOTER(
                                                                                                                                                                                                                                                                    "node '{0}' has one of the cluster's {1} votes, and votes cannot be taken away yet; drain it to keep"
                                                                                                                                                                                                                                                                            + " it free of groups"), REFUSE_NO_NETWORK(
                                                                                                                                                                                                                                                                                    "no node that may run group '{0}' can carry its addresses: {1} {2}; use an address of these"
                                                                                                                                                                                                                                                                                            + " networks, or name an interface and allow_foreign_subnet"), REFUSE_MAX_FAILOVERS(
                                                                                                                                                                                                                                                                                                    "group '{0}' may fail over {1} times; the most is {2}"), REFUSE_MAX_RESTARTS(
                                                                                                                                                                                                                                                                                                            "resource '{0}' of group '{1}' may be restarted {2} times; the most is {3}"), REFUSE_TOO_MANY_DEVICES(
                                                                                                                                                                                                                                                                                                                    "node '{0}' has {1} fencing devices; the most is {2}"), REFUSE_TOO_MANY_PARAMETERS(
                                                                                                                                                                                                                                                                                                                            "fencing device '{0}' has {1} parameters; the most is {2}"), REFUSE_LONG_PARAMETER(
                                                                                                                                                                                                                                                                                                                                    "{0}has {1} characters; the most is {2}"), REFUSE_SELF_FENCING(
                                                                                                                                                                                                                                                                                                                                            "fencing device '{0}' is to be run on '{1}', the node it turns off; name others"), REFUSE_TOO_MANY_KEYS(
                                                                                                                                                                                                                                                                                                                                                    "group '{0}' has {1} anti-affinity keys; the most is {2}"), REFUSE_STABLE_PERIOD(
                                                                                                                                                                                                                                                                                                                                                            "group '{0}' waits {1} ms before it goes back; give 0 to 30 days"), REFUSE_EMPTY_WINDOW(
                                                                                                                                                                                                                                                                                                                                                                    "group '{0}' goes back in the window {1}; begin and end are different times of a day"), WINDOW_NOT_USED(
                                                                                                                                                                                                                                                                                                                                                                            "has a window but goes back {0}; leave one of them out"), WINDOW_MISSING(
                                                                                                                                                                                                                                                                                                                                                                                    "goes back in a window; say from when to when"), REFUSE_FAILBACK(
                                                                                                                                                                                                                                                                                                                                                                                            "group '{0}' {1}"), REFUSE_UNFENCED_FILE_SYSTEM(
                                                                                                                                                                                                                                                                                                                                                                                                    "two nodes could write to file system '{0}' of group '{1}': the next owner would not"
                                                                                                                                                                                                                                                                                                                                                                                                            + " wait until a lost one is off; give the group safety.takeover TAKEOVER_LEASE_AND_FENCE, or the file"
                                                                                                                                                                                                                                                                                                                                                                                                            + " system safe_without_fencing if its storage lets only one node write");

    private static final Map<String, MessageCode> BY_NAME = Stream.of(values())
            .collect(Collectors.toMap(MessageCode::name, code -> code, (first, _) -> first, TreeMap::new));

    private final Optional<String> legacyTemplate;

    MessageCode() {
        this.legacyTemplate = Optional.empty();
    }

    MessageCode(String legacyTemplate) {
        this.legacyTemplate = Optional.of(legacyTemplate);
    }

    /// Empty for a code of a newer release.
    public static Optional<MessageCode> named(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /// @param arguments messages, or names, numbers and free text, which are stored as text
    public Message of(Object... arguments) {
        return new Message.Coded(name(), Stream.of(arguments).map(MessageCode::argument).toList());
    }

    /// A list of these items; [Message#none] if there are none.
    public Message join(Collection<?> items) {
        return items.isEmpty() ? Message.none() : of(items.toArray());
    }

    Optional<String> legacyTemplate() {
        return legacyTemplate;
    }

    boolean isList() {
        return List.of(SEQUENCE, CLAUSES, ITEMS, ALL_OF, ONE_OF).contains(this);
    }

    private static Message argument(Object value) {
        return value instanceof Message message ? message : Message.text(value.toString());
    }
}
