package io.fci.resource.health;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.fci.config.NodeConfig;
import io.fci.core.state.HealthCheck;
import io.fci.transport.tls.TestCertificates;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real servers, and what is said of them.
class HealthProbesTest {
    private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
    private static final long TIMEOUT = 60_000;

    @TempDir
    Path directory;

    @Test
    void aPortIsAskedWhetherSomebodyListens() throws Exception {
        try (var listening = new ServerSocket()) {
            listening.bind(ANY);
            int port = listening.getLocalPort();
            assertThat(ask(new HealthCheck.Tcp(port(port)), TIMEOUT))
                    .isEqualTo(new HealthAnswer(true, "port " + port + " of 127.0.0.1 accepts connections"));
        }
        try (var notListening = new Socket()) {
            notListening.bind(ANY);
            int port = notListening.getLocalPort();
            assertThat(ask(new HealthCheck.Tcp(port(port)), TIMEOUT))
                    .isEqualTo(new HealthAnswer(false, "port " + port + " of 127.0.0.1: Connection refused"));
        }
    }

    @Test
    void anAddressOfTheGroupThatIsElsewhereIsNotAsked() throws Exception {
        try (var listening = new ServerSocket()) {
            listening.bind(ANY);
            var check = check(new HealthCheck.Tcp(new HealthCheck.Port(listening.getLocalPort(), Optional.empty())),
                    TIMEOUT);
            assertThat(HealthProbes.ask(check, List.of("192.0.2.1", "127.0.0.1"), it -> it).passed()).isTrue();
        }
    }

