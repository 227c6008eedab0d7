package io.fci.core.state;

import java.util.Optional;

/// What the log knows of one node's copy of replicated data.
///
/// @param dataId of a member of the set
/// @param reason why it is not a member any more
/// @param discard the data ID that an operator has ordered to be replaced
/// @param reportedAt cluster time
public record Copy(Membership membership, String dataId, Optional<Message> reason, Optional<String> discard,
        Optional<CopyReport> report, long reportedAt, CopyStanding standing) {
    public static final Copy NONE = new Copy(Membership.NONE, "", Optional.empty(), Optional.empty(),
            Optional.empty(), 0, CopyStanding.UNCONFIRMED);

    /// The names are stored.
    public enum Membership {
        NONE,
        /// Commits wait for it, but it may lack earlier ones.
        JOINING,
        /// It has every acknowledged commit.
        IN_SYNC,
        /// It may have commits that an override gave up, so only an operator may change it.
        KEPT
    }

    public boolean isMember() {
        return membership == Membership.JOINING || isInSync();
    }

    public boolean isInSync() {
        return membership == Membership.IN_SYNC;
    }

    public boolean isKept() {
        return membership == Membership.KEPT;
    }

    public Copy as(Membership next, String id) {
        return new Copy(next, id, Optional.empty(), discard, report, reportedAt, standing);
    }

    public Copy dropped(Message why) {
        return new Copy(Membership.NONE, "", Optional.of(why), discard, report, reportedAt, standing);
    }

    public Copy withDiscard(Optional<String> id) {
        return new Copy(membership, dataId, reason, id, report, reportedAt, standing);
    }

    public Copy withReport(CopyReport next, long now) {
        return new Copy(membership, dataId, reason, discard.filter(id -> next.dataId().isEmpty() || next.dataId()
                .equals(id)), Optional.of(next), now, standing);
    }

    public Copy with(CopyStanding next) {
        return new Copy(membership, dataId, reason, discard, report, reportedAt, next);
    }

    /// A copy that has not said otherwise may have saved its data.
    public FinalPosition.Persistence persistence() {
        return report.flatMap(each -> each.details().facts().persistence()).orElse(FinalPosition.Persistence.AT_STOP);
    }

    public boolean isPersistent() {
        return persistence() != FinalPosition.Persistence.NONE;
    }

    /// Whether the log still counts on the data of this asynchronous copy.
    public boolean mayBeDropped() {
        return report.isPresent() && !isKept() && (standing.isMember() || standing.isRecent());
    }
}
