package io.fci.copy.postgresql;

import io.fci.core.replication.CopyGoal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// The primary's replication slots: one for each other copy, which keeps its WAL up to the limit.
final class PgSlots {
    /// Of `restart_lsn` in a slot's file (`ReplicationSlotOnDisk`).
    private static final int RESTART_OFFSET = 96;

    private PgSlots() {}

    static void create(PgSession session, CopyGoal.Lead lead) throws IOException {
        session.query("select pg_create_physical_replication_slot(name, true) from unnest(" + names(lead)
                + ") name where name not in (select slot_name from pg_get_replication_slots())");
    }

    /// Replaces the slots that have exceeded the limit, and drops those of removed copies.
    static void maintain(PgSession session, CopyGoal.Lead lead) throws IOException {
        session.query(
                "select pg_drop_replication_slot(slot_name) from pg_replication_slots where starts_with(slot_name, '"
                        + PgPrimaryAccess.SLOT_PREFIX
                        + "') and not active and (wal_status = 'lost' or slot_name <> all (" + names(lead) + "))");
        create(session, lead);
    }

    /// Drops the slots that retain too much WAL. A slot is left alone if commits or logical senders wait for it, or if
    /// the server needs the same WAL for its last checkpoint. Their names stay taken until the session ends, because a
    /// standby that reconnected before the checkpoint would move its slot back.
    ///
    /// @param maxBytes for a standby that is not connected
    /// @param maxStreamingBytes for one that is
    /// @return their names
    static List<String> release(PgSession session, long maxBytes, long maxStreamingBytes) throws IOException {
        var excessive = """
                 from pg_replication_slots, pg_control_checkpoint(), pg_control_init()
                where starts_with(slot_name, '%s') and not temporary and not pg_is_in_recovery()
                and redo_lsn - restart_lsn > bytes_per_wal_segment
                and pg_current_wal_lsn() - restart_lsn > case when active then %d else %d end
                and not exists (select from pg_stat_replication where pid = active_pid and sync_state = 'sync')
                and slot_name <> all (string_to_array(
                    coalesce(current_setting('synchronized_standby_slots', true), ''), ','))"""
                .formatted(PgPrimaryAccess.SLOT_PREFIX, maxStreamingBytes, maxBytes);
        session.query("select pg_terminate_backend(active_pid, 1000)" + excessive + " and active");
        return session.query("select slot_name, pg_drop_replication_slot(slot_name),"
                + " pg_create_physical_replication_slot(slot_name, false, true)" + excessive + " and not active")
                .stream().map(List::getFirst).toList();
    }

    private static String names(CopyGoal.Lead lead) {
        return lead.standbys().stream().map(node -> PgPrimaryAccess.slot(lead.epoch(), node))
                .collect(Collectors.joining(",", "'{", "}'::name[]"));
    }

    /// The oldest position that the user's slots keep on a server that does not run.
    static long oldestOfUsers(Path data) throws IOException {
        long oldest = Long.MAX_VALUE;
        for (var slot : PgData.list(data.resolve("pg_replslot"))) {
            var state = slot.resolve("state");
            if (!slot.getFileName().toString().startsWith(PgPrimaryAccess.SLOT_PREFIX)
                    && state.toFile().length() >= RESTART_OFFSET + Long.BYTES) {
                long restart = ByteBuffer.wrap(Files.readAllBytes(state)).order(ByteOrder.nativeOrder())
                        .getLong(RESTART_OFFSET);
                oldest = restart == 0 ? oldest : Math.min(oldest, restart);
            }
        }
        return oldest;
    }
}