    @Test
    void anAnswerCountsByItsStatusAndItsFirstWordsAreTold() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var server = HttpServer.create(ANY, 0);
            asksAndAnswers(server, threads, false);
        }
    }

    @Test
    void aCertificateThatHasEndedIsNoFaultOfTheProcess() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var server = HttpsServer.create(ANY, 0);
            server.setHttpsConfigurator(new HttpsConfigurator(tls(ended())));
            asksAndAnswers(server, threads, true);
        }
    }

    private void asksAndAnswers(HttpServer server, ExecutorService threads, boolean tls) throws Exception {
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            var asked = exchange.getRequestURI().getPath();
            var words = ("asked for " + exchange.getRequestHeaders().getFirst("Host")
                    + "\n\u001B[31mno\u001B[0m hunter2 "
                    + "x".repeat(100_000)).getBytes();
            exchange.sendResponseHeaders(Integer.parseInt(asked.substring(1)), words.length);
            try (var body = exchange.getResponseBody()) {
                body.write(words);
            }
        });
        server.start();
        try {
            int port = server.getAddress().getPort();
            var url = (tls ? "https" : "http") + "://127.0.0.1:" + port;
            assertThat(ask(http(port, tls, "/200"), TIMEOUT))
                    .isEqualTo(new HealthAnswer(true, url + "/200 answers 200"));
            var refused = ask(http(port, tls, "/503"), TIMEOUT);
            assertThat(refused.passed()).isFalse();
            assertThat(refused.words()).startsWith(url + "/503 answers 503: asked for orders.example.net no *** xxx")
                    .hasSizeLessThan(300);
            assertThat(ask(new HealthCheck.Http(port(port), tls, "/503", Optional.empty(), List.of(503)), TIMEOUT)
                    .passed()).isTrue();
        } finally {
            server.stop(0);
        }
    }

    @Test
    void aRefusedHttpConnectionIsCalledThat() throws Exception {
        try (var notListening = new Socket()) {
            notListening.bind(ANY);
            assertThat(ask(http(notListening.getLocalPort(), false, "/"), TIMEOUT).words())
                    .endsWith("/: Connection refused");
        }
    }

    @Test
    @Tag("thorough")
    void theStatusCountsWhileTheBodyStaysOpen() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor(); var server = new ServerSocket()) {
            server.bind(ANY);
            server.setSoTimeout((int) scaled(30_000));
            var answer = threads.submit(() -> ask(http(server.getLocalPort(), false, "/"), 600_000));
            try (var connection = server.accept()) {
                connection.setSoTimeout((int) scaled(30_000));
                assertThat(connection.getInputStream().read()).isEqualTo('G');
                connection.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\nok"
                        .getBytes(StandardCharsets.US_ASCII));
                assertThat(connection.getInputStream().readAllBytes()).as("the probe hangs up").isNotEmpty();
                assertThat(answer.get().passed()).isTrue();
            }
        }
    }

    @Test
    @Tag("thorough")
    void theHostIsTheTlsServerName() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var server = tls(ended()).getServerSocketFactory().createServerSocket()) {
            server.bind(ANY);
            server.setSoTimeout((int) scaled(30_000));
            var port = port(server.getLocalPort());
            var checks = Map.of(
                    "a.example.net",
                    new HealthCheck.Http(port, true, "/", Optional.of("a.example.net:8443"), List.of()),
                    "b.example.net", new HealthCheck.Http(port, true, "/", Optional.of("b.example.net"), List.of()),
                    "c.example.net", new HealthCheck.Grpc(port, true, "", Optional.of("c.example.net")));
            for (var name : new TreeSet<>(checks.keySet())) {
                var answer = threads.submit(() -> ask(checks.get(name), 60_000));
                try (var connection = (SSLSocket) server.accept()) {
                    connection.setHandshakeApplicationProtocolSelector((_, offered) -> offered.getFirst());
                    assertThat(((ExtendedSSLSession) connection.getSession()).getRequestedServerNames())
                            .containsExactly(new SNIHostName(name));
                    connection.getInputStream().read();
                    connection.getOutputStream().write("HTTP/1.1 204 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                    assertThat(answer.get().passed()).isEqualTo(checks.get(name) instanceof HealthCheck.Http);
                }
            }
        }
    }

    @Test
    @Tag("thorough")
    void nonlocalBindDoesNotMakeAnAddressLocal() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root (network namespaces)");
        var process = new ProcessBuilder("unshare", "--net", "sh", "-ec", """
                sysctl -qw net.ipv4.ip_nonlocal_bind=1 net.ipv6.ip_nonlocal_bind=1
                ip link set lo up
                ip link add eth0 up type veth peer name other
                ip link set other up
                ip address add 10.77.0.11/24 dev eth0
                ip address add 10.77.0.51/32 dev eth0
                ip address add fd77::11/64 dev eth0 nodad
                ip address add fd77::51/128 dev eth0 nodad preferred_lft 0
                exec "$@"
                """, "-", ProcessHandle.current().info().command().orElseThrow(), "-cp",
                System.getProperty("java.class.path"), InNamespace.class.getName()).redirectErrorStream(true).start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("port 80 of 10.77.0.51:", "port 80 of fd77:0:0:0:0:0:0:51:");
    }

    static final class InNamespace {
        public static void main(String[] args) throws InterruptedException {
            var check = check(new HealthCheck.Tcp(new HealthCheck.Port(80, Optional.empty())), TIMEOUT);
            for (var addresses : List.of(List.of("10.77.0.50", "10.77.0.51"), List.of("fd77::50", "fd77::51"))) {
                System.out.println(HealthProbes.ask(check, addresses, said -> said).words());
            }
        }
    }

    /// Half of a character would be another one in every log.
    @Test
    void whatIsSaidIsOneLineWithoutOrdersToATerminalAndNoCharacterIsCut() {
        assertThat(HealthAnswer.line("a\r\n\u0000b \u001B[31mred\u001B[0m \u009Bc")).isEqualTo("a b red c");
        assertThat(HealthAnswer.line("\uD83D\uDE00".repeat(1_000))).isEqualTo("\uD83D\uDE00".repeat(98) + "...");
    }

    @Test
    void whoeverTakesAConnectionAndSaysNothingHangs() throws Exception {
        try (var silent = new ServerSocket()) {
            silent.bind(ANY);
            int port = silent.getLocalPort();
            assertThat(ask(http(port, false, "/"), 300))
                    .isEqualTo(new HealthAnswer(false, "http://127.0.0.1:" + port + "/: no answer within 300 ms"));
            assertThat(ask(http(port, true, "/"), 300).words()).endsWith("no answer within 300 ms");
            assertThat(ask(new HealthCheck.Grpc(port(port), false, ""), 300)).isEqualTo(
                    new HealthAnswer(false, "grpc port " + port + " of 127.0.0.1: no answer within 300 ms"));
        }
    }

    @Test
    void aGrpcServerSaysItOfEachService() throws Exception {
        saysItOfEachService(InsecureServerCredentials.create(), false);
    }

    @Test
    @Tag("thorough")
    void aGrpcServerSaysItWithTls() throws Exception {
        var files = ended();
        saysItOfEachService(TlsServerCredentials.create(files.certificate().toFile(), files.key().toFile()), true);
    }

    private void saysItOfEachService(ServerCredentials credentials, boolean tls) throws Exception {
        var health = new HealthStatusManager();
        health.setStatus("orders", ServingStatus.NOT_SERVING);
        Server server = NettyServerBuilder.forAddress(ANY, credentials).addService(health.getHealthService()).build()
                .start();
        try {
            int port = server.getPort();
            var asked = "grpc port " + port + " of 127.0.0.1";
            assertThat(ask(new HealthCheck.Grpc(port(port), tls, ""), TIMEOUT))
                    .isEqualTo(new HealthAnswer(true, asked + " answers SERVING"));
            assertThat(ask(new HealthCheck.Grpc(port(port), tls, "orders"), TIMEOUT))
                    .isEqualTo(new HealthAnswer(false, asked + " orders answers NOT_SERVING"));
            var unknown = ask(new HealthCheck.Grpc(port(port), tls, "other"), TIMEOUT);
            assertThat(unknown.passed()).isFalse();
            assertThat(unknown.words()).startsWith(asked + " other: NOT_FOUND");
        } finally {
            server.shutdownNow().awaitTermination();
        }
    }

    private NodeConfig.Tls ended() throws Exception {
        return new TestCertificates(directory, "authority").issue("service", "service", "192.0.2.1",
                Duration.ofDays(-1));
    }

    private static SSLContext tls(NodeConfig.Tls files) throws Exception {
        Certificate certificate;
        try (var pem = Files.newInputStream(files.certificate())) {
            certificate = CertificateFactory.getInstance("X.509").generateCertificate(pem);
        }
        var key = KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder()
                .decode(Files.readString(files.key()).replaceAll("-----[A-Z ]+-----", ""))));
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("service", key, new char[0], new Certificate[]{certificate});
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    private static HealthCheck.Port port(int number) {
        return new HealthCheck.Port(number, Optional.of("127.0.0.1"));
    }

    private static HealthCheck.Http http(int port, boolean tls, String path) {
        return new HealthCheck.Http(port(port), tls, path, Optional.of("orders.example.net"), List.of());
    }

    private static HealthAnswer ask(HealthCheck.Way way, long timeout) throws InterruptedException {
        return HealthProbes.ask(check(way, timeout), List.of(), said -> said.replace("hunter2", "***"));
    }

    private static HealthCheck check(HealthCheck.Way way, long timeout) {
        return new HealthCheck(way, 1_000, timeout, 3, 0);
    }
}
