package io.fci.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.fci.api.ContractTest;
import io.fci.api.TestNode;
import io.fci.client.FciClient;
import io.fci.core.state.NodeName;
import io.fci.v1.Group;
import io.fci.v1.GroupSpec;
import io.fci.v1.ResponseHeader;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Sends every RPC of `unsettled-calls.txt` and every command of `unsettled-commands.txt` to a node that lacks an
/// acknowledged change.
class UnsettledNodeTest {
    /// Beyond the limits of a node, so that its refusal does not race with the deadline.
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    enum Condition {
        BOOTING, CUT_OFF, CATCHING_UP
    }

    private record Row(String rpc, boolean local, String request) {}

    /// @param revision of a response; negative for a refusal
    /// @param reason of a refusal; empty if it has none
    private record Reply(long revision, Status.Code code, String reason) {}

    static List<String> table(String name) {
        try (var table = UnsettledNodeTest.class.getResourceAsStream("/" + name)) {
            return new String(table.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> !line.startsWith("#")).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Row> rows() {
        return table("unsettled-calls.txt").stream().map(line -> (line + " ").split(" +", 3))
                .map(parts -> new Row(parts[0], parts[1].equals("local"), parts[2])).toList();
    }

    @Test
    void theTableHasEveryRpc() {
        assertThat(rows().stream().map(Row::rpc).distinct()).containsExactlyInAnyOrderElementsOf(
                ContractTest.methods().map(Descriptors.MethodDescriptor::getName).toList());
    }

    @Test
    void theTableHasEveryCommand() {
        assertThat(UnsettledCommands.missing()).isEmpty();
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void everyCallIsRightOrRefusedWithAReason(Condition condition, @TempDir Path data) throws IOException {
        try (var cluster = new FaultyCluster(data)) {
            cluster.start();
            var leader = cluster.leader();
            var node = FaultyCluster.others(leader).getFirst();
            var client = cluster.client(FaultyCluster.others(node), FaultyCluster.TIMEOUT, FaultyCluster.TIMEOUT, 1)
                    .fci();
            create(client, "early");
            createReplicated(client);
            unsettle(cluster, node, condition);
            // A stalled node has applied the entry at which it stalls.
            create(client, "stall");
            long revision = create(client, "late");
            if (condition == Condition.CUT_OFF) {
                // Until then, the node cannot tell the partition from an election.
                var watch = new Row("Watch", false, "");
                cluster.await("the node notices the partition",
                        () -> ask(cluster, node, List.of(watch), revision, false).getFirst().revision() < 0);
            }
            var rows = rows();
            var settled = ask(cluster, leader, rows, revision, true);
            Files.writeString(data.resolve("late.yaml"),
                    "{name: late, spec: {resources: [{id: app, process: {command: [/bin/app]}}]}}");
            var unsettled = ask(cluster, node, rows, revision, false);
            var wrong = new ArrayList<>(UnsettledCommands.wrong(cluster.api(node), data));
            for (int i = 0; i < rows.size(); i++) {
                if (!isRight(rows.get(i), unsettled.get(i), settled.get(i), revision)) {
                    wrong.add(rows.get(i) + ": " + unsettled.get(i) + "; a settled node: " + settled.get(i));
                }
            }
            assertThat(wrong).as("with revision %d acknowledged", revision).isEmpty();
        }
    }

    private static void unsettle(FaultyCluster cluster, NodeName node, Condition condition) {
        switch (condition) {
            case BOOTING -> {
                var boot = cluster.kill(List.of(node));
                cluster.partition(node);
                boot.run();
            }
            case CUT_OFF -> cluster.partition(node);
            case CATCHING_UP -> cluster.stallApplying(node);
        }
    }

    private static long create(FciClient client, String name) {
        var group = Group.newBuilder().setName(name);
        group.getSpecBuilder().setDesiredState(GroupSpec.DesiredState.DESIRED_STATE_OFFLINE).addResourcesBuilder()
                .setId("app").getProcessBuilder().addCommand("/bin/app");
        return client.groups().create(group.build()).revision();
    }

    private static void createReplicated(FciClient client) {
        var group = Group.newBuilder().setName("replicated");
        var spec = group.getSpecBuilder().setDesiredState(GroupSpec.DesiredState.DESIRED_STATE_OFFLINE);
        spec.getReplicationBuilder().setDataFrom("n1");
        spec.addResourcesBuilder().setId("db").getReplicatedBuilder().addDriver("/bin/driver").getProcessBuilder()
                .addCommand("/bin/db");
        client.groups().create(group.build());
    }

    private static boolean isRight(Row row, Reply reply, Reply settled, long acknowledged) {
        if (row.local()) {
            return reply.code() == Status.Code.OK;
        }
        // A malformed row would be refused before the node's state matters.
        if (settled.code() == Status.Code.INVALID_ARGUMENT && !row.rpc().equals("DescribeOcfAgent")) {
            return false;
        }
        return reply.code() == Status.Code.OK
                ? reply.revision() >= acknowledged
                : !reply.reason().isEmpty() && (reply.code() == Status.Code.UNAVAILABLE || reply.equals(settled));
    }

    private static List<Reply> ask(FaultyCluster cluster, NodeName node, List<Row> rows, long revision,
            boolean dryRun) {
        var channel = NettyChannelBuilder.forAddress(cluster.api(node)).usePlaintext().build();
        try {
            return rows.stream()
                    .gather(Gatherers.mapConcurrent(rows.size(), row -> ask(channel, row, revision, dryRun)))
                    .toList();
        } finally {
            channel.shutdownNow();
        }
    }

    /// Reads the first message of the response.
    private static Reply ask(ManagedChannel channel, Row row, long revision, boolean dryRun) {
        var rpc = ContractTest.methods().filter(each -> each.getName().equals(row.rpc())).findFirst().orElseThrow();
        var method = MethodDescriptor
                .newBuilder(ProtoUtils.<Message>marshaller(DynamicMessage.getDefaultInstance(rpc.getInputType())),
                        ProtoUtils.<Message>marshaller(DynamicMessage.getDefaultInstance(rpc.getOutputType())))
                .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                .setFullMethodName(rpc.getService().getFullName() + "/" + rpc.getName()).build();
        var request = DynamicMessage.newBuilder(rpc.getInputType());
        try {
            TextFormat.merge(row.request().replace("REVISION", Long.toString(revision))
                    + (dryRun && rpc.getInputType().findFieldByName("validate_only") != null
                            ? " validate_only: true"
                            : ""),
                    request);
            var response = ClientCalls.blockingServerStreamingCall(channel, method,
                    CallOptions.DEFAULT.withDeadlineAfter(DEADLINE.toMillis(), TimeUnit.MILLISECONDS), request.build())
                    .next();
            var header = (Message) response.getField(rpc.getOutputType().findFieldByName("header"));
            return new Reply(ResponseHeader.parseFrom(header.toByteString()).getRevision(), Status.Code.OK, "");
        } catch (StatusRuntimeException e) {
            var details = StatusProto.fromThrowable(e);
            return new Reply(-1, e.getStatus().getCode(),
                    details == null || details.getDetailsCount() == 0 ? "" : TestNode.reason(e));
        } catch (TextFormat.ParseException | InvalidProtocolBufferException e) {
            throw new AssertionError(row.toString(), e);
        }
    }
}
