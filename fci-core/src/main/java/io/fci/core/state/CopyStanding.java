package io.fci.core.state;

/// How recent the data of an asynchronous copy is. It is stored apart from the in-sync set, because an update can make
/// the group synchronous.
///
/// @param term in which it was last intact; 0 if that is unknown
/// @param dataId that it had then; may be empty
public record CopyStanding(Level level, long term, String dataId) {
    /// A standby that is further behind is no member.
    public static final long MAX_LAG_MILLIS = 10_000;
    public static final CopyStanding UNCONFIRMED = new CopyStanding(Level.UNCONFIRMED, 0, "");

    /// The names are stored.
    public enum Level {
        /// A member that no primary has judged yet, as after an upgrade.
        UNCONFIRMED,
        /// A member that streams from the last primary, or is that primary, and has lost nothing since.
        INTACT,
        /// A member that may have lost data, for example in a restart.
        MEMBER,
        /// It was intact under the previous primary, and has not caught up with this one yet.
        REJOINING,
        BEHIND,
        EMPTY
    }

    public boolean isIntact() {
        return level == Level.INTACT;
    }

    /// Whether it may have the last writes.
    public boolean isMember() {
        return level == Level.UNCONFIRMED || level == Level.INTACT || level == Level.MEMBER;
    }

    /// Whether it may serve reads. A change of the primary alone must not move the readers.
    public boolean isRecent() {
        return level == Level.UNCONFIRMED || level == Level.INTACT || level == Level.REJOINING;
    }

    public CopyStanding at(Level next) {
        return new CopyStanding(next, term, dataId);
    }
}
