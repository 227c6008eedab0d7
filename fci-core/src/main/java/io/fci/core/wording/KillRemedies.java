package io.fci.core.wording;

import static java.util.Map.entry;

import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What an operator can change so that the next pause does not stop a group for the same reason.
public final class KillRemedies {
    private static final String STRONGER_POLICY = "use the takeover policy lease-and-fence or manual";
    public static final String IO_URING = "turn io_uring off (MariaDB: innodb_use_native_aio=0), or " + STRONGER_POLICY;
    private static final String OWN_RESOURCE = "run that work as a process or unit resource of the group";

    private static final List<Map.Entry<MessageCode, String>> BY_REASON = List.of(
            entry(MessageCode.STOP_NOT_SUSPENDABLE, "remove the obstacle that 'fci status GROUP' names"),
            entry(MessageCode.STOP_LIMIT_EXCEEDED, "raise suspend_limit"),
            entry(MessageCode.STOP_FREEZE_FAILED, "raise lease.reaction_ms, or " + STRONGER_POLICY),
            entry(MessageCode.STOP_BY_LAUNCHER,
                    "find the stall with 'fci validate', then choose a slower profile or " + STRONGER_POLICY),
            entry(MessageCode.STOP_IO_URING, IO_URING),
            entry(MessageCode.STOP_FOREIGN_CGROUP, "run the service outside a container or scope"),
            entry(MessageCode.STOP_OUTSIDE_SERVICE, OWN_RESOURCE),
            entry(MessageCode.STOP_UNTRACKED_WORK, OWN_RESOURCE),
            entry(MessageCode.STOP_WATCHDOG, "run the group on nodes without a watchdog, or choose a slower profile"),
            entry(MessageCode.STOP_NO_FREEZER, "run the node as fci.service, with cgroup v2"),
            entry(MessageCode.STOP_HANDED_OVER, "repair the daemon, whose log says why it failed"),
            entry(MessageCode.STOP_CLUSTER_LIMIT_ZERO, "run 'fci settings set suspend_limit=30s'"),
            entry(MessageCode.STOP_GROUP_LIMIT_ZERO, "raise or remove the group's suspend_limit"),
            entry(MessageCode.STOP_OCF_AGENT, "use a process or unit resource instead, or choose a slower profile"),
            entry(MessageCode.STOP_ONE_SHOT_PROGRAM, "move it to a group of its own, or choose a slower profile"),
            entry(MessageCode.STOP_WRITABLE_MOUNT, STRONGER_POLICY));

    private KillRemedies() {}

    /// The reason, and its remedy if there is one.
    public static String explain(Message reason) {
        return Wording.of(reason) + of(reason).map(remedy -> " (remedy: " + remedy + ")").orElse("");
    }

    public static Optional<String> of(Message reason) {
        return BY_REASON.stream().filter(each -> reason.is(each.getKey())).map(Map.Entry::getValue).findFirst();
    }
}
