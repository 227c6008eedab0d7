package io.fci.core.state;

import java.util.Optional;

/// What a copy last reported. Its lag changes all the time, so the log does not have it.
///
/// @param epoch with `attempt`, the start of the child that it is about
/// @param run changes whenever the server restarts or is demoted
/// @param dataId empty without usable data
/// @param offer present while the copy is a standby without an upstream
public record CopyReport(long epoch, int attempt, String run, Phase phase, String dataId, Optional<Offer> offer,
        Details details) {
    public static final int MAX_TEXT = 300;
    /// A promotion replays the backlog first, while clients wait.
    public static final long MAX_BACKLOG_BYTES = 256L << 20;

    /// The names are stored.
    public enum Phase {
        EMPTY, STARTING, STANDBY, REWINDING, CLONING, PRIMARY, STOPPED
    }

    /// The result of a synced write to the copy's data volume. The names are stored.
    public enum Volume {
        /// Also of a copy that has no probe.
        WORKS, STALLED, FAILS, FULL
    }

    /// @param highestTerm that the copy has heard of; after a recovery it may exceed the term in the log
    public record Offer(CopyPosition position, long highestTerm) {}

    /// @param port where other copies reach it; 0 if its driver knows that itself
    /// @param backlogBytes received but not applied, if that exceeds [#MAX_BACKLOG_BYTES]; else 0
    /// @param commitsWait a primary's commits have waited for longer than the standby timeout
    /// @param configuration a digest of the user's configuration files; may be empty
    /// @param note for operators
    /// @param catchingUp a standby does not stream from the primary, or an empty copy is about to clone it
    /// @param end of the last term in which this process was an asynchronous primary; unknown until its demotion
    public record Details(int port, long backlogBytes, boolean commitsWait, String configuration, String note,
            boolean catchingUp, Optional<FinalPosition> end, Volume volume, CopyFacts facts) {
        public static final Details NONE = new Details(0, 0, false, "", "");

        public Details(int port, long backlogBytes, boolean commitsWait, String configuration, String note) {
            this(port, backlogBytes, commitsWait, configuration, note, false, Optional.empty(), Volume.WORKS,
                    CopyFacts.NONE);
        }

        public Details with(Volume next) {
            return new Details(port, backlogBytes, commitsWait, configuration, note, catchingUp, end, next, facts);
        }

        public Details with(CopyFacts next) {
            return new Details(port, backlogBytes, commitsWait, configuration, note, catchingUp, end, volume, next);
        }

        /// Whether the server is alive, but its host cannot take more data.
        public boolean cannotStore() {
            return facts.has(CopyFacts.Fault.CANNOT_STORE) || ((volume == Volume.FAILS || volume == Volume.FULL)
                    && !facts.persistence().equals(Optional.of(FinalPosition.Persistence.NONE)));
        }

        /// Whether it would be a worse primary than a copy that works.
        public boolean isImpaired() {
            return volume == Volume.STALLED || cannotStore() || facts.has(CopyFacts.Fault.CERTIFICATE_REJECTED)
                    || facts.has(CopyFacts.Fault.DATA_UNREADABLE);
        }
    }

    /// The report of a copy whose promotion has reached the log first.
    public CopyReport promoted() {
        return phase == Phase.STANDBY
                ? new CopyReport(epoch, attempt, run, Phase.PRIMARY, dataId, Optional.empty(), details)
                : this;
    }

    /// The report of an asynchronous copy that has a primary to follow. It may receive writes at any time, so it claims
    /// neither a position nor that it stays empty.
    public CopyReport following() {
        return offer.isEmpty() && phase != Phase.EMPTY
                ? this
                : new CopyReport(epoch, attempt, run, phase, dataId, Optional.empty(),
                        new Details(details.port, details.backlogBytes, details.commitsWait, details.configuration,
                                details.note, true, details.end, details.volume, details.facts));
    }
}
