package io.fci.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.config.NodeConfig;
import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.core.Cluster;
import io.fci.core.command.Outcome;
import io.fci.core.state.NodeName;
import io.fci.transport.tls.TestCertificates;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.GroupManagementRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class TlsTest {
    private static final Duration LONG = Duration.ofDays(90);

    @TempDir
    Path data;

    private TestCertificates authority;
    private final Map<NodeName, NodeConfig.Tls> files = new HashMap<>();

    @BeforeEach
    void certificates() throws Exception {
        authority = new TestCertificates(data, "authority");
        for (var name : Lab.NAMES) {
            files.put(name, authority.issue(name.value(), name.value(), address(name), LONG));
        }
    }

    private static String address(NodeName name) {
        return "127.0.1." + name.value().charAt(1);
    }

    private Lab start() throws CannotStart {
        var lab = new Lab(data, 20_000, Cluster::apply, files);
        lab.startAll();
        return lab;
    }

    private static void decide(Lab lab, String group) {
        for (var name : Lab.NAMES) {
            assertThat(Asking.untilAnswered(() -> lab.node(name), Asking.create(group + "-on-" + name)))
                    .isInstanceOf(Outcome.Accepted.class);
        }
    }

    /// Over the Raft ports and over the forwarding stream alike.
    @Test
    void aClusterWithMutualTlsDecides() throws Exception {
        try (var lab = start()) {
            decide(lab, "a");
            assertThat(lab.fatal).isEmpty();
        }
    }

    /// All get certificates of another authority while they run, and each port and connection uses them: nothing of the old authority
    /// is believed any more when a node comes back.
    @Test
    void renewedCertificatesAreUsedInBothDirectionsWithoutARestart() throws Exception {
        try (var lab = start()) {
            decide(lab, "a");
            var next = new TestCertificates(data, "next");
            for (var name : Lab.NAMES) {
                replace(files.get(name), next.issue("next-" + name, name.value(), address(name), LONG));
            }
            for (var name : Lab.NAMES) {
                lab.lookAtCertificates(name);
            }
            var back = lab.follower();
            lab.kill(back);
            lab.start(back);
            decide(lab, "b");
            assertThat(lab.fatal).isEmpty();
        }
    }

    private static void replace(NodeConfig.Tls old, NodeConfig.Tls with) throws IOException {
        Files.copy(with.ca(), old.ca(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(with.certificate(), old.certificate(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(with.key(), old.key(), StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void theRaftPortIsForNodesAndForWhatTheySayToEachOther() throws Exception {
        try (var lab = start()) {
            var person = authority.issue("anna");
            var namesake = authority.issue("namesake", "n2", "127.0.0.1", LONG);
            assertThat(vote(lab, person)).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(vote(lab, namesake)).as("called like a node").isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(administer(lab, person)).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(administer(lab, files.get(new NodeName("n2")))).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(vote(lab, files.get(new NodeName("n2")))).as("an empty request of a node is looked at")
                    .isNotEqualTo(Status.Code.PERMISSION_DENIED);
            decide(lab, "a");
        }
    }

    private static Status.Code vote(Lab lab, NodeConfig.Tls own) throws Exception {
        return code(lab, own, channel -> RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                .requestVote(RequestVoteRequestProto.getDefaultInstance()));
    }

    private static Status.Code administer(Lab lab, NodeConfig.Tls own) throws Exception {
        return code(lab, own, channel -> AdminProtocolServiceGrpc.newBlockingStub(channel)
                .groupManagement(GroupManagementRequestProto.getDefaultInstance()));
    }

    private interface Call {
        void over(ManagedChannel channel);
    }

    private static Status.Code code(Lab lab, NodeConfig.Tls own, Call call) throws Exception {
        var port = lab.config(new NodeName("n1")).ports().raft();
        var channel = NettyChannelBuilder.forAddress(new InetSocketAddress("127.0.1.1", port))
                .sslContext(GrpcSslContexts.forClient().trustManager(own.ca().toFile())
                        .keyManager(own.certificate().toFile(), own.key().toFile()).build())
                .build();
        try {
            call.over(channel);
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        } finally {
            channel.shutdownNow();
        }
    }
}
