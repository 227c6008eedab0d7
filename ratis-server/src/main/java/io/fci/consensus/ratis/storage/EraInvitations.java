package io.fci.consensus.ratis.storage;

import io.fci.config.DurableFiles;
import io.fci.core.state.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/// Lets just enough members of a new era for a quorum begin as voters with the first snapshot. Kept by the node that
/// was recovered.
///
/// No leader can exist while an invitation is open, so a member that has claimed none has never voted. That holds
/// however stale this node is. All other members, and one that joins a second time, catch up from a leader like any
/// node without a log.
public final class EraInvitations {
    private static final String SNAPSHOT = "first.snapshot";
    private static final String OPEN = "_open-";
    private static final Object CLAIMS = new Object();

    private final Path directory;

    /// @param log the directory of the era's log
    public EraInvitations(Path log) {
        this.directory = log.resolve("invitations");
    }

    /// @param voters including this node
    void create(int voters, Path snapshot) throws IOException {
        Files.createDirectory(directory);
        // Ratis deletes its own copy after two more snapshots.
        Files.copy(snapshot, directory.resolve(SNAPSHOT));
        for (int i = 0; i < voters / 2; i++) {
            Files.createFile(directory.resolve(OPEN + i));
        }
    }

    /// Thread-safe.
    ///
    /// @param claim the same for every attempt of one join
    /// @return the first snapshot; empty if no invitation is left, or the member has taken one with another claim
    public Optional<Path> claim(NodeName member, UUID claim) throws IOException {
        var claimed = directory.resolve(member + "." + claim);
        synchronized (CLAIMS) {
            if (!Files.exists(claimed)) {
                var open = first(OPEN);
                if (open.isEmpty() || first(member + ".").isPresent()) {
                    return Optional.empty();
                }
                DurableFiles.move(open.get(), claimed);
            }
        }
        DurableFiles.syncDirectory(directory);
        return Optional.of(directory.resolve(SNAPSHOT));
    }

    private Optional<Path> first(String prefix) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> !file.endsWith(SNAPSHOT) && file.getFileName().toString().startsWith(prefix))
                    .findFirst();
        } catch (NoSuchFileException notTheRecoveredNode) {
            return Optional.empty();
        }
    }
}
