package io.fci.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.nio.channels.ClosedChannelException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// These statuses arise only if a node dies at a particular moment, which a test cannot arrange.
class BrokenConnectionTest {
    static Stream<Status> statuses() {
        return Stream.of(Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException()),
                Status.UNKNOWN.withCause(new ClosedChannelException()),
                Status.INTERNAL.withDescription("http2 exception"),
                Status.INTERNAL.withDescription("Encountered end-of-stream mid-frame"),
                Status.INTERNAL.withDescription("Abrupt GOAWAY closed sent stream. HTTP/2 error code: INTERNAL_ERROR"),
                Status.CANCELLED.withDescription("RST_STREAM closed stream. HTTP/2 error code: CANCEL"));
    }

    @ParameterizedTest
    @MethodSource("statuses")
    void anotherNodeIsAskedAndTheWriteMayHaveBeenApplied(Status status) {
        var failure = Failure.of(status.asRuntimeException());

        assertThat(failure.worthRetrying()).isTrue();
        assertThat(failure.mayBeDone(true)).isTrue();
    }

    @Test
    void otherErrorsWithTheseCodesAreFinal() {
        assertThat(Stream.of(Status.UNKNOWN, Status.INTERNAL.withDescription("Invalid protobuf byte sequence"),
                Status.CANCELLED.withDescription("Context cancelled")))
                .noneMatch(status -> Failure.of(status.asRuntimeException()).worthRetrying());
    }
}
