package io.fci.api.service;

import io.fci.guard.protocol.LeaseHealth;
import io.fci.guard.protocol.ToDaemon;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// What the guard of the answering node knows of its lease.
public interface OwnLease {
    /// Of a node without a guard.
    OwnLease NONE = new OwnLease() {
        @Override
        public Optional<LeaseHealth> health() {
            return Optional.empty();
        }

        @Override
        public Optional<Duration> left(long incarnation, String group, long epoch) {
            return Optional.empty();
        }
    };

    /// About a second ago; empty: the guard has not said.
    Optional<LeaseHealth> health();

    /// Present while the lease is suspended.
    default Optional<ToDaemon.Suspended> suspension() {
        return Optional.empty();
    }

    /// The voters that have not answered the guard lately. Empty if that is not known.
    default List<String> unreachable() {
        return List.of();
    }

    /// How long what runs for this ownership may still act, counted from when this was called; empty: it may not, or nobody
    /// can tell.
    Optional<Duration> left(long incarnation, String group, long epoch);
}
