package io.fci.cli.command;

import io.fci.client.Groups;
import io.fci.client.NotFoundException;
import io.fci.v1.Group;

/// The group to show after a create or an update.
final class WrittenGroup {
    private WrittenGroup() {}

    /// Reads the group again if an operation or a later write has changed it.
    ///
    /// @return a group without status if it no longer exists under its name, as may happen when a request id is repeated
    static Group latest(Groups groups, Groups.Committed committed) {
        var written = committed.group();
        if (written.hasStatus()) {
            return committed.operation().isPresent() ? groups.get(written.getName()) : written;
        }
        try {
            return groups.get(written.getName());
        } catch (NotFoundException gone) {
            return written;
        }
    }
}
