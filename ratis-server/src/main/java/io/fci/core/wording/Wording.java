package io.fci.core.wording;

import io.fci.core.state.Event;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Quota;
import java.util.Optional;

/// The current text of each [MessageCode]. No replicated rule reads it, so it may change in any release.
///
/// The `fci` command of earlier releases chooses hints by "defer", "with force", "has nowhere to go" and "it is paused"
/// in refusals and failed drains, so those fragments stay.
public final class Wording {
    private Wording() {}

    public static String of(Message message) {
        return message.render(code -> Optional.of(template(code)));
    }

    /// The event's message, within the limit for events. Text of earlier feature levels is shown as it was stored.
    public static String of(Event event) {
        return event.message() instanceof Message.Text(var text)
                ? text
                : of(Message.text(of(event.message())).within(Quota.MAX_EVENT_CHARACTERS));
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

            // Why a node cannot run a group; most follow its name
            case NETWORK_ISOLATED -> "is cut off from {0} although the link is up";
            case NETWORK_OF -> "the network of {0}";
            case NO_INTERFACE -> "has no interface in {0} (its networks: {1})";
            case NOT_POSSIBLE_OWNER -> "is not a possible owner (possible: {0})";
            case IS_PAUSED -> "takes no groups: it is paused{0}";
            case DOES_NOT_REPORT -> "does not report ({0})";
            case NO_TUNNELS -> "cannot make IPv6 tunnels (its guard finds no /dev/net/tun)";
            case ACTIVE_ELSEWHERE -> "must not start a second copy: {0}";
            case RUNS_APART -> "runs {0}, and the two are kept apart";
            case RECEIVES_APART -> "gets {0}, and the two are kept apart";
            case IS_PREFERRED -> "is number {0} of the preferred nodes";
            case NOT_JOINED -> "has not joined yet";
            case IS_DOWN -> "is down ({0})";
            case MANUAL_START_ONLY -> "its priority is 0, so it is started by persons only";
            case NO_ELIGIBLE_NODE -> "no node may run it: {0}";
            case IS_ELIGIBLE -> "may run it";
            case OTHERS_NOT_POSSIBLE -> "the other nodes are not possible owners";
            case REST_NOT_POSSIBLE -> "the rest are not possible owners";
            case NO_OTHER_NODE -> "there is no other node";
            case START_BLOCKED -> "the start is blocked because {0}";
            case START_AWAITS_PROBES -> "the start waits for the probe results of {0}";

            // Cluster
            case CLUSTER_INITIALISED -> "cluster {0} begins with nodes {1}";
            case LEVEL_RAISED -> "every node knows the rules of feature level {0}: they apply from now on";
            case QUOTA_NEARLY_FULL -> "groups use {0}% of the state quota ({1} of {2} bytes, {3} of {4} values);"
                    + " growth beyond it is refused, so delete or shrink groups";

            // Groups
            case GROUP_ASSIGNED -> "group {0} starts on {1}, epoch {2}";
            case GROUP_BLOCKED -> "group {0} waits: {1}";
            case GROUP_OFFLINE -> "group {0} is offline";
            case GROUP_DELETED -> "group {0} is deleted";
            case NODE_BECAME_ELIGIBLE -> "{0} waited for a node that may run it";
            case GROUP_CREATED -> "group {0} is created";
            case FIRST_START -> "first start of {0}";
            case GROUP_UPDATED -> "group {0} is at generation {1}{2}";
            case CONFIGURATION_CHANGED -> "the configuration of {0} changed";
            case DELETION -> "deletion of {0}";
            case THEN_DELETED -> "then it is deleted";
            case GROUP_REDIRECTED -> "group {0} still waits until it is certain that {1} does not run it, {2}";
            case GROUP_MOVING -> "group {0} stops on {1}, next {2}";
            case GROUP_STOPPING -> "group {0} stops on {1}, {2}";
            case BROUGHT_ONLINE -> "{0} was brought online";
            case BROUGHT_ONLINE_WHILE_STOPPING -> "{0} was brought online while it was stopping on {1}";
            case BROUGHT_ONLINE_AGAIN -> "{0} was brought online again";
            case THEN_STARTS_ON -> "then it starts on {0}";
            case THEN_STARTS -> "then it starts";
            case THEN_OFFLINE -> "then it stays offline";
            case TAKEN_OFFLINE -> "{0} was taken offline";
            case GROUP_RETRIED -> "group {0} is tried again on {1}, its budgets are full";
            case GROUP_FULLY_REQUESTED -> "group {0} is wanted online as a whole on {1} again";
            case MOVE -> "move of {0} to {1}";
            case OFFLINE_GROUP_MOVED -> "group {0} is offline and will start on {1} next";
            case MOVED_ELSEWHERE -> "{0}; it is on {1} now";
            case AND_MOVES_TO -> ", next {0}";
            case AND_WAITS -> " and waits for a node that may run it";
            case GROUP_LEAVING -> "group {0} stops on {1}{2}, because {3}";
            case PREFERRED_NODE_BACK -> "{0} prefers {1}, which is back";
            case GROUP_RENAMED -> "group {0} is called {1} from now on";
            case GROUP_RELEASED -> "group {0} is stopped on {1}, epoch {2} is over";
            case ONE_STARTS -> "; {0} starts";
            case SEVERAL_START -> "; {0} start";
            case ONE_REMOVED -> "; {0} is removed";
            case SEVERAL_REMOVED -> "; {0} are removed";
            case ONE_RESTARTS -> "; {0} restarts";
            case SEVERAL_RESTART -> "; {0} restart";
            case ONE_DEFERRED -> "; {0} changes when it is started next";
            case SEVERAL_DEFERRED -> "; {0} change when they are started next";
            case AND_RESTARTS_ON -> " and restarts on {0}";
            case AND_MUST_LEAVE -> " and has to leave {0}";

            // Resources
            case RESOURCE_NOT_STOPPED -> "{0} of {1} cannot be stopped on {2}, and the group waits there: {3}";
            case GROUP_PARTIAL -> "group {0} is partially online on {1}{2}{3}";
            case GROUP_ONLINE -> "group {0} is online on {1}{2}{3}";
            case RESOURCE_ONLINE -> "{0} of {1} is online on {2} after {3} ms";
            case OUTAGE -> ", outage {0} ms";
            case AND_IT -> ": it {0}";
            case RESOURCE_OFFLINE -> "{0} of {1} is stopped on {2} after {3} ms{4}";
            case KILLED_AFTER_TIMEOUT -> "did not end within {0} and was ended by force";
            case RESOURCE_REPAIRED -> "{0} of {1} was mended on {2} in {3} ms: {4}";
            case ADDRESS_AT -> "{0} of {1} on {2} ({3})";
            case SEEN_BY -> "; seen there by {0}";
            case ADDRESS_SEEN_ELSEWHERE -> "not every node sees {0} {1} ms after it came online: {2}{3}";
            case ADDRESS_SEEN_BY_ONE -> "{0} sees {1} {2} ms after it came online";
            case ADDRESS_SEEN_BY_SEVERAL -> "{0} see {1} {2} ms after it came online";
            case CHECK_PASSED -> "{0} of {1} passes its checks again on {2}: {3}";
            case CHECK_NOT_PASSED -> "{0} of {1} does not pass a check on {2}: {3}";
            case RESOURCE_BROUGHT_ONLINE -> "{0} of {1} was brought online";
            case RESOURCE_KEPT_OFFLINE -> "{0} of {1} is kept offline{2}";
            case DEPENDENTS_WAIT -> "; what needs it waits ({0})";
            case RESOURCE_REQUESTED -> "{0} of {1} is wanted online again";
            case RESTART_REQUESTED -> "{0} of {1} was restarted";
            case RESOURCE_RESTARTING_ON_REQUEST -> "{0} of {1} is stopped and started again on {2}";
            case FAILED_ON_REQUEST -> "taken for failed on request{0}";
            case PROBE_FINDING -> "{0} of {1}: {2} {3}";
            case PROBE_CLEAR -> "the probes of group {0} pass on {1} again";
            case PREREQUISITES_MET -> "node {0} has all that it lacked for group {1}";
            case PREREQUISITES_MISSING_FOR_RESTART -> "node {0} could not start group {1} again: it {2}";
            case PREREQUISITES_MISSING -> "node {0} could not start group {1}: it {2}";
            case PREREQUISITES_RESTORED -> "{0} has what it lacked";

            // Failures and retries
            case KEPT_RESOURCE_FAILED -> "{0} of {1} failed on {2}, where it is kept offline: {3}";
            case STOPPING_RESOURCE_FAILED -> "{0} of {1} failed on {2} while it was to stop: {3}";
            case RESOURCE_FAILED -> "{0} of {1} failed on {2}: {3}";
            case FAILED_ON -> "{0} failed on {1}: {2}";
            case FAILED -> "{0} failed: {1}";
            case POLICY_STAY_FAILED -> "its policy is to stay failed";
            case CONFLICT_ON_EVERY_NODE -> "no other node could have it either";
            case NEVER_ONLINE -> "it came while the group ran, and was never online";
            case OWNER_PAUSED -> "{0} starts nothing: it is paused{1}";
            case RESTARTS_EXHAUSTED -> "restarted {0} of {1} times";
            case POLICY_RESTART_ONLY -> "{0}; its policy is to stay here";
            case RESOURCE_RESTARTING -> "{0} of {1} restarts on {2}, {3} of {4} within {5}";
            case MANUAL_FAILOVER_ONLY -> "its priority is 0, so only persons start it elsewhere";
            case FAILOVERS_EXHAUSTED -> "failed over {0} of {1} times within {2}";
            case NO_OTHER_ELIGIBLE_NODE -> "no other node may run it: {0}";
            case RETRY_IN -> "; it is tried again in {0}";
            case RETRY_MANUALLY -> "; bring it online to try again";
            case GROUP_FAILED -> "group {0} stays failed on {1}: {2} failed, {3}{4}";
            case GROUP_FAILING_OVER -> "group {0} fails over from {1} to {2} because {3} failed{4}";
            case CLEAR_REQUESTED -> "the failures of {0} were cleared";
            case AND_RETRIED -> ", and what was given up is tried again";
            case FAILURES_CLEARED -> "the failures of {0}{1} are forgotten, its budgets are full{2}{3}";
            case RETRY_DUE -> "its retry period is over";
            case STILL_FAILED -> "{0} is still failed on {1} after its retry period";
            case GROUP_RETRIED_ELSEWHERE -> "group {0} fails over from {1} to {2} because {3}";
            case NETWORK_RESTORED -> "the network of its clients is back";
            case NODE_NOW_ELIGIBLE -> "{0} may run it now";
            case RETRY -> "{0} is tried again, after it was given up";
            case RESOURCE_RETRIED -> "{0} of {1} is tried again on {2}: {3}";
            case WHICH_IS_RETRIED_IN -> ", which is tried again in {0}";
            case RESOURCE_LEFT_OUT -> "group {0} goes on without {1}{2}";
            case NOW_NEEDED -> "it is needed now";
            case GROUP_CUT_OFF -> "group {0} goes to {1} unless that loses the network, too: {2}";
            case GROUP_STAYS -> "group {0} stays on {1}: no other node that may run it has the network";

            // Maintenance and locks
            case EXITED_MEANWHILE -> "; {0} ended meanwhile: {1}";
            case MAINTENANCE_BEGUN -> " is in maintenance{0}{1}: its health is not looked at";
            case MAINTENANCE_OVER -> " is not in maintenance any more: its health is looked at";
            case FOR_PERIOD -> " for {0}";
            case LOCKED -> " is locked{0}{1}: nobody may start, stop or move it";
            case UNLOCKED -> " is not locked any more";
            case LOCK_CHANGED -> "{0} of {1}{2}{3}";
            case HOLD_EXPIRED -> "; its time is over";

            // Nodes
            case NETWORK_JOINED -> "node {0} is in {1}";
            case NETWORK_LOST -> "node {0} is not any more in {1}";
            case REPORTS_AGAIN -> "node {0} reports again";
            case GUARD_RESPONDS -> "the guard of node {0} speaks again";
            case WARNING_CLEARED -> "node {0}, not any more: {1}";
            case NODE_WARNING -> "node {0}: {1}";
            case PREVIOUS_INCARNATION_ENDED -> "; incarnation {0} is over";
            case NODE_UP -> "node {0} is up, incarnation {1}{2}";
            case REJOINED_BEFORE_FENCING -> "{0} came back, as incarnation {1}, before it was confirmed to be off";
            case REJOINED_AFTER_TEARDOWN -> "{0} came back; its guard had stopped everything: {1}";
            case REJOINED -> "{0} lost its lease or its guard and came back";
            case NODE_TORN_DOWN -> "the guard of {0} stopped everything of incarnation {1} in {2} because {3}: {4}";
            case NO_HEARTBEAT_FOR -> "not heard for {0} ms by {1}";
            case NO_HEARTBEAT -> "not heard by {0}";
            case GUARD_STOPPED_GROUPS -> "its guard stopped everything: {0}";
            case FENCED_BY -> "turned off by {0} with {1}";
            case NODE_PROVED_DOWN -> "node {0} is down for certain: {1}";
            case NODE_LEFT -> "node {0} has left after a drain: {1}";
            case NODE_LOST -> "node {0} is lost: {1}";
            case NOT_A_MEMBER -> "{0} is no member any more";
            case TARGET_REMOVED -> "group {0} cannot go to {1}, which is removed";
            case NODE_REMOVED -> "node {0} is no member any more";
            case WAS_REMOVED -> "{0} was removed";
            case WAS_LOST -> "{0} was lost: {1}";
            case UNTIL_FENCED -> "until it is confirmed to be off by fencing or by a person";
            case UNTIL_CONFIRMED -> "until a person confirms that it is down";
            case GROUP_WAITING -> "group {0} waits, because {1} may still run it: {2}";
            case NO_LONGER_EXISTS -> "is not there any more";
            case MOVES_TO_INSTEAD -> "; it goes to {0}";
            case GROUP_DIVERTED -> "group {0} cannot go to {1}, which {2}{3}";
            case UNKNOWN_OPERATOR -> "somebody";
            case CONFIRMED_DOWN -> "confirmed to be down by {0}{1}";
            case NODE_WAS -> "the node was {0}";

            // Drains
            case DRAIN_CANCELLED -> "it was told to keep what it has left";
            case NODE_PAUSED -> "node {0} takes no groups any more: it is paused{1}";
            case DRAIN -> "drain of {0}{1}";
            case TO_NODE -> " to {0}";
            case NODE_DRAINING -> "node {0} gives its groups away{1}: it is paused{2}";
            case WAS_RESUMED -> "the node was resumed";
            case NODE_RESUMED -> "node {0} takes groups again";
            case RETURN_AFTER_RESUME -> "{0} goes back to {1}, which was resumed";
            case HELD_BY_LOCK -> "{0} of {1} is locked{2}";
            case NO_DRAIN_TARGET -> "{0} has nowhere to go: {1}";
            case IS_DRAINED -> "{0} is drained{1}";
            case NODE_DRAINED -> "node {0} is drained: it owns no group";
            case DRAIN_FAILED -> "node {0} is not drained: {1}";

            // Fencing
            case NO_FENCING_DEVICE -> "it has no fencing device";
            case NO_FENCING_EXECUTOR -> "no node is up that may run all devices of a level";
            case FENCING_REMOVED -> "node {0} has no fencing devices any more";
            case FENCING_CONFIGURED -> "node {0} can be turned off by {1}";
            case FENCING_REQUESTED -> "node {0} is to be turned off{1}";
            case FENCING_STARTED -> "{0} turns node {1} off with {2}, attempt {3}";
            case FENCING_UNAVAILABLE -> "nobody can turn node {0} off: {1}";
            case FENCING_FAILED -> "{0} could not turn node {1} off, attempt {2}: {3}";
            case NODE_FENCED -> "node {0} is confirmed to be off by {1}, after {2} ms";
            case DEVICE_FAILED -> " would not work: {0}";
            case DEVICE_WORKS -> " works";
            case DEVICE_TESTED -> "fencing device {0} of node {1}{2}";
            case EXECUTOR_LOST -> "{0} was lost while it tried";

            // Refusals
            case REFUSE_NO_FENCING -> "node '{0}' cannot be fenced: {1}; configure a device, or turn the machine off"
                    + " and confirm that it is down";
            case REFUSE_OTHER_INCARNATION -> "node '{0}' is at incarnation {1}, not {2}; look again before you decide";
            case REFUSE_NODE_UP -> "node '{0}' is not down: a majority of the nodes hears it; fence it, or turn the"
                    + " machine off and look again";
            case REFUSE_GROUP_IN_TRANSIT -> "group '{0}' is on its way to {1} and has nowhere else to go: {2}; wait"
                    + " until it is there, or stop it with force";
            case REFUSE_TARGET_IS_SOURCE -> "node '{0}' is to give its groups away; name another node, or none";
            case REFUSE_TARGET_PAUSED -> "node '{0}' cannot take groups: it is paused{1}";
            case REFUSE_TARGET_DOWN -> "node '{0}' cannot take groups: it is not up";
            case REFUSE_OWNER_PAUSED -> "group '{0}' is on {1}, which starts nothing: it is paused{2}; resume it, or"
                    + " move the group";
            case REFUSE_NO_TARGET -> "group '{0}' has nowhere to go: {1}";
            case REFUSE_OPERATION_RUNNING -> "operation {0} of group '{1}' is running ({2}); wait for it, or replace"
                    + " it with preempt";
            case REFUSE_NOT_ELIGIBLE -> "group '{0}' cannot run on '{1}': it {2}";
            case REFUSE_TOO_MANY_GROUPS -> "there are {0} groups, the most a cluster holds; delete one first";
            case REFUSE_OWNER_CHANGED -> "group '{0}' is not on {1} any more but {2}; look again";
            case REFUSE_GROUP_STOPPING -> "group '{0}' is being stopped on {1} for good; bring it online where you"
                    + " want it, or move it once it is offline";
            case REFUSE_LOCKED -> "resource '{0}' of group '{1}' is locked{2}; wait for the end of that, or unlock it";
            case REFUSE_RESOURCE_OWNER_PAUSED -> "resource '{0}' of group '{1}' is on {2}, which starts nothing: it is"
                    + " paused{3}; resume it, or move the group";
            case ACTION_RESTART -> "restarted";
            case ACTION_FAIL -> "taken for failed";
            case REFUSE_FOREIGN_RESOURCE -> "resource '{0}' of group '{1}' cannot be {2}: it is left out on {3}, which"
                    + " is not in its network";
            case IS_KEPT_OFFLINE -> "it is kept offline; bring it online";
            case GROUP_NOT_RUNNING -> "the group runs nowhere, or stops";
            case REFUSE_NOT_RUNNING -> "resource '{0}' of group '{1}' cannot be {2}: {3}";
            case REFUSE_RENAME_ONLINE -> "group '{0}' {1}; take it offline first, as what runs is kept under its name";
            case REFUSE_CANNOT_DEFER -> "the change gives group '{0}', which runs, other resources or dependencies,"
                    + " and that cannot wait for the next start; allow disruption or take it offline first";
            case REFUSE_NODE_AWAITED -> "groups wait until it is certain that node '{0}' is off; confirm that it is"
                    + " down first";
            case REFUSE_VOTER -> "node '{0}' has one of the cluster's {1} votes, and votes cannot be taken away yet;"
                    + " drain it to keep it free of groups";
            case REFUSE_NO_NETWORK -> "no node that may run group '{0}' can carry its addresses: {1} {2}; use an"
                    + " address of these networks, or name an interface and allow_foreign_subnet";
            case REFUSE_MAX_FAILOVERS -> "group '{0}' may fail over {1} times; the most is {2}";
            case REFUSE_MAX_RESTARTS -> "resource '{0}' of group '{1}' may be restarted {2} times; the most is {3}";
            case REFUSE_TOO_MANY_DEVICES -> "node '{0}' has {1} fencing devices; the most is {2}";
            case REFUSE_TOO_MANY_PARAMETERS -> "fencing device '{0}' has {1} parameters; the most is {2}";
            case REFUSE_LONG_PARAMETER -> "{0}has {1} characters; the most is {2}";
            case REFUSE_SELF_FENCING -> "fencing device '{0}' is to be run on '{1}', the node it turns off; name"
                    + " others";
            case REFUSE_TOO_MANY_KEYS -> "group '{0}' has {1} anti-affinity keys; the most is {2}";
            case REFUSE_STABLE_PERIOD -> "group '{0}' waits {1} ms before it goes back; give 0 to 30 days";
            case REFUSE_EMPTY_WINDOW -> "group '{0}' goes back in the window {1}; begin and end are different times of"
                    + " a day";
            case WINDOW_NOT_USED -> "has a window but goes back {0}; leave one of them out";
            case WINDOW_MISSING -> "goes back in a window; say from when to when";
            case REFUSE_FAILBACK -> "group '{0}' {1}";
            case REFUSE_UNFENCED_FILE_SYSTEM -> "two nodes could write to file system '{0}' of group '{1}': the next"
                    + " owner would not wait until a lost one is off; give the group safety.takeover"
                    + " TAKEOVER_LEASE_AND_FENCE, or the file system safe_without_fencing if its storage lets only one"
                    + " node write";
        };
    }
}
