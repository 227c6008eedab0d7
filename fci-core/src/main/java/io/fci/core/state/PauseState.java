package io.fci.core.state;

import java.util.Optional;

/// Whether a node takes groups, as persons want it. It survives every restart of the node.
public sealed interface PauseState {
    /// It does.
    ///
    /// @param revision at which it was resumed last; 0: it was never paused
    /// @param since the same in cluster time, milliseconds
    record Open(long revision, long since) implements PauseState {
        public static final Open ALWAYS = new Open(0, 0);
    }

    /// It takes none; what it owns stays, and stops where it stops.
    ///
    /// @param reason why, for people; may be empty
    /// @param by who asked; may be empty
    /// @param since cluster time in milliseconds
    /// @param drain moving away what it owns; empty: what it owns stays
    /// @param shutdown the node paused itself to shut down; false below [Feature#TYPED_NODE_STATUS]
    /// @param untilReboot the node resumes itself after its next boot
    /// @param untilRejoin the node drains itself to replace a refused incarnation, and the log resumes it afterwards
    record Paused(String reason, String by, long since, long sinceWall, Optional<Drain> drain, boolean shutdown,
            boolean untilReboot, boolean untilRejoin)
            implements
                PauseState {
        public Paused asShutdown() {
            return new Paused(reason, by, since, sinceWall, drain, true, untilReboot, untilRejoin);
        }

        public Paused withDrain(Drain next) {
            return new Paused(reason, by, since, sinceWall, Optional.of(next), shutdown, untilReboot, untilRejoin);
        }

        /// "by anna: kernel update", to follow "it is paused".
        public Message words() {
            return MessageCode.SEQUENCE.of(by.isEmpty() ? Message.none() : MessageCode.BY.of(by),
                    reason.isEmpty() ? Message.none() : MessageCode.DETAIL.of(reason));
        }
    }

    default Optional<Paused> paused() {
        return this instanceof Paused p ? Optional.of(p) : Optional.empty();
    }

    default boolean endsWithReboot() {
        return paused().filter(Paused::untilReboot).isPresent();
    }

    default boolean endsWithRejoin() {
        return paused().filter(Paused::untilRejoin).isPresent();
    }

    /// The drain that is still under way.
    default Optional<Drain> draining() {
        return paused().flatMap(Paused::drain).filter(Drain::isRunning);
    }
}
