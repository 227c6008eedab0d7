package io.fci.acceptance.bench;

import io.fci.client.FciClient;
import io.fci.v1.Group;

/// A write is `UpdateGroup`.
record FciStore(FciClient client) implements Store {
    @Override
    public void create(Group group) {
        client.groups().create(group);
    }

    @Override
    public void write(Group group) {
        client.groups().update(group);
    }

    @Override
    public long version(String name) {
        return client.groups().get(name).getMeta().getGeneration();
    }

    @Override
    public void close() {
        client.close();
    }
}
