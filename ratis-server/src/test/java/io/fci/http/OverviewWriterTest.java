package io.fci.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Values;
import io.fci.api.TestNode;
import io.fci.api.access.Redaction;
import io.fci.api.call.Caller;
import io.fci.api.codec.ClusterHealthWriter;
import io.fci.api.codec.EventWriter;
import io.fci.api.codec.GroupWriter;
import io.fci.api.codec.NodeWriter;
import io.fci.consensus.Change;
import io.fci.core.ScenarioChanges;
import io.fci.core.health.ObservedHealth;
import io.fci.core.state.Access.Role;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.v1.ResponseHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The overview against what the API tells a viewer.
@Tag("thorough")
class OverviewWriterTest {
    private static final List<String> NODE_FIELDS = List.of("name", "spec.clientAddress", "spec.raftRole",
            "spec.drained", "spec.drainReason", "spec.witness", "status.state", "status.since", "status.profile",
            "status.concerns", "status.downReason", "status.networks", "status.fencingProgress", "status.pendingRole",
            "status.fencingDevices.id", "status.fencingDevices.failure.message", "status.drain.initiator",
            "status.drain.movedGroups", "status.drain.failure", "status.maintenance.by", "status.maintenance.until",
            "status.maintenance.reason");
    private static final List<String> GROUP_FIELDS = List.of("name", "labels", "spec.description", "status.state",
            "status.owner", "status.standbyNodes", "status.instance.networkName", "status.lastChange.kind",
            "status.lastChange.createTime", "status.lastChange.outage", "status.failure.message", "status.probeWait",
            "status.maintenance.by", "status.maintenance.until", "status.warnings.node", "status.warnings.resource",
            "status.warnings.message", "status.warnings.blocksStart", "status.resources.ended",
            "status.requirementWarning", "status.instance.aliases");
    private static final List<String> HEALTH_FIELDS = List.of("verdict", "severity", "problems.code",
            "problems.severity", "problems.subject", "problems.startTime", "problems.message", "problems.remedy");
    private static final List<String> EVENT_FIELDS = List.of("name", "time", "severity", "reason", "subject",
            "message", "cause", "author");

    /// Most messages recur in many states, and each conversion is slow.
    private final Map<Message, Value> asJson = new HashMap<>();

    @Test
    @Timeout(180)
    void agreesWithTheApiInEveryStateOfTheScenarios() throws IOException {
        var states = ScenarioChanges.ofAllFiles().values().stream().flatMap(List::stream).map(Change.Advanced::after)
                .toList();
        assertThat(states).hasSizeGreaterThan(500);
        for (var state : states) {
            var overview = overviewOf(state);
            compare(overview, "nodes", NODE_FIELDS,
                    state.nodes().values().stream().map(node -> NodeWriter.write(state, node, Optional.empty())));
            compare(overview, "groups", GROUP_FIELDS,
                    state.groups().withoutChildren().map(group -> GroupWriter.write(state, group)));
            compare(overview, "health", HEALTH_FIELDS, Stream.of(ClusterHealthWriter.write(ObservedHealth.of(state))));
            compare(overview, "events", EVENT_FIELDS,
                    state.events().reversed().values().stream().limit(10).map(EventWriter::write));
        }
    }

    @Test
    void aLargeClusterComesInSmallChunks() throws IOException {
        var state = ScenarioChanges.of(Stream.concat(Stream.of("nodes n1 n2 n3", "up n1 n2 n3"),
                IntStream.range(0, 1_000).mapToObj(i -> "group g" + i + " resources app offline")).toList()).getLast()
                .after();

        assertThat(select(overviewOf(state), "groups.name")).hasSize(1_000).doesNotHaveDuplicates();
    }

    @Test
    void textCannotLeaveAString() throws IOException {
        var text = "a\"},\\\n\0\u001fä😀";
        var json = new JsonText().open('{').name(text).string(text).close('}').take();

        assertThat(parse(json).getStructValue().getFieldsOrThrow(text).getStringValue()).isEqualTo(text);
    }

    private void compare(Value overview, String list, List<String> fields, Stream<? extends Message> api)
            throws IOException {
        var expected = new ArrayList<Value>();
        for (var message : api.toList()) {
            if (!asJson.containsKey(message)) {
                asJson.put(message, parse(JsonReplies.line(Redaction.forRole(Role.VIEWER, message))));
            }
            expected.add(asJson.get(message));
        }
        var actual = select(overview, list);
        assertThat(actual).hasSameSizeAs(expected);
        for (int i = 0; i < expected.size(); i++) {
            boolean offline = select(expected.get(i), "status.state").contains(Values.of("STATE_OFFLINE"));
            for (var field : fields) {
                if (offline && field.equals("status.standbyNodes")) {
                    continue;
                }
                assertThat(select(actual.get(i), field)).as(field).isEqualTo(select(expected.get(i), field));
            }
        }
    }

    /// The values at a path, through any lists.
    private static List<Value> select(Value root, String path) {
        var values = List.of(root);
        for (var name : path.split("\\.", -1)) {
            values = values.stream()
                    .flatMap(value -> Stream.ofNullable(value.getStructValue().getFieldsMap().get(name)))
                    .flatMap(value -> value.hasListValue()
                            ? value.getListValue().getValuesList().stream()
                            : Stream.of(value))
                    .toList();
        }
        return values;
    }

    private static Value overviewOf(State state) throws InvalidProtocolBufferException {
        var writer = new OverviewWriter(state, ResponseHeader.getDefaultInstance(),
                ClusterHealthWriter.write(ObservedHealth.of(state)),
                new LoginEndpoints.Session(Caller.ANONYMOUS, TestNode.config("127.0.0.1", 0, Optional.empty()),
                        Optional.empty(), Sorted.empty()));
        var bytes = new ByteArrayOutputStream();
        while (!writer.isFinished()) {
            var chunk = writer.nextChunk();
            assertThat(chunk).hasSizeLessThan(32 << 10);
            bytes.writeBytes(chunk);
        }
        return parse(bytes.toByteArray());
    }

    private static Value parse(byte[] json) throws InvalidProtocolBufferException {
        var struct = Struct.newBuilder();
        JsonFormat.parser().merge(new String(json, StandardCharsets.UTF_8), struct);
        return Values.of(struct.build());
    }
}
