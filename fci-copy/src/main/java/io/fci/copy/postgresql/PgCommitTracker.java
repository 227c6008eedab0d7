package io.fci.copy.postgresql;

import java.util.OptionalLong;

/// Finds the end of a primary's last acknowledged commit, apart from those of its health check.
///
/// A transaction becomes visible only when its commit has been acknowledged, so the position at which WAL is inserted
/// afterwards is past that commit. Unlike a flushed position, it is never inside a record, so a standby that has
/// flushed it still reaches it after a restart.
final class PgCommitTracker {
    /// The number of transactions that have ended, and a later position. The statement's snapshot is taken first.
    static final String COLUMNS = "(select pg_snapshot_xmax(s)::text::bigint"
            + " - (select count(*) from pg_snapshot_xip(s))"
            + " from pg_current_snapshot() s), pg_current_wal_insert_lsn() - '0/0'";

    private final WalPages pages;
    private long clientTransactions = Long.MIN_VALUE;
    /// The end of a commit that some member may not have flushed yet, as with a lowered `synchronous_commit`.
    private OptionalLong pending = OptionalLong.empty();
    private long lastCommit;

    PgCommitTracker(WalPages pages) {
        this.pages = pages;
    }

    /// 0 until there is one.
    long lastCommit() {
        return lastCommit;
    }

    /// @param healthCommits read after `ended`, so that it includes all those that `ended` does
    /// @param flushed by the primary and by every member of its set
    void observe(long ended, long insertPosition, long healthCommits, long flushed) {
        settle(flushed);
        if (pending.isEmpty() && ended - healthCommits > clientTransactions) {
            clientTransactions = ended - healthCommits;
            pending = OptionalLong.of(pages.endOfPreviousRecord(insertPosition));
            settle(flushed);
        }
    }

    private void settle(long flushed) {
        if (pending.isPresent() && pending.getAsLong() <= flushed) {
            lastCommit = pending.getAsLong();
            pending = OptionalLong.empty();
        }
    }
}
