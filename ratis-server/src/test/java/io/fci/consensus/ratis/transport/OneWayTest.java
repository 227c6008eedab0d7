package io.fci.consensus.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.NodeName;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class OneWayTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");

    private final TreeSet<NodeName> answers = new TreeSet<>();
    private boolean leads = true;
    private final OneWay oneWay = new OneWay(() -> leads, () -> new TreeSet<>(answers));

    @Test
    void whoSaysItTwiceInARowIsBelieved() {
        answers.addAll(List.of(A, B));
        oneWay.run();
        assertThat(oneWay.known()).as("a moment").isEmpty();
        answers.remove(A);
        oneWay.run();
        assertThat(oneWay.known()).containsExactly(B);
        answers.clear();
        oneWay.run();
        assertThat(oneWay.known()).isEmpty();
    }

    @Test
    void whoDoesNotLeadNeedsNoAnswers() {
        answers.add(A);
        oneWay.run();
        oneWay.run();
        leads = false;
        oneWay.run();
        assertThat(oneWay.known()).isEmpty();
    }
}
