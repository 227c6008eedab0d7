package io.fci.http;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.api.ApiServer;
import io.fci.api.TestNode;
import io.fci.api.service.OwnLease;
import io.fci.api.validation.AddressProbe;
import io.fci.api.validation.FencingCheck;
import io.fci.api.validation.LackProbe;
import io.fci.config.NodeConfig;
import io.fci.config.NodeConfig.Tls;
import io.fci.consensus.FakeJournal;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.state.Access.Role;
import io.fci.core.state.Feature;
import io.fci.core.state.GroupName;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceName;
import io.fci.core.state.State;
import io.fci.guard.protocol.LeaseHealth;
import io.fci.proto.journal.AuditProto.AuditRecord;
import io.fci.resource.logs.Outputs;
import io.fci.resource.logs.Printed;
import io.fci.time.SystemClock;
import io.fci.transport.tls.Credentials;
import io.fci.v1.CreateGroupRequest;
import io.fci.v1.CreateLoginLinkRequest;
import io.fci.v1.CreateLoginLinkResponse;
import io.fci.v1.DashboardServiceGrpc;
import io.fci.v1.GroupServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;

/// A real API server and HTTP listener on loopback, over a journal in memory, as a cluster of one node.
final class HttpTestNode implements AutoCloseable {
    static final String SECRET = "hunter2";
    static final int LARGE_BYTES = 20 << 20;
    static final Duration TIMEOUT = Duration.ofSeconds(45);

    final FakeJournal journal = new FakeJournal(new NodeName("n1"), State.EMPTY.atLevel(Feature.NEWEST));
    final Optional<Credentials> credentials;
    final HttpService service;
    final List<AuditRecord> audited = new CopyOnWriteArrayList<>();
    /// What the guard answers.
    volatile Optional<Duration> leaseLeft = Optional.of(Duration.ofMinutes(1));
    private final Optional<Tls> tls;
    private final ApiServer server;
    private final List<Runnable> cleanup = new ArrayList<>();
    private final ManagedChannel ownChannel;
    private String url = "";

    HttpTestNode(Path data, Optional<Tls> tls, OptionalInt port, HttpLimits limits) throws Exception {
        this.tls = tls;
        var usual = TestNode.config("127.0.0.1", 0, tls);
        var config = new NodeConfig(usual.identity(), new NodeConfig.Directories(data, data),
                new NodeConfig.Network(new NodeConfig.Ports(0, 0, 0, 0, port), List.of(), false, List.of("proxy.test")),
                usual.dns(), usual.profile(), usual.selfFencing(), usual.security(), usual.programs());
        var lease = new OwnLease() {
            @Override
            public Optional<LeaseHealth> health() {
                return Optional.empty();
            }

            @Override
            public Optional<Duration> left(long incarnation, String group, long epoch) {
                return leaseLeft;
            }
        };
        credentials = Credentials.read(config, new SystemClock());
        var outputs = new Outputs(config.node(), TestNode.CLUSTER.toString(), new Printed(data, new SystemClock()),
                Optional::empty);
        cleanup.add(outputs::close);
        server = ApiServer.start(config, credentials, journal, AddressProbe.NONE, lease, FencingCheck.NONE,
                outputs, TestNode.AGENTS, LackProbe.NONE, List.of());
        var audit = server.services().access().audit();
        audit.writeTo(audited::add);
        credentials.ifPresent(each -> each.onRefusedClient(audit::refusedHandshake));
        var own = "127.0.0.1:" + server.port();
        decide(new Command.ClusterInit(TestNode.CLUSTER.toString(),
                List.of(new Command.ClusterInit.Member(new NodeName("n1"), new Node.Addresses(own, own, own), true))));
        decide(new Command.GuardUp(new NodeName("n1"), "guard", 0, "lan", List.of(), List.of("10.77.0.0/24")));
        server.caughtUp();
        ownChannel = channel(tls);
        service = new HttpService(
                new HttpService.Backend(config, credentials, journal, server.services(), lease, new SystemClock(),
                        (_, _) -> false),
                () -> List.of(
                        new HttpRoute("/echo", Role.VIEWER, request -> HttpReply.text(200, request.query().toString())),
                        new HttpRoute("/large", Role.OPERATOR, _ -> HttpReply.of(200, "a/b", new byte[LARGE_BYTES]))),
                limits);
        service.start();
        service.nodeIsUp();
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + scaled(TIMEOUT.toNanos());
        while (!condition.call()) {
            assertThat(System.nanoTime() - end).as("time left until %s", what).isNegative();
            Thread.sleep(10);
        }
    }

    final void decide(Command command) {
        assertThat(journal.decide(Proposal.of(command))).isInstanceOf(Outcome.Accepted.class);
    }

