package io.fci.api.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Moment;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.v1.Failure;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class OperationWriterTest {
    @Test
    void aDrainWithoutATargetSuggestsForce() {
        var failure = failure(
                MessageCode.CLAUSES.of(MessageCode.NO_DRAIN_TARGET.of("sql", MessageCode.NO_OTHER_NODE.of())));
        assertThat(failure.getMessage()).isEqualTo("sql has nowhere to go: there is no other node");
        assertThat(failure.getMetadataMap()).containsEntry("remedy", "force");
    }

    @Test
    void theTextOfAnOperatorSuggestsNothing() {
        var locked = MessageCode.HELD_BY_LOCK.of("db", "sql", MessageCode.REMARK.of("has nowhere to go"));
        assertThat(failure(locked).getMetadataMap()).containsEntry("remedy", "none");
    }

    @Test
    void theTextOfAnEarlierLevelHasNoRemedy() {
        assertThat(failure(Message.text("sql has nowhere to go")).getMetadataMap()).isEmpty();
    }

    private static Failure failure(Message why) {
        var drain = new Operation(1, Operation.Kind.DRAIN, new Operation.About.OfNode(new NodeName("n1")),
                new Operation.Trigger("", Operation.Cause.REQUESTED, Message.none()), Operation.Route.NONE,
                Operation.Course.begun(new Moment(0, 0), OptionalLong.empty()));
        return OperationWriter.write(drain.ended(new Operation.Progress.Failed(why), 0, OptionalLong.empty()))
                .getFailure();
    }
}
