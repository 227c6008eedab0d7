package io.fci.testkit;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterProperty;

/// Sets each string field of each request in turn to a long, repetitive text, which can overflow the stack in a regular
/// expression. The API has to accept it, or refuse it with a reason.
@Tag("thorough")
class LongInputPropertyTest {
    private static final Metadata.Key<String> REASON = Metadata.Key.of("fci-reason", Metadata.ASCII_STRING_MARSHALLER);
    /// It would run a program or call a webhook.
    private static final String EXCLUDED = "TestNotificationTarget";

    private final TestCluster cluster = TestCluster.builder().nodes(1).start();
    private final ManagedChannel channel = Grpc
            .newChannelBuilder(cluster.endpoint("n1"), InsecureChannelCredentials.create()).build();

    @AfterProperty
    void close() {
        channel.shutdownNow();
        cluster.close();
    }

    @Example
    void aPathOfManyComponentsIsValid() throws IOException {
        assertThat(acceptingFields("/a".repeat(2_040))).contains("data_directory", "working_directory", "command");
    }

    @Property(tries = 12, shrinking = ShrinkingMode.OFF)
    void noTextCausesAnInternalError(@ForAll("texts") String text) throws IOException {
        assertThat(acceptingFields(text)).isNotEmpty();
    }

    @Provide
    Arbitrary<String> texts() {
        return Combinators.combine(Arbitraries.of("", "/", "groups/", "http://", "host "),
                Arbitraries.of("a", "1", "/a", "a.", "a-", "a,", "a ", "0:", "a=b,", "(", "[a] or ", "%2F", "\\", "é"),
                Arbitraries.of(63, 253, 1_024, 4_096, 16_000, 100_000), Arbitraries.of("", "!", "\n"))
                .as((start, unit, length, end) -> (start + unit.repeat(length)).substring(0, length - end.length())
                        + end);
    }

    private Set<String> acceptingFields(String text) throws IOException {
        var accepting = new TreeSet<String>();
        if (cluster.client().groups().list().isEmpty()) {
            cluster.client().groups().create(Service.orders().toGroup());
        }
        for (var method : RequestVariants.methods()) {
            if (!method.getName().equals(EXCLUDED)) {
                RequestVariants.forEach(method, text, (field, request) -> {
                    if (accepts(method, field, request)) {
                        accepting.add(field.substring(field.lastIndexOf('.') + 1));
                    }
                });
            }
        }
        return accepting;
    }

    private boolean accepts(Descriptors.MethodDescriptor method, String field, Message request) {
        var call = MethodDescriptor.newBuilder(ProtoUtils.marshaller(request),
                ProtoUtils.marshaller(Empty.getDefaultInstance())).setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                .setFullMethodName(method.getService().getFullName() + "/" + method.getName()).build();
        var started = channel.newCall(call, CallOptions.DEFAULT.withDeadlineAfter(scaled(30), TimeUnit.SECONDS));
        try {
            return ClientCalls.blockingServerStreamingCall(started, request).hasNext();
        } catch (StatusRuntimeException e) {
            assertThat(e.getTrailers().get(REASON)).as("%s%s: %s", method.getName(), field, e.getStatus())
                    .isNotNull().isNotEqualTo("INTERNAL");
            return false;
        } finally {
            started.cancel("the first answer is enough", null);
        }
    }
}
