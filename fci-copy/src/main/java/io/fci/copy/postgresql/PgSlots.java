package io.fci.copy.postgresql;

import io.fci.core.replication.CopyGoal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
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
