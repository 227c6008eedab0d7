package io.fci.core.command;

import io.fci.core.state.Sorted;
import java.util.SortedMap;
import java.util.TreeMap;

/// Why a command was not done. The message names the thing, the value and the way out; people see it unchanged.
///
/// @param facts what the message says, by name, for programs
public record Refusal(Reason reason, String message, SortedMap<String, String> facts) {
    /// The fact of a remembered refusal that holds its original reason.
    public static final String FINAL_REASON = "final_reason";

    public Refusal {
        facts = Sorted.copyOf(facts);
    }

    /// Stable names, the same as in the public API.
    public enum Reason {
        INVALID_FIELD, DEPENDENCY_CYCLE, UNKNOWN_RESOURCE_TYPE, ADDRESS_IN_USE, REQUEST_ID_REUSED, GROUP_NOT_FOUND,
        NODE_NOT_FOUND, RESOURCE_NOT_FOUND, OPERATION_NOT_FOUND, GROUP_EXISTS, ETAG_MISMATCH, OPERATION_IN_PROGRESS,
        OWNER_CHANGED, NO_ELIGIBLE_NODE, NODE_NOT_ELIGIBLE, WOULD_DISRUPT, GROUP_ONLINE, LIMIT_EXCEEDED, STALE,
        NOT_INITIALIZED, FENCING_UNAVAILABLE, NODE_NOT_DOWN, LOCKED, WOULD_LOSE_QUORUM, UPGRADE_UNFINISHED,
        USER_NOT_FOUND, USER_EXISTS, NOTIFICATION_TARGET_NOT_FOUND, NODE_NAME_IN_USE,
        /// A safe drain has to wait.
        NODE_NEEDED,
        /// A planned change would lose what replication does not carry.
        WOULD_DISCARD
    }

    /// @param facts name, value, name, value, ...
    public static Refusal of(Reason reason, String message, String... facts) {
        var map = new TreeMap<String, String>();
        for (int i = 0; i < facts.length; i += 2) {
            map.put(facts[i], facts[i + 1]);
        }
        return new Refusal(reason, message, map);
    }
}
