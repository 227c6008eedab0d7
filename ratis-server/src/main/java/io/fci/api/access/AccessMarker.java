package io.fci.api.access;

import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.core.state.Access;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers across restarts that this node has seen a user, or roles on. The state cannot tell: a node that starts
/// without a quorum may apply less of its log than it had applied before.
final class AccessMarker implements Journal.Subscriber {
    private static final Logger LOG = LoggerFactory.getLogger(AccessMarker.class);

    private final Path file;
    private volatile boolean set;

    AccessMarker(Path data) {
        file = data.resolve("access-used");
        // A file that cannot be examined counts as present.
        set = !Files.notExists(file);
    }

    boolean isSet() {
        return set;
    }

    /// Blocks the applying thread once per data directory, so that the file is durable before this node reports the
    /// first change as done.
    @Override
    public void changed(Change change) {
        if (set || change.after().access().equals(Access.OPEN)) {
            return;
        }
        set = true;
        try (var created = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                var directory = FileChannel.open(file.toAbsolutePath().getParent(), StandardOpenOption.READ)) {
            created.force(true);
            directory.force(true);
        } catch (IOException e) {
            // Stopping the daemon would stop its groups. The next start tries again.
            LOG.error("Could not record that access control is in use; after a restart without a quorum, this node may"
                    + " answer local reads of any certificate of the CA: file={}", file, e);
        }
    }
}
