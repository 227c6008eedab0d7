package io.fci.core.command;

import io.fci.core.state.GroupName;
import io.fci.core.state.Receipt;
import java.util.Optional;
import java.util.OptionalLong;

/// The answer to one command.
public sealed interface Outcome {
    /// @param revision at which it took effect; for a command that changed nothing, the revision it saw
    /// @param group the group it was about
    /// @param operation to follow, if something has to be started, stopped or moved
    /// @param receipt empty before feature level 3, and for commands that need none
    record Accepted(long revision, Optional<GroupName> group, OptionalLong operation, Optional<Receipt> receipt)
            implements
                Outcome {
        public Accepted(long revision, Optional<GroupName> group, OptionalLong operation) {
            this(revision, group, operation, Optional.empty());
        }
    }

    record Refused(Refusal refusal) implements Outcome {}
}
