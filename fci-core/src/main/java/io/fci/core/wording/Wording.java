package io.fci.core.wording;

import io.fci.core.state.Event;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Quota;
import java.util.Optional;

/// The current text of each [MessageCode]. No replicated rule reads it, so it may change in any release.
///
/// The refusals in the recorded decisions of each release are the exception. The `fci` command of earlier releases also
/// chooses hints by "defer", "with force", "has nowhere to go" and "it is paused" in refusals and failed drains, so
/// those fragments stay; the last one only in refusals.
public final class Wording {
    private Wording() {}

    public static String of(Message message) {
        return message.render(code -> Optional.of(template(code)));
    }

    /// As [#of(Message)], but with the released text of two codes that those decisions contain.
    public static String ofRefusal(Message message) {
        return message.render(code -> Optional.of(refusalTemplate(code)));
    }

    /// The event's message, within the limit for events. Text of earlier feature levels is shown as it was stored.
    public static String of(Event event) {
        return event.message() instanceof Message.Text(var text)
                ? text
                : of(Message.text(of(event.message())).within(Quota.MAX_EVENT_CHARACTERS));
    }

    private static String refusalTemplate(MessageCode code) {
        if (code == MessageCode.IS_PAUSED) {
            return "takes no groups: it is paused{0}";
        }
        return code == MessageCode.ACTIVE_ELSEWHERE ? "must not start a second copy: {0}" : template(code);
    }

