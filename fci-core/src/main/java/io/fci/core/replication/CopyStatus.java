package io.fci.core.replication;

import io.fci.core.state.CopyPosition;
import io.fci.core.state.CopyReport;
import io.fci.core.state.NodeWarning;
import io.fci.core.state.Sorted;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/// What a copy says about itself, several times a second.
///
/// @param position of a standby, what it has received; of a primary, what it has flushed. A primary reads it after the
///        set of [Primary#version] is in force
/// @param offer present while it is a standby without an upstream
/// @param trouble why the server does not work; empty if it does
/// @param details with the exact backlog
/// @param primary present once the promotion is complete
/// @param saving the server is stopping, and its save makes progress; or it waits for a standby to get its last writes;
///        or it is a primary that answers slowly
/// @param replayLag in bytes; present while a PostgreSQL standby streams and replays
/// @param warnings for its node to report; each text follows the name of the copy
public record CopyStatus(String run, CopyReport.Phase phase, String dataId, CopyPosition position,
        Optional<CopyReport.Offer> offer, String trouble, CopyReport.Details details, Optional<Primary> primary,
        boolean saving, OptionalLong replayLag, List<NodeWarning> warnings) {
    public CopyStatus {
        warnings = List.copyOf(warnings);
    }

    public CopyStatus(String run, CopyReport.Phase phase, String dataId, CopyPosition position,
            Optional<CopyReport.Offer> offer, String trouble, CopyReport.Details details, Optional<Primary> primary) {
        this(run, phase, dataId, position, offer, trouble, details, primary, false, OptionalLong.empty(), List.of());
    }

    /// @param version of the set for which commits wait
    /// @param acknowledged a commit of its own has returned
    /// @param tampered somebody changed the set in the server, so commits may have skipped its members
    /// @param prepared it is ready for its demotion
    /// @param followers by data ID; for Redis, by address
    /// @param waitsForReplay commits wait until the standbys have applied them
    /// @param lastCommit the offset at which a client's last acknowledged commit ends, or a later one that every member
    ///        has stored; 0 if that is unknown
    public record Primary(long epoch, CopyPosition fork, long version, boolean acknowledged, boolean tampered,
            boolean prepared, SortedMap<String, Follower> followers, boolean waitsForReplay, long lastCommit) {
        public Primary {
            followers = Sorted.copyOf(followers);
        }

        public Primary(long epoch, CopyPosition fork, long version, boolean acknowledged, boolean tampered,
                boolean prepared, SortedMap<String, Follower> followers) {
            this(epoch, fork, version, acknowledged, tampered, prepared, followers, false, 0);
        }
    }

    /// The offsets that a connected standby has flushed and applied.
    public record Follower(long flushed, long applied) {}
}