    void create(String name, int host) {
        create(name, host, Map.of("URL", SECRET));
    }

    /// A group of over 30,000 bytes.
    void createLarge(String name, int host) {
        var environment = new HashMap<String, String>();
        for (int i = 0; i < 10; i++) {
            environment.put("PADDING_" + i, "x".repeat(3_000));
        }
        create(name, host, environment);
    }

    private void create(String name, int host, Map<String, String> environment) {
        var group = TestNode.instance(name, host).toBuilder();
        group.getSpecBuilder().getResourcesBuilder(2).getProcessBuilder().putAllEnvironment(environment);
        GroupServiceGrpc.newBlockingStub(ownChannel)
                .createGroup(CreateGroupRequest.newBuilder().setGroup(group).setRequestId("create-" + name).build());
    }

    void reportOnline(String name) {
        var owner = journal.state().group(new GroupName(name)).orElseThrow().owner().orElseThrow();
        for (var resource : List.of("ip", "name", "process")) {
            decide(new Command.ReportResource(owner.node(), owner.incarnation(), new GroupName(name), owner.epoch(),
                    new ResourceName(resource), 1, new Command.Report.Online(), 40));
        }
    }

    final ManagedChannel channel(Optional<Tls> caller) throws IOException {
        var builder = NettyChannelBuilder.forAddress("127.0.0.1", server.port());
        var channel = (caller.isEmpty()
                ? builder.usePlaintext()
                : builder.sslContext(GrpcSslContexts.forClient().trustManager(tls.orElseThrow().ca().toFile())
                        .keyManager(caller.get().certificate().toFile(), caller.get().key().toFile()).build()))
                .build();
        cleanup.add(channel::shutdownNow);
        return channel;
    }

    /// Waits until the listener has tried its port.
    CreateLoginLinkResponse link(ManagedChannel channel, io.fci.v1.Role role) throws Exception {
        var links = new ArrayList<CreateLoginLinkResponse>();
        await("the listener has started", () -> {
            try {
                return links.add(DashboardServiceGrpc.newBlockingStub(channel)
                        .createLoginLink(CreateLoginLinkRequest.newBuilder().setRole(role).build()));
            } catch (StatusRuntimeException e) {
                if (!TestNode.reason(e).equals("NODE_NOT_READY")) {
                    throw e;
                }
                return false;
            }
        });
        return links.getFirst();
    }

    CreateLoginLinkResponse link() throws Exception {
        return link(ownChannel, io.fci.v1.Role.ROLE_UNSPECIFIED);
    }

    URI uri(String path) throws Exception {
        if (url.isEmpty()) {
            url = link().getUrl();
        }
        return URI.create(url).resolve(path);
    }

    /// Trusts this node's CA.
    SSLContext clientContext(Optional<Tls> certificate) throws IOException {
        var context = SslContextBuilder.forClient().sslProvider(SslProvider.JDK)
                .trustManager(tls.orElseThrow().ca().toFile());
        certificate.ifPresent(own -> context.keyManager(own.certificate().toFile(), own.key().toFile()));
        return ((JdkSslContext) context.build()).context();
    }

    TestBrowser browser(Optional<Tls> certificate) throws IOException {
        var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY);
        if (tls.isPresent()) {
            client.sslContext(clientContext(certificate));
        }
        var built = client.build();
        cleanup.add(built::shutdownNow);
        return new TestBrowser(built);
    }

    final class TestBrowser {
        private final HttpClient client;
        String cookie = "other=1";

        private TestBrowser(HttpClient client) {
            this.client = client;
        }

        HttpResponse<String> get(String path, String... headers) throws Exception {
            return client.send(request(path, headers).build(), HttpResponse.BodyHandlers.ofString());
        }

        HttpResponse<String> post(String path, String body, String... headers) throws Exception {
            return post(path, body, HttpResponse.BodyHandlers.ofString(), headers);
        }

        <T> HttpResponse<T> post(String path, String body, HttpResponse.BodyHandler<T> reader, String... headers)
                throws Exception {
            return client.send(request(path, headers).header("X-FCI-CSRF", "1")
                    .POST(HttpRequest.BodyPublishers.ofString(body)).build(), reader);
        }

        private HttpRequest.Builder request(String path, String... headers) throws Exception {
            var request = HttpRequest.newBuilder(uri(path)).timeout(TIMEOUT).header("Cookie", cookie);
            return headers.length == 0 ? request : request.headers(headers);
        }
    }

    @Override
    public void close() {
        cleanup.forEach(Runnable::run);
        service.close();
        server.close();
        credentials.ifPresent(Credentials::close);
    }
}
