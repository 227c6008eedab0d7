package io.fci.guard.protocol;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The guard's answer to a [HandsRequest].
public sealed interface HandsAnswer {
    record Done() implements HandsAnswer {}

    record Spawned(long pid) implements HandsAnswer {}

    /// The answers to the steps of a [HandsRequest.OpenAndStart] that were attempted. Only the last can be a refusal.
    record Steps(List<Step> steps) implements HandsAnswer {
        public Steps {
            steps = List.copyOf(steps);
        }
    }

    /// @param millis how long the step took, including its wait for a thread
    record Step(HandsAnswer answer, long millis) {}

    record Checked(boolean present) implements HandsAnswer {}

    /// Where a node sees an address, as hardware addresses like `02:00:00:00:00:01`.
    ///
    /// @param answers who answers for it on the wire; empty: nobody does
    /// @param remembered where the kernel would send packets for it; empty: it would ask first
    record Seen(Optional<String> answers, Optional<String> remembered) implements HandsAnswer {}

    /// How a program ended that looked whether a resource is well: by `signal` when that is not 0, else with `status`.
    ///
    /// @param late it was ended, because its time was up
    record Examined(int status, int signal, boolean late, String said) implements HandsAnswer {}

    /// What the program of a resource says of itself.
    ///
    /// @param well it is ready, and said lately that it lives if it has to
    record Said(boolean well, String words) implements HandsAnswer {}

    /// The lease under which it runs ends so long after the question was handled, if it is not prolonged.
    record Left(long nanos) implements HandsAnswer {}

    /// @param open ownerships that have a place here
    /// @param more there are others; ask again
    record TakenOver(List<Claim> open, List<Kept> kept, boolean more) implements HandsAnswer {
        public TakenOver {
            open = List.copyOf(open);
            kept = List.copyOf(kept);
        }
    }

    /// Nothing was done, or it was undone. `facts`: the words of the sentence, for programs.
    record Refused(HandsReason reason, String sentence, Map<String, String> facts) implements HandsAnswer {
        public Refused {
            facts = java.util.Collections.unmodifiableSortedMap(new TreeMap<>(facts));
        }
    }
}
