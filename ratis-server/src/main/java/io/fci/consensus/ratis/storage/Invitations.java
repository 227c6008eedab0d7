package io.fci.consensus.ratis.storage;

import io.fci.consensus.ratis.support.Durable;
import io.fci.core.state.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.Optional;
import java.util.UUID;

/// Lets each member of a new era begin once as a voter with the first snapshot. Kept by the node that was recovered.
///
/// A member that joins a second time has lost its data, and with it the record of its votes. It gets no invitation, and
/// must catch up from a leader like any node without a log.
public final class Invitations {
    private static final String SNAPSHOT = "first.snapshot";

    private final Path directory;

    /// @param log the directory of the era's log
    public Invitations(Path log) {
        this.directory = log.resolve("invitations");
    }

    void create(Collection<NodeName> members, Path snapshot) throws IOException {
        Files.createDirectory(directory);
        // Ratis deletes its own copy after two more snapshots.
        Files.copy(snapshot, directory.resolve(SNAPSHOT));
        for (var member : members) {
            Files.createFile(directory.resolve(member + ".open"));
        }
    }

    /// Thread-safe, because only one rename can succeed.
    ///
    /// @param claim the same for every attempt of one join
    /// @return the first snapshot; empty if the member has no invitation, or another claim has taken it
    public Optional<Path> claim(NodeName member, UUID claim) throws IOException {
        var claimed = directory.resolve(member + "." + claim);
        try {
            Files.move(directory.resolve(member + ".open"), claimed, StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException e) {
            if (!Files.exists(claimed)) {
                return Optional.empty();
            }
        }
        Durable.syncDirectory(directory);
        return Optional.of(directory.resolve(SNAPSHOT));
    }
}
