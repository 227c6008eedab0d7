package io.fci.acceptance.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// PostgreSQL with `allow_data_loss`, whose standbys count only while they are known to keep up.
@Tag("agents")
class AsynchronousDatabaseIT {
    @AutoClose
    private final PostgresLab db = new PostgresLab(false);

    @Test
    void anIdlePrimaryWithoutItsDatabaseFilesIsReplaced() {
        db.explaining(() -> {
            db.create(db.cluster(), "data_from: n1, allow_data_loss: true").orFail();
            var primary = db.await("all copies have caught up", GroupCopies::isComplete).owner();
            db.sh(primary, "rm -rf " + db.data + "/base/*");
            db.await("another node serves", copies -> copies.isOnline() && !copies.owner().equals(primary));
            assertThat(db.history()).contains("cannot open its data files");
        });
    }
}