    private static String template(MessageCode code) {
        return switch (code) {
            // Lists and connectives
            case SEQUENCE -> "{*}";
            case CLAUSES -> "{*}; ";
            case ITEMS -> "{*}, ";
            case ALL_OF -> "{*} and ";
            case DETAIL -> ": {0}";
            case BY -> " by {0}";
            case REMARK -> " ({0})";
            case NODE_IS -> "{0} {1}";
            case RESOURCE_OF -> "{0} of {1}";
            case GROUP -> "group {0}";
            case NODE -> "node {0}";
            case REMARK_BY -> " (by {0})";
            case REMARK_AND_BY -> " ({0}, by {1})";

            // Groups on every node, and replicated data
            case RUNS_ON_EVERY_NODE -> "it runs on every node";
            case NO_LOCAL_COPY -> "has no online service of {0}";
            case NO_LOCAL_STANDBY -> "has no standby of {0} that is ready for reads";
            case LOST_LOCAL_COPY -> "had no online service of {0}";
            case LOST_LOCAL_STANDBY -> "had no standby of {0} that was ready for reads";
            case COPY_TO_BE_UPDATED -> "{0} was about to be updated on {1}";
            case COPY_FAILED_ON -> "it is not running on {0}: {1}";
            case NO_NODE_FOR_COPY -> "no possible node is up and takes groups";
            case COPY_NODE_DOWN -> "{0} was down";
            case REFUSE_NODE_NEEDED -> "the cluster cannot spare {0} now: {1}";
            case QUORUM_NEEDS_NODE -> "a quorum needs {0} of the voters, and {1} would remain{2}";
            case VOTERS_ARE_CHANGING -> "the voters are changing";
            case IS_REBOOTING -> "has not finished its reboot";
            case DATA_NEEDS_NODE -> "{0} needs {1} of its other copies to be up to date, and has {2}";
            case COPY_IS_CATCHING_UP -> "the copy of {0} on {1} has not caught up yet";
            case RUNS_NOWHERE_ELSE -> "{0} is online on no other available node";
            case LEASE_NEEDS_NODE -> "the lease of {0} needs {1} until {0} has rejoined, because it is refused by {2}";
            case IS_IN_MAINTENANCE -> "is in maintenance{0}";
            case WOULD_NOT_RESTART -> "{0} would not start again: {1}";
            case CANNOT_BE_STOPPED -> "{0} of {1} cannot be stopped";
            case KEPT_ONLY_IN_MEMORY -> "the kept copy of {0} on {1} has its data only in memory";
            case HAS_NO_OTHER_NODE -> "{0} can run on no other node";
            case AWAIT_REJOIN -> "wait until {0} has drained itself and rejoined";
            case FINISH_DRAIN_TO_REJOIN -> "finish 'fci drain {0}' or run 'fci resume {0}', so that it can rejoin";
            case AWAIT_OR_DRAIN_TO_REJOIN -> "wait until {0} rejoins by itself; if this lasts, run 'fci drain {0}' and,"
                    + " once it has rejoined, 'fci resume {0}'";
            case REMOVE_REJOIN_OBSTACLES -> "remove what keeps {0} from rejoining by itself ({1}), or run"
                    + " 'systemctl restart fci' on {0} when its groups may stop";
            case PRIMARY_DOES_NOT_SERVE -> "{0} has no primary that is known to serve";
            case REFUSE_COPY_NEEDED -> "the in-sync copy on {0} is not erased: {1}; first bring another standby in"
                    + " sync, or lower min_copies";
            case REFUSE_REBUILD_NOW -> "the copy on {0} is not erased, because a failover may need it: {1}; repeat"
                    + " this when the primary serves";
            case COPY_DISCARDED -> "its rebuild was requested";
            case COPY_STOPPED -> "it was not running as a standby";
            case COPY_DATA_REPLACED -> "its data was lost or had to be rebuilt";
            case COPY_DRAINED -> "its node was drained or shut down";
            case COPY_TOO_SLOW -> "it held up commits for {0}";
            case COPY_ASYNCHRONOUS -> "replication is asynchronous";
            case COPY_AFTER_RECOVERY -> "the cluster was recovered, and its record of the copies may be outdated";
            case HAS_NO_COPY -> "has no copy of the data yet";
            case HAS_KEPT_COPY -> "keeps its data from before the accepted loss";
            case HAS_PASSED_OVER_COPY -> "keeps its data from before a possible loss";
            case HAS_JOINING_COPY -> "has a copy that is still catching up";
            case HAS_DROPPED_COPY -> "has a copy that may lack commits: it was dropped because {0}";
            case HAS_LOST_COPY -> "no longer has the data that was in sync";
            case HAS_LAGGING_COPY -> "has a copy that is still catching up, so a move would lose writes";
            case HAS_NO_POSITION -> "has a copy that has not reported its position yet";
            case LACKS_LAST_WRITES -> "has a copy that lacks the last writes of {0}";
            case MAY_LACK_LAST_WRITES -> "has a copy that may lack the last writes of {0}";
            case NO_STANDBY_CAUGHT_UP -> "{0} has returned, because no eligible standby had its last writes; repeat"
                    + " the drain when the copies have caught up";
            case HAS_LAST_WRITES -> "the copy of {0} is needed: no copy that could take over has its last writes";
            case AWAITS_DEMOTION -> "must wait until the former primary on {0} is demoted or stopped";
            case HAS_STALLED_COPY -> "has a copy whose data volume does not respond";
            case HAS_STARTING_COPY -> "has a copy that is still starting{0}";
            case HAS_FAILED_COPY -> "has a copy that is not running: {0}";
            case NO_COMPLETE_COPY -> "no copy with every commit is available: {0}. {1}";
            case AND_IN_SYNC -> "{0} is in sync, but {1}";
            case NEEDS_COPY -> "Bring back the copy on {0}";
            case NEEDS_COPY_OR_OVERRIDE -> "Bring back the copy on {0}, or give up later commits with 'fci"
                    + " online {1} --node NODE --accept-data-loss'";
            case NEEDS_OVERRIDE -> "Choose the newest copy with 'fci online {0} --node NODE --accept-data-loss'";
            case ONE_OF -> "{*} or ";
            case START_AWAITS_OFFERS -> "it waits for the positions of its copies";
            case START_AWAITS_COPIES -> "it waits for a copy to start";
            case IS_BEHIND -> "had less data than {0}";
            case PRIMARY_FAILED -> "{0} stops on {1}, and the best eligible copy takes over: {2}";
            case COPY_ADOPTED -> "{0} has adopted the data on {1} as its first copy";
            case COPY_JOINING -> "commits of {0} now wait for the copy on {1}";
            case COPY_CONFIRMS_COMMITS -> "the copy of {0} on {1} has caught up, and confirms each new commit";
            case COPY_IN_SYNC -> "the copy of {0} on {1} is in sync";
            case COPY_DROPPED -> "the copy of {0} on {1} was dropped because {2}";
            case PRIMARY_PREPARED ->
                "the primary of {0} on {1} is ready to stop after {2} ms, and has served until now";
            case COPY_PROMOTED -> "the copy of {0} on {1} is the primary of term {2}";
            case COPY_REWINDING -> "the copy of {0} on {1} has changes that the primary lacks, and is rewound";
            case COPY_CLONING -> "the copy of {0} on {1} is cloned from the primary";
            case COPY_REBUILD_ORDERED -> "the copy of {0} on {1} is to be rebuilt";
            case COPIES_UNCONFIRMED -> "the replication setting of {0} was changed on {1}; it is restored, and"
                    + " all standbys must be confirmed again";
            case TERM_SKIPPED -> "{0} went from term {1} to {2}; take a new base backup, because a restore from"
                    + " an archive may stop at the gap";
            case DATA_LOSS_ACCEPTED -> "{0} continues from the copy on {1}, which may lack commits; the other"
                    + " copies are kept until they are rebuilt";
            case COPY_NEEDED -> "the copy of {0} is needed: commits wait for {1} copies, and too few others are"
                    + " running";
            case HAS_REVERTED_COPY -> "lacks acknowledged commits, as after a restore of its disk from a snapshot";
            case COPY_REVERTED -> "it lacks acknowledged commits, as after a restore of its disk from a snapshot";
            case HAS_LOST_COMMITS -> "it has acknowledged commits that the primary lacks";
            case COPY_HAS_LOST_COMMITS -> "it could not follow the primary without losing commits";
            case WRITES_LOST ->
                "the copy of {0} on {1} takes over, although its position is {2} bytes before that of an"
                        + " acknowledged write";
            case REFUSE_PLANNED_LOSS -> "this would {0}; or accept the loss with 'discard' in the group's definition";
            case SWITCHOVER_WOULD -> "a planned switchover would {0}";
            case LOSES_UNLOGGED_TABLES ->
                "empty the unlogged tables of {0} and reset its unlogged sequences: make them logged,"
                        + " or truncate them with RESTART IDENTITY";
            case LOSES_LOGICAL_SLOTS ->
                "leave the logical slots of {0} ({1}) behind on {2}: declare them under 'slots',"
                        + " which needs PostgreSQL 17, drop them, or keep the primary there,"
                        + " as 'fci restart {0} --in-place' does";
            case CHANGES_ACCESS_RULES -> "change the access rules of {0}: make pg_hba.conf, pg_ident.conf and the"
                    + " files that they include on {1} equal to those on {2}";
            case LOSES_ALTERED_SETTINGS -> "change settings of {0} that ALTER SYSTEM has not made on all copies ({1}):"
                    + " run ALTER SYSTEM RESET for them on each copy and use 'fci set {0}' for those that you need, or"
                    + " keep the primary on {2}, as 'fci restart {0} --in-place' does";
            case SORTS_DIFFERENTLY -> "sorts text with {0}, but the last primary used {1}";
            case HAS_OTHER_COLLATIONS -> "has a copy that {0} ('fci move' and 'fci online' accept that with"
                    + " --discard collation_versions; then reindex)";
            case COLLATION_CHANGE_ACCEPTED -> "the next primary of {0} may sort text differently; rebuild the indexes"
                    + " that were built with {1}";
            case COPY_CAUGHT_UP -> "the copy of {0} on {1} has caught up";
            case COPY_BEHIND -> "it was {0} behind";
            case COPY_KEPT -> "the copy of {0} on {1} may have writes that the one on {2} lacks, and is kept until it"
                    + " is rebuilt";
            case LAST_COPY_STOPS -> "the last running copy of {0} stops on {1}, and loses its data: it has no"
                    + " persistence";
            case UPDATE_NEEDS_MOVE -> "the primary on {0} has no persistence, so it is updated only after a move: {1}";
            case COPY_NOT_READY -> "the updated copy on {0} has not caught up within {1}";
            case COPY_IMPAIRED -> "the copy of {0} on {1} is impaired: {2}";
            case COPY_RECOVERED -> "the copy of {0} on {1} is no longer impaired";
            case HAS_FULL_COPY -> "has a copy that cannot store more data";
            case VOLUME_STALLED -> "its data volume does not respond";
            case VOLUME_FAILS -> "its data volume refuses writes";
            case VOLUME_FULL -> "its data volume is full";
            case REFUSES_FCI -> "its server refuses FCI's requests, or is too busy for them";
            case REFUSES_WRITES -> "its server refuses writes";
            case DATA_UNREADABLE -> "its server cannot open its data files";
            case HAS_UNREADABLE_COPY -> "has a copy whose data files cannot be opened";
            case CANNOT_STORE -> "its server cannot write to its disk";
            case ARCHIVE_FAILS -> "its WAL is not being archived";
            case ARCHIVE_GAP -> "the WAL archive has a gap";
            case SETTINGS_REJECTED -> "it keeps its last working settings, because the group's do not work there";
            case SETTINGS_OVERRIDDEN -> "ALTER SYSTEM overrides a setting of the group";
            case SLOT_LOST -> "a declared replication slot is lost";
            case SLOT_NOT_READY -> "it has no usable copy of a declared replication slot";
            case CERTIFICATE_REJECTED -> "its TLS certificate fails the group's verification";
            case PRIMARY_LOGIN_FAILS -> "it cannot open a new connection to the primary";
            case STANDBY_LOGIN_FAILS -> "it cannot connect to another standby, so it could not follow that one";
            case DAMAGED_PAGES -> "it has pages with a wrong checksum";
            case HAS_FAILING_LOGINS -> "has a copy whose promotion could leave a standby unable to connect";
            case HAS_UNREADY_SLOT -> "has a copy whose promotion would lose a replication slot";
            case HAS_REJECTED_CERTIFICATE -> "has a copy whose TLS certificate the others would refuse";
            case ROLLING_RESTART -> "a restart of the copies of {0} was requested";
            case RESTART_NEEDS_COPY -> "the copy of {0} on {1} cannot restart without an outage";
            case COPY_TO_BE_RESTARTED -> "the copy of {0} on {1} is about to restart";
            case STRANDED_SLOT -> "it is a standby with a replication slot that is not FCI's";
            case NOT_CLONEABLE -> "no copy can be cloned from it";
            case ADMITS_NO_CLIENTS -> "its server admits no client, probably until a transaction with many savepoints"
                    + " ends";
            case SOURCE_MAY_BE_STALE -> "may lack data that a former group has left on {0}; delete this group, and"
                    + " create it with data_from on the newest copy, or with --accept-data-loss";
            case SOURCE_AWAITS_HOSTS -> "waits until its data is compared with that on {0}";
            case SOURCE_UNCOMPARED -> "has the data of a former group, and {0} may have newer data; start the copy"
                    + " there, or delete this group and create it with --accept-data-loss";

            // Settings, suspensions and the reasons of lost leases
            case SETTING_CHANGED -> "setting {0} changed from {1} ms to {2} ms";
            case LOSS_UNKNOWN -> "it gave no reason";
            case LOSS_NO_QUORUM -> "no quorum acknowledged its lease";
            case LOSS_MACHINE_PAUSED -> "the machine was paused or overloaded";
            case LOSS_CLOCK_STOPPED -> "the machine's clock stopped";
            case LOSS_NO_FIRST_LEASE -> "no quorum granted its first lease";
            case LOSS_DECLARED -> "the node was declared lost";
            case LOSS_REVOKED -> "an operator revoked its lease";
            case LOSS_REMOVED -> "the node was removed";
            case LOSS_SHUTDOWN -> "it was shut down";
            case LOSS_REFUSED_BY_VOTER -> "a voter refused its lease";
            case LOSS_LAUNCHER_FAILED -> "its launcher exited or hung";
            case LOSS_GUARD_EXITED -> "its guard exited";
            case LOSS_SELF_FENCED -> "it fenced itself";
            case LOSS_DAEMON_FAILED -> "its daemon exited, hung or could not start";
            case LOSS_DISK_STALLED -> "the disk of its log stalled";
            case LOSS_DISK_FULL -> "the disk of its log was full";
            case LOSS_DISK_FAILED -> "the disk of its log failed";
            case STOP_NOT_SUSPENDABLE -> "the group cannot be suspended";
            case STOP_LIMIT_EXCEEDED -> "the suspension exceeded its limit";
            case STOP_BY_LAUNCHER -> "the guard was late, so the launcher killed the group";
            case STOP_HANDED_OVER -> "the node had no working daemon";
            case STOP_UNKNOWN -> "the daemon did not receive the reason";
            case STOP_FREEZE_FAILED -> "the group could not be frozen in time";
            case STOP_IO_URING -> "the group uses io_uring, which a freeze does not stop";
            case STOP_FOREIGN_CGROUP -> "the group has a cgroup that another program can thaw";
            case STOP_WATCHDOG -> "the node has a watchdog";
            case STOP_NO_FREEZER -> "the node has no cgroup freezer";
            case STOP_OUTSIDE_SERVICE -> "the group has requested a service from systemd or Docker";
            case STOP_UNTRACKED_WORK -> "the group has handed work to systemd or atd";
            case STOP_CLUSTER_LIMIT_ZERO -> "the cluster's suspend_limit is 0";
            case STOP_GROUP_LIMIT_ZERO -> "the group's suspend_limit is 0";
            case STOP_OCF_AGENT -> "resource '{0}' is an OCF agent, whose effects a freeze does not stop";
            case STOP_ONE_SHOT_PROGRAM -> "resource '{0}' is a one-shot program, whose effects a freeze does not stop";
            case STOP_WRITABLE_MOUNT -> "resource '{0}' is a writable file system, which a freeze does not stop";
            case KILLED_WITH_INCARNATION -> "{0}; not suspended because {1}";
            case STOPPED_AT_EXPIRY -> "the lease of {0} expired{1}, and {2}";
            case HANDED_OVER_BY_GUARD -> "{0} had no working daemon{1}";
            case STOPPED_BY_GUARD -> "the guard of {0} stopped it while the daemon was away";
            case GROUP_STOPPED_BY_GUARD -> "group {0} is stopped on {1}, epoch {2} has ended: {3}";
            case LEASE_SUSPENDED -> "the lease of {0} was suspended for {1} ms and has resumed (suspended groups: {2})";
            case LEASE_ENDED -> "the lease of {0} ended";
            case DISK_STALLED -> "the disk of the log stalled on {0} for {1} ms";
            case LEASES_SUSPENDED -> "the leases of {0} were suspended for up to {1} ms and have resumed (suspended"
                    + " groups: {2})";
            case LEASES_ENDED -> "the leases of {0} ended";
            case DISKS_STALLED -> "the disks of the log stalled on {0} for up to {1} ms";
            case ON_NODES -> "on {0}, {1}";
            case ON_EACH_NODE -> "on each node, {0}";
            case NODE_UNATTENDED -> "node {0} has no working daemon: {1}; it keeps its groups unless another node"
                    + " can take them";
            case NODE_ATTENDED -> "node {0} has a working daemon again";
            case REFUSE_OWNER_UNATTENDED -> "group '{0}' is on {1}, which has no working daemon ({2}) and so cannot"
                    + " stop or start a single resource";
            case IS_UNATTENDED -> "has no working daemon: {0}";
            case START_AWAITS_OWNER -> "the start waits up to {1} s for its previous owner {0}";
            case START_AWAITS_PREFERRED -> "the start waits up to {1} s for its preferred node {0}";
            case STARTS_AFTER_DOWNTIME -> "{0} waited for an eligible node, and the cluster had no quorum meanwhile";
            case AFTER_ELECTION -> "{0}, including {1} ms for the election of a leader";
            case START_AWAITS_RECOVERY -> "the start waits until a suspended node of the former cluster can no longer"
                    + " resume";
            case STARTS_HELD -> "no group starts for {0} ms, the longest lease and suspension limit, because a"
                    + " suspended node of the former cluster could resume until then";
            case TAKEOVER_DEFERRED -> "; the weaker takeover policy applies from its next start";

            // Why a node cannot run a group; most follow its name
            case NETWORK_ISOLATED -> "is cut off from {0} although the link is up";
            case NETWORK_OF -> "the network of {0}";
            case NO_INTERFACE -> "has no interface in {0} (its networks: {1})";
            case NOT_POSSIBLE_OWNER -> "is not a possible owner (possible: {0})";
            case IS_PAUSED -> "is closed to new groups{0}";
            case DOES_NOT_REPORT -> "does not report ({0})";
            case NO_TUNNELS -> "cannot create IPv6 tunnels (its guard finds no /dev/net/tun)";
            case ACTIVE_ELSEWHERE -> "must not risk running the group twice: {0}";
            case RUNS_APART -> "runs {0}, and the two are kept apart";
            case RECEIVES_APART -> "is receiving {0}, and the two are kept apart";
            case IS_PREFERRED -> "is preference {0}";
            case NOT_JOINED -> "has not joined yet";
            case IS_DOWN -> "is down ({0})";
            case OUTSIDE_SERVICE_MAY_RUN -> "work that it handed to systemd, Docker or atd may still run on {0};"
                    + " stop it before you bring the group online";
            case RUNS_OUTSIDE_LEASE -> "{0} of {1} runs outside the lease, so the group fails over only after fencing"
                    + " or confirmation";
            case ON_SHARED_DISK -> "{0} of {1} is on a disk that another node shares, so the group fails over only"
                    + " after fencing or confirmation";
            case UNTRACKED_WORK_ON -> "FCI cannot stop work that the group handed to systemd or atd on {0};"
                    + " take the group offline and stop that work first";
            case MANUAL_START_ONLY -> "its priority is 0, so only an operator can start it";
            case NO_ELIGIBLE_NODE -> "no node may run it: {0}";
            case IS_ELIGIBLE -> "may run it";
            case OTHERS_NOT_POSSIBLE -> "the other nodes are not possible owners";
            case REST_NOT_POSSIBLE -> "the rest are not possible owners";
            case NO_OTHER_NODE -> "there is no other node";
            case START_BLOCKED -> "the start is blocked because {0}";
            case START_AWAITS_PROBES -> "the start waits for the probe results of {0}";

            // Cluster
            case CLUSTER_INITIALISED -> "cluster {0} is initialised with nodes {1}";
            case NOTIFICATION_TARGET_ADDED -> "notification target {0} is added{1}";
            case NOTIFICATION_TARGET_CHANGED -> "notification target {0} is updated{1}";
            case NOTIFICATION_TARGET_REMOVED -> "notification target {0} is removed{1}";
            case NOTIFICATIONS_FAILING -> "notifications to {0} are failing: {1}";
            case NOTIFICATIONS_RESTORED -> "notifications to {0} are delivered again";
            case NOTIFICATIONS_DROPPED -> "notification target {0} missed up to {1} of its events";
            case USER_ADDED -> "user {0} is added with role {1}{2}";
            case USER_CHANGED -> "user {0} is updated and has role {1}{2}";
            case USER_REVOKED -> "user {0} is revoked{1}";
            case ROLES_ON -> "roles are on: only nodes and listed users have access{0}";
            case ROLES_OFF -> "roles are off: unlisted certificates of the CA have full access{0}";
            case BACKUP_TAKEN -> "a backup was taken from {0}";
            case LEVEL_RAISED -> "the rules of feature level {0} now apply: all nodes support them";
            case QUOTA_NEARLY_FULL -> "groups use {0}% of the state quota ({1} of {2} bytes, {3} of {4} values);"
                    + " growth beyond it is refused, so delete or shrink groups";

            // Membership
            case IS_WITNESS -> "is a witness, which runs no groups";
            case LEASE_IS_REVOKED -> "has had its lease revoked";
            case NODE_ENROLLED -> "node {0} is enrolled with its keys, at {1}";
            case KEYS_REGISTERED -> "node {0} at {1} registered its keys";
            case NODE_KEYS_CHANGED -> "node {0} has new keys";
            case NODE_ADDRESS_CHANGED -> "node {0} moved from {1} to {2}";
            case TOKEN_CREATED -> "a join token for {0} is created{1}";
            case REPLACE_TOKEN_CREATED -> "a token to replace {0} is created{1}";
            case TOKENS_REVOKED -> "the unused join tokens for {0} are revoked{1}";
            case NODE_JOINED -> "node {0} joined at {1}";
            case WITNESS_JOINED -> "witness {0} joined at {1}";
            case NODE_REPLACED -> "node {0} is replaced by a machine at {1}";
            case WAS_REPLACED -> "{0} was replaced";
            case LEASE_REVOKED ->
                "the lease of node {0}, incarnation {1}, is revoked{2}; its groups fail over when it expires";
            case VOTER_CHANGE -> "change of the voters from {0} to {1}";
            case THIRD_MEMBER -> "{0} is the third member";
            case REPLACES_VOTER -> "{0} replaces a voter";
            case VOTER_ADDED -> "node {0} is promoted; the voters are {1}";
            case VOTER_DROPPED -> "node {0} is demoted; the voters are {1}";
            case VOTERS_RESTORED -> "the change of the vote of {0} is taken back; the voters are {1} again";
            case STEP_TAKEN_BACK -> "taken back before it settled";
            case VOTERS_SETTLED -> "Raft and all leases use the voters {0}";
            case VOTER_CHANGE_FAILED -> "the change of the voters to {0} failed: {1}; the voters are {2}";
            case VOTER_CHANGE_CANCELLED -> "it was cancelled{0}";
            case VOTER_CHANGE_TIMED_OUT -> "it timed out because {0}";
            case VOTER_CHANGE_REVERSED ->
                "{0} steps had to be taken back; check that the nodes reach each other on the Raft port";
            case NOT_FOLLOWING -> "does not follow the log";
            case AWAITS_COUNTS ->
                "the lease of {0} is not yet confirmed by the present voters (if this persists, restart FCI there or run 'fci node revoke-lease')";
            case AWAITS_TRANSFER -> "leadership could not be transferred to {0}";
            case AWAITS_RAFT -> "Raft has not yet adopted the voters {0}";
            case AWAITS_LEADER -> "the leader has yet to change the vote of {0}";
            case AWAITS_ENROLMENT -> "not enrolled: {0}; run 'fci migrate' there";
            case NO_QUORUM_OF -> "{0} of the voters {1} are needed, but {2}";
            case SINGLE_VOTER -> "{0} is the only voter: all groups stop if it fails; add a third machine or a witness";
            case SINGLE_VOTER_OF_MANY ->
                "{0} is the only voter: all groups stop if it fails; add two voters with 'fci node promote'";
            case EVEN_VOTERS -> "{0} voters tolerate no more failures than {1}; promote or demote one node";

            // Groups
            case GROUP_ASSIGNED -> "group {0} starts on {1}, epoch {2}";
            case GROUP_BLOCKED -> "group {0} is blocked: {1}";
            case GROUP_OFFLINE -> "group {0} is offline";
            case GROUP_DELETED -> "group {0} is deleted";
            case NODE_BECAME_ELIGIBLE -> "{0} waited for an eligible node";
            case GROUP_CREATED -> "group {0} is created";
            case NEW_GROUP -> "group {0} was created";
            case FIRST_START -> "first start of {0}";
            case GROUP_UPDATED -> "group {0} is at generation {1}{2}";
            case CONFIGURATION_CHANGED -> "the configuration of {0} changed";
            case DELETION -> "deletion of {0}";
            case THEN_DELETED -> "then it is deleted";
            case GROUP_REDIRECTED -> "group {0} still waits for proof that {1} has stopped it, {2}";
            case GROUP_MOVING -> "group {0} stops on {1} and moves to {2}";
            case GROUP_STOPPING -> "group {0} stops on {1}, {2}";
            case BROUGHT_ONLINE -> "{0} was brought online";
            case BROUGHT_ONLINE_WHILE_STOPPING -> "{0} was brought online while it was stopping on {1}";
            case BROUGHT_ONLINE_AGAIN -> "{0} was brought online again";
            case THEN_STARTS_ON -> "then it starts on {0}";
            case THEN_STARTS -> "then it starts";
            case THEN_OFFLINE -> "then it stays offline";
            case TAKEN_OFFLINE -> "{0} was taken offline";
            case GROUP_RETRIED -> "group {0} is retried on {1} with its failure counts reset";
            case GROUP_FULLY_REQUESTED -> "all resources of group {0} are brought online again on {1}";
            case MOVE -> "move of {0} to {1}";
            case OFFLINE_GROUP_MOVED -> "group {0} is offline and will start on {1} next";
            case MOVED_ELSEWHERE -> "{0}; it is on {1} now";
            case AND_MOVES_TO -> " and moves to {0}";
            case AND_WAITS -> " and waits for an eligible node";
            case GROUP_LEAVING -> "group {0} stops on {1}{2}, because {3}";
            case PREFERRED_NODE_BACK -> "{0} prefers {1}, which is back";
            case GROUP_RENAMED -> "group {0} is renamed to {1}";
            case GROUP_RELEASED -> "group {0} is stopped on {1}, epoch {2} has ended";
            case ONE_STARTS -> "; {0} starts";
            case SEVERAL_START -> "; {0} start";
            case ONE_REMOVED -> "; {0} is removed";
            case SEVERAL_REMOVED -> "; {0} are removed";
            case ONE_RESTARTS -> "; {0} restarts";
            case SEVERAL_RESTART -> "; {0} restart";
            case ONE_DEFERRED -> "; {0} changes at its next start";
            case SEVERAL_DEFERRED -> "; {0} change at their next start";
            case AND_RESTARTS_ON -> " and restarts on {0}";
            case AND_MUST_LEAVE -> " and must leave {0}";

            // Resources
            case RESOURCE_NOT_STOPPED -> "{0} of {1} cannot be stopped on {2}, and the group waits there: {3}";
            case GROUP_PARTIAL -> "group {0} is partially online on {1}{2}{3}";
            case GROUP_ONLINE -> "group {0} is online on {1}{2}{3}";
            case RESOURCE_ONLINE -> "{0} of {1} is online on {2} after {3} ms";
            case RESOURCE_STARTED -> "{1}/{0} started on {2} in {3} ms";
            case OUTAGE -> ", outage {0} ms";
            case AND_IT -> ": it {0}";
            case RESOURCE_OFFLINE -> "{0} of {1} is stopped on {2} after {3} ms{4}";
            case KILLED_AFTER_TIMEOUT -> "did not exit within {0} and was stopped by force";
            case RESOURCE_REPAIRED -> "{0} of {1} was repaired on {2} in {3} ms: {4}";
            case ADDRESS_AT -> "{0} of {1} on {2} ({3})";
            case SEEN_BY -> "; seen there by {0}";
            case ADDRESS_SEEN_ELSEWHERE -> "not every node sees {0} {1} ms after it came online: {2}{3}";
            case ADDRESS_SEEN_BY_ONE -> "{0} sees {1} {2} ms after it came online";
            case ADDRESS_SEEN_BY_SEVERAL -> "{0} see {1} {2} ms after it came online";
            case ADDRESS_CONFIRMED -> "{0} confirmed {1}, {2} ms after its start";
            case ADDRESS_NOT_CONFIRMED -> "not every node confirmed {0}, {1} ms after its start: {2}{3}";
            case CHECK_PASSED -> "{0} of {1} passes its health checks again on {2}: {3}";
            case CHECK_NOT_PASSED -> "{0} of {1} does not pass a health check on {2}: {3}";
            case RESOURCE_BROUGHT_ONLINE -> "{0} of {1} was brought online";
            case RESOURCE_KEPT_OFFLINE -> "{0} of {1} is kept offline{2}";
            case DEPENDENTS_WAIT -> "; its dependents wait ({0})";
            case RESOURCE_REQUESTED -> "{0} of {1} is brought online again";
            case RESTART_REQUESTED -> "{0} of {1} was restarted";
            case RESOURCE_RESTARTING_ON_REQUEST -> "{0} of {1} is restarted on {2}";
            case FAILED_ON_REQUEST -> "marked as failed on request{0}";
            case PROBE_FINDING -> "{0} of {1}: {2} {3}";
            case PROBE_CLEAR -> "the probes of group {0} pass on {1} again";
            case PREREQUISITES_MET -> "node {0} now meets all prerequisites of group {1}";
            case PREREQUISITES_MISSING_FOR_RESTART -> "node {0} could not start group {1} again: it {2}";
            case PREREQUISITES_MISSING -> "node {0} could not start group {1}: it {2}";
            case PREREQUISITES_RESTORED -> "{0} now meets the prerequisites";

            // Failures and retries
            case KEPT_RESOURCE_FAILED -> "{0} of {1} failed on {2}, where it is kept offline: {3}";
            case STOPPING_RESOURCE_FAILED -> "{0} of {1} failed on {2} while stopping: {3}";
            case RESOURCE_FAILED -> "{0} of {1} failed on {2}: {3}";
            case FAILED_ON -> "{0} failed on {1}: {2}";
            case FAILED -> "{0} failed: {1}";
            case POLICY_STAY_FAILED -> "its policy forbids a restart";
            case CONFLICT_ON_EVERY_NODE -> "the address conflict would affect every node";
            case NEVER_ONLINE -> "it was added while the group was running and has never been online";
            case OWNER_PAUSED -> "{0} starts nothing: it is closed to new groups{1}";
            case RESTARTS_EXHAUSTED -> "restarted {0} of {1} times";
            case POLICY_RESTART_ONLY -> "{0}; its policy forbids failover";
            case RESOURCE_RESTARTING -> "{0} of {1} restarts on {2}, {3} of {4} within {5}";
            case MANUAL_FAILOVER_ONLY -> "its priority is 0, so only an operator can start it elsewhere";
            case FAILOVERS_EXHAUSTED -> "failed over {0} of {1} times within {2}";
            case NO_OTHER_ELIGIBLE_NODE -> "no other node may run it: {0}";
            case RETRY_IN -> "; next retry in {0}";
            case RETRY_MANUALLY -> "; bring it online to try again";
            case GROUP_FAILED -> "group {0} is not restarted on {1} after {2} failed: {3}{4}";
            case GROUP_FAILING_OVER -> "group {0} fails over from {1} to {2} because {3} failed{4}";
            case CLEAR_REQUESTED -> "the failures of {0} were cleared";
            case AND_RETRIED -> ", and its failed resources are retried";
            case FAILURES_CLEARED -> "the failures of {0}{1} are cleared{2}{3}";
            case RETRY_DUE -> "its retry period has elapsed";
            case STILL_FAILED -> "{0} has not recovered on {1} within its retry period";
            case GROUP_RETRIED_ELSEWHERE -> "group {0} fails over from {1} to {2} because {3}";
            case NETWORK_RESTORED -> "its client network is reachable again";
            case NODE_NOW_ELIGIBLE -> "{0} may run it now";
            case RETRY -> "{0} is retried after a failure";
            case RESOURCE_RETRIED -> "{0} of {1} is retried on {2}: {3}";
            case WHICH_IS_RETRIED_IN -> ", which is retried in {0}";
            case RESOURCE_LEFT_OUT -> "group {0} continues without {1}{2}";
            case NOW_NEEDED -> "it is needed now";
            case GROUP_CUT_OFF -> "group {0} moves to {1} unless that node also loses the network: {2}";
            case GROUP_STAYS -> "group {0} stays on {1}: no other eligible node has the network";

            // Maintenance and locks
            case EXITED_MEANWHILE -> "; {0} exited during maintenance: {1}";
            case MAINTENANCE_BEGUN -> " is in maintenance{0}{1}: health monitoring is suspended";
            case MAINTENANCE_OVER -> " has left maintenance: health monitoring resumes";
            case FOR_PERIOD -> " for {0}";
            case LOCKED -> " is locked{0}{1}: it cannot be started, stopped or moved";
            case UNLOCKED -> " is unlocked";
            case LOCK_CHANGED -> "{0} of {1}{2}{3}";
            case HOLD_EXPIRED -> "; the time limit has expired";

            // Nodes
            case NETWORK_JOINED -> "node {0} is connected to {1}";
            case NETWORK_LOST -> "node {0} is no longer connected to {1}";
            case REPORTS_AGAIN -> "node {0} reports again";
            case GUARD_RESPONDS -> "the guard of node {0} responds again";
            case WARNING_CLEARED -> "node {0}, warning cleared: {1}";
            case NODE_WARNING -> "node {0}: {1}";
            case PREVIOUS_INCARNATION_ENDED -> "; incarnation {0} has ended";
            case NODE_UP -> "node {0} is up, incarnation {1}{2}";
            case REJOINED_BEFORE_FENCING -> "{0} rejoined as incarnation {1} before it was confirmed to be off";
            case REJOINED_AFTER_TEARDOWN -> "{0} came back; its guard had stopped everything: {1}";
            case REJOINED -> "{0} lost its lease or its guard and came back";
            case NODE_TORN_DOWN -> "the guard of {0} stopped all groups of incarnation {1} in {2} because {3}: {4}";
            case NO_HEARTBEAT_FOR -> "no heartbeat received for {0} ms by {1}";
            case NO_HEARTBEAT -> "no heartbeat received by {0}";
            case GUARD_STOPPED_GROUPS -> "its guard stopped everything: {0}";
            case FENCED_BY -> "powered off by {0} with {1}";
            case NODE_PROVED_DOWN -> "node {0} is verified to run nothing: {1}";
            case NODE_LEFT -> "node {0} has left after a drain: {1}";
            case OTHER_MACHINE -> "its data is now on a machine with another MAC address";
            case NODE_LOST -> "node {0} is lost: {1}";
            case NOT_A_MEMBER -> "{0} is no longer a member";
            case TARGET_REMOVED -> "group {0} cannot move to {1}, which was removed";
            case NODE_REMOVED -> "node {0} is no longer a member";
            case CLUSTER_RECOVERED ->
                "the cluster was recovered on {0} from {1} at revision {2}; later changes are lost."
                        + " Members: {3}. Declared to be off: {4}";
            case FROM_LOG -> "its log";
            case FROM_BACKUP -> "a backup";
            case ENDED_BY_RECOVERY -> "the cluster was recovered before the operation finished";
            case ABSENT_SINCE_RECOVERY -> "it has not joined since the cluster was recovered";
            case STARTS_AFTER_RECOVERY -> "group {0} starts again after the cluster was recovered";
            case WAITS_AFTER_RECOVERY -> "group {0} waits for proof that it does not run on {1}";
            case WAS_REMOVED -> "{0} was removed";
            case WAS_LOST -> "{0} was lost: {1}";
            case UNTIL_FENCED -> "until fencing or an operator confirms that it is off";
            case UNTIL_CONFIRMED -> "until an operator confirms that it is down";
            case GROUP_WAITING -> "group {0} waits, because {1} may still run it: {2}";
            case NO_LONGER_EXISTS -> "no longer exists";
            case MOVES_TO_INSTEAD -> "; it moves to {0}";
            case GROUP_DIVERTED -> "group {0} cannot move to {1}, which {2}{3}";
            case UNKNOWN_OPERATOR -> "an operator";
            case CONFIRMED_DOWN -> "confirmed to be down by {0}{1}";
            case NODE_WAS -> "the node was {0}";

            // Drains
            case DRAIN_CANCELLED -> "it was told to keep its remaining groups";
            case NODE_PAUSED -> "node {0} is closed to new groups{1}";
            case DRAIN -> "drain of {0}{1}";
            case TO_NODE -> " to {0}";
            case NODE_DRAINING -> "node {0} is being drained{1}{2}";
            case WAS_RESUMED -> "the node was resumed";
            case NODE_RESUMED -> "node {0} accepts groups again";
            case RETURN_AFTER_RESUME -> "{0} returns to {1}, which was resumed";
            case HELD_BY_LOCK -> "{0} of {1} is locked{2}";
            case NO_DRAIN_TARGET -> "{0} has nowhere to go: {1}";
            case IS_DRAINED -> "{0} is drained{1}";
            case NODE_DRAINED -> "node {0} is drained: it owns no group";
            case DRAIN_FAILED -> "node {0} is not drained: {1}";

            // Fencing
            case NO_FENCING_DEVICE -> "it has no fencing device";
            case NO_FENCING_EXECUTOR -> "no node is up that may run all devices of a level";
            case FENCING_REMOVED -> "node {0} no longer has fencing devices";
            case FENCING_CONFIGURED -> "node {0} can be fenced by {1}";
            case FENCING_REQUESTED -> "fencing of node {0} is requested{1}";
            case FENCING_STARTED -> "{0} fences node {1} with {2}, attempt {3}";
            case FENCING_UNAVAILABLE -> "node {0} cannot be fenced: {1}";
            case FENCING_FAILED -> "{0} could not fence node {1}, attempt {2}: {3}";
            case NODE_FENCED -> "node {0} is confirmed to be off by {1}, after {2} ms";
            case DEVICE_FAILED -> " failed its test: {0}";
            case DEVICE_WORKS -> " works";
            case DEVICE_TESTED -> "fencing device {0} of node {1}{2}";
            case EXECUTOR_LOST -> "{0} was lost during the attempt";

            // Refusals
            case REFUSE_NO_FENCING -> "node '{0}' cannot be fenced: {1}; configure a device, or power the machine off"
                    + " and confirm that it is down";
            case REFUSE_OTHER_INCARNATION -> "node '{0}' is at incarnation {1}, not {2}; check its state and retry";
            case REFUSE_NODE_UP -> "node '{0}' is not down: a quorum receives its heartbeats; fence it, or power the"
                    + " machine off and retry";
            case REFUSE_GROUP_IN_TRANSIT -> "group '{0}' is moving to {1} and has no other eligible node: {2}; wait"
                    + " until the move completes, or stop it with force";
            case REFUSE_TARGET_IS_SOURCE -> "node '{0}' is the node to drain; name another node, or none";
            case REFUSE_TARGET_PAUSED -> "node '{0}' cannot take groups: it is paused{1}";
            case REFUSE_TARGET_DOWN -> "node '{0}' cannot take groups: it is not up";
            case REFUSE_OWNER_PAUSED -> "group '{0}' is on {1}, which starts nothing: it is paused{2}; resume it, or"
                    + " move the group";
            case REFUSE_NO_TARGET -> "group '{0}' has nowhere to go: {1}";
            case REFUSE_OPERATION_RUNNING -> "operation {0} of group '{1}' is running ({2}); wait for it, or replace"
                    + " it with preempt";
            case REFUSE_NOT_ELIGIBLE -> "group '{0}' cannot run on '{1}': it {2}";
            case REFUSE_TOO_MANY_GROUPS -> "there are {0} groups, the maximum for a cluster; delete one first";
            case REFUSE_OWNER_CHANGED -> "group '{0}' is no longer on {1} but {2}; check its state and retry";
            case REFUSE_GROUP_STOPPING -> "group '{0}' is being stopped on {1} and will stay offline; bring it online"
                    + " on the target node, or move it once it is offline";
            case REFUSE_LOCKED -> "resource '{0}' of group '{1}' is locked{2}; wait until the lock is released, or"
                    + " unlock it";
            case REFUSE_RESOURCE_OWNER_PAUSED -> "resource '{0}' of group '{1}' is on {2}, which starts nothing: it is"
                    + " paused{3}; resume it, or move the group";
            case ACTION_RESTART -> "restarted";
            case ACTION_FAIL -> "marked as failed";
            case REFUSE_FOREIGN_RESOURCE -> "resource '{0}' of group '{1}' cannot be {2}: it is skipped on {3}, which"
                    + " is not in its network";
            case IS_KEPT_OFFLINE -> "it is kept offline; bring it online";
            case GROUP_NOT_RUNNING -> "the group is not running, or is stopping";
            case REFUSE_NOT_RUNNING -> "resource '{0}' of group '{1}' cannot be {2}: {3}";
            case REFUSE_RENAME_ONLINE -> "group '{0}' {1}; take it offline first, because nodes track running"
                    + " resources by group name";
            case FAILS_REQUIREMENT -> "fails the requirement {0} ({1})";
            case FAILED_REQUIREMENT -> "failed the requirement {0} ({1})";
            case AND_AWAITS_OPERATOR -> " and waits for an operator";
            case REQUIREMENT_UNKNOWN -> "has no result for the requirement {0} yet";
            case REQUIREMENT_FAILED -> "{0} fails the requirement {1} of group {2}: {3}";
            case REQUIREMENT_PASSED -> "{0} passes the requirement {1} of group {2} again";
            case REQUIRED_GROUP_OFFLINE -> "the required group {0} is not online";
            case REQUIRED_GROUP_MISSING -> "the required group {0} does not exist";
            case CANNOT_START_WHILE -> "cannot start it while {0}";
            case ADDRESS_AWAITS_REMOVAL -> "address {0} waits until {2} confirms its removal from group {1};"
                    + " if that does not happen, fence or reboot {2}";
            case ADDRESS_AWAITS_PROOF -> "address {0} may still be on {2}, which ran group {1};"
                    + " make sure that {2} is down and confirm it";
            case CLAIM_AWAITS_REMOVAL -> "{0} waits until {2} confirms its removal from group {1};"
                    + " if that does not happen, fence or reboot {2}";
            case CLAIM_AWAITS_PROOF -> "{0} may still be in use on {2}, which ran group {1};"
                    + " make sure that {2} is down and confirm it";
            case ADDRESS_REMOVED -> "{3} confirms that {1} of {2} has released address {0}";
            case START_AWAITS_GROUP -> "the start waits until group {0} is online";
            case START_AWAITS_RESULTS -> "the start waits for requirement results from {0}";
            case GROUP_START_DEFERRED -> "group {0} has no owner yet: {1}";
            case STAYS_IN_MAINTENANCE -> "{0}; the group stays during maintenance";
            case STAYS_FOR_REQUIRED_GROUP -> "{0}; the group stays because a required group is not online";
            case STAYS_UNTIL_BETTER_NODE -> "{0}; the check only ranks the nodes, so the group stays until"
                    + " a result changes, a better node has proved stable, or you move it";
            case STAYS_LOCKED -> "{0}; the group stays because it is locked";
            case STAYS_AT_PRIORITY_ZERO -> "{0}; the group stays because its priority is 0";
            case STAYS_WITHOUT_STANDBY -> "{0}; the group stays because no other node may run it";
            case REFUSE_CANNOT_DEFER -> "the change alters the resources or dependencies of running group '{0}' and"
                    + " cannot wait for the next start; allow disruption or take it offline first";
            case REFUSE_NODE_AWAITED -> "groups wait for proof that node '{0}' is off; confirm that it is down first";
            case REFUSE_VOTER -> "node '{0}' has one of the cluster's {1} votes; demote it first";
            case REFUSE_PROMOTION -> "only a working node can be promoted, but {0}; bring it back first";
            case REFUSE_VOTER_CHANGE ->
                "the change would cost the quorum: {0}; bring the missing nodes back, or demote them first";
            case REFUSE_NO_NETWORK -> "no node that may run group '{0}' can carry its addresses: {1} {2}; use an"
                    + " address of these networks, or name an interface and allow_foreign_subnet";
            case REFUSE_MAX_FAILOVERS -> "group '{0}' may fail over {1} times; the maximum is {2}";
            case REFUSE_MAX_RESTARTS -> "resource '{0}' of group '{1}' may be restarted {2} times; the maximum is {3}";
            case REFUSE_TOO_MANY_DEVICES -> "node '{0}' has {1} fencing devices; the maximum is {2}";
            case REFUSE_TOO_MANY_PARAMETERS -> "fencing device '{0}' has {1} parameters; the maximum is {2}";
            case REFUSE_LONG_PARAMETER -> "{0}has {1} characters; the maximum is {2}";
            case REFUSE_SELF_FENCING -> "fencing device '{0}' would run on '{1}', the node that it fences; name other"
                    + " nodes";
            case REFUSE_TOO_MANY_KEYS -> "group '{0}' has {1} anti-affinity keys; the maximum is {2}";
            case REFUSE_STABLE_PERIOD -> "group '{0}' waits {1} ms before failback; give 0 to 30 days";
            case REFUSE_EMPTY_WINDOW -> "group '{0}' has the failback window {1}; its start and end must be different"
                    + " times of day";
            case WINDOW_NOT_USED -> "has a failback window but the failback mode {0}; omit one of them";
            case WINDOW_MISSING -> "fails back in a window; give its start and end";
            case REFUSE_FAILBACK -> "group '{0}' {1}";
            case REFUSE_UNFENCED_FILE_SYSTEM -> "two nodes could write to file system '{0}' of group '{1}': the next"
                    + " owner would not wait until a lost owner is fenced; give the group safety.takeover"
                    + " TAKEOVER_LEASE_AND_FENCE, or the file system safe_without_fencing if its storage lets only one"
                    + " node write";
        };
    }
}
