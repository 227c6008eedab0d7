package io.fci.acceptance.bench;

import io.fci.v1.Group;

/// A connection to one member of a replicated store. Any thread may use it.
sealed interface Store extends AutoCloseable permits FciStore, EtcdStore {
    void create(Group group);

    /// Returns when the change is committed.
    void write(Group group);

    /// A number that grows by one with each committed change of that group, read linearizably.
    long version(String name);

    @Override
    void close();
}
