package io.fci.node.copy;

import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.CopyStatus;
import io.fci.core.state.GroupName;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The daemon's connection to the process of one copy. The test kit replaces the socket behind it.
public interface CopyLink extends AutoCloseable {
    interface Receiver {
        void connected(boolean connected);

        void received(CopyStatus status);
    }

    interface Factory {
        /// @param users the names or IDs of the users that may connect
        CopyLink create(GroupName group, Supplier<List<String>> users, Receiver receiver);
    }

    /// Listens for each copy on a socket in the directory.
    static Factory socketsIn(Path directory, Consumer<Throwable> fatal) {
        return (group, users, receiver) -> new CopyListener(directory, group, users, receiver, fatal);
    }

    /// The variables with which the process finds this link.
    Map<String, String> environment();

    void start();

    void send(CopyGoal goal);

    @Override
    void close();
}
