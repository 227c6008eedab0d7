package io.fci.core.reconcile;

import io.fci.core.command.Command;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.HealthCheck;
import java.util.List;
import java.util.Optional;

/// What is to be done for a machine to become what is ordered, without waiting for any of it.
public sealed interface Deed {
    /// A step that begins. [Upkeep#ended] hears its number, and how it ended.
    sealed interface Begin extends Deed {
        long number();

        Step step();
    }

    /// @param starts begin with it, and are performed in this order. Each has a result of its own.
    record Open(long number, Step.Open step, List<Start> starts) implements Begin {
        public Open {
            starts = List.copyOf(starts);
        }
    }

    /// @param group without what is not to be here: a resource that was told of it would count on it
    record Start(long number, Step.Start step, GroupSpec group) implements Begin {}

    /// @param allowedMillis how long what is asked to stop may take before it is forced
    /// @param last force has been tried for so long that only the end of the machine is left, if even now something stays
    record Stop(long number, Step.Stop step, long allowedMillis, boolean last) implements Begin {}

    /// @param asks the process in this way whether it serves; empty: whether it is there at all
    record Check(long number, Step.Check step, Optional<HealthCheck> asks) implements Begin {}

    record Close(long number, Step.Close step) implements Begin {}

    /// What began under that number is not wanted any more: it is interrupted, and its end comes soon.
    record GiveUp(long number) implements Deed {}

    /// The log is told. [Upkeep#answered] hears what came of it.
    record Tell(Subject subject, Command command) implements Deed {}

    /// What the next daemon needs to go on with the resource, if this one ends. Comes before whatever else is to be done.
    ///
    /// @param memo empty: it is not online any more
    record Remember(Subject subject, long incarnation, Optional<Memo> memo) implements Deed {}

    /// For whoever reads what this node did.
    ///
    /// @param warning something is not as it should be
    record Note(String sentence, boolean warning) implements Deed {}
}
