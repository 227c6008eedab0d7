package io.fci.copy.postgresql;

import io.fci.core.replication.CopyStatus;
import java.util.List;
import java.util.OptionalLong;

/// Notices that a session or a role uses `remote_apply`: one commit keeps waiting, although every member has flushed
/// it.
final class PgReplayWaits {
    private static final long WAIT_MILLIS = 1_000;
    private static final long MEMORY_MILLIS = 600_000;

    private String transaction = "";
    private long offset;
    private OptionalLong flushedAt = OptionalLong.empty();
    private long recentUntil;
    private long now;

    /// @param waiting the ID of a transaction whose commit waits; may be empty
    /// @param flushed by the primary
    void observe(String waiting, long flushed, List<CopyStatus.Follower> members, long millis) {
        now = millis;
        if (waiting.isEmpty() || !waiting.equals(transaction)) {
            transaction = waiting;
            offset = flushed;
            flushedAt = OptionalLong.empty();
        } else if (members.stream().allMatch(member -> member.flushed() >= offset)
                && members.stream().anyMatch(member -> member.applied() < offset)) {
            flushedAt = OptionalLong.of(flushedAt.orElse(now));
            recentUntil = now - flushedAt.getAsLong() >= WAIT_MILLIS ? now + MEMORY_MILLIS : recentUntil;
        }
    }

    boolean areRecent() {
        return now < recentUntil;
    }
}
