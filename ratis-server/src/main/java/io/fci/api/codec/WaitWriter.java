package io.fci.api.codec;

import io.fci.core.explain.Waits;
import io.fci.core.state.Ownership.Waiting;
import io.fci.core.state.State;
import io.fci.core.state.Takeover;
import io.fci.v1.Failure;
import io.fci.v1.Suggestion;
import io.fci.v1.Wait;

/// What a group waits for, as the API shows it.
final class WaitWriter {
    private WaitWriter() {}

    static Wait write(Waiting waiting) {
        return Wait.newBuilder()
                .setTakeover(SpecWriter.write(waiting.takeover()))
                .setNode(ApiNames.of(waiting.node()))
                .addAllOtherNodes(waiting.nodes().stream().skip(1).map(ApiNames::of).toList())
                .setIncarnation(waiting.incarnation())
                .setSince(Timestamps.of(waiting.sinceWall()))
                .build();
    }

    static Failure failure(State state, Waiting waiting) {
        var fence = waiting.takeover() == Takeover.LEASE_AND_FENCE;
        return OperationWriter.failure(fence ? "WAITS_FOR_FENCING" : "WAITS_FOR_OPERATOR",
                Waits.sentence(state, waiting))
                .toBuilder()
                .putMetadata("node", waiting.node().value())
                .addSuggestions(Suggestion.newBuilder()
                        .setText("if you have verified that " + waiting.node() + " is off")
                        .setCommand("fci node confirm-down " + waiting.node()))
                .build();
    }
}
