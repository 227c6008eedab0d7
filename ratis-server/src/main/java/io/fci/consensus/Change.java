package io.fci.consensus;

import io.fci.core.command.Applied;
import io.fci.core.command.AppliedRequest;
import io.fci.core.state.Event;
import io.fci.core.state.EventCode;
import io.fci.core.state.State;
import java.util.List;
import java.util.Set;

/// What happened to the state of this node.
public sealed interface Change {
    State after();

    /// Whether one of these events may have happened.
    default boolean includes(Set<EventCode> codes) {
        return !(this instanceof Advanced advanced)
                || advanced.events().stream().anyMatch(event -> codes.stream().anyMatch(event::is));
    }

    /// One entry was applied.
    record Advanced(State before, State after, List<Event> events, List<AppliedRequest> requests) implements Change {
        public Advanced(State before, Applied applied) {
            this(before, applied.state(), applied.events(), applied.requests());
        }
    }

    /// The state was replaced as a whole, from a snapshot or at the start of following: what lies between is not known.
    record Restored(State after) implements Change {}
}
