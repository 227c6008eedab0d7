package io.fci.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.fci.core.state.HealthCheck;
import io.fci.resource.health.HealthProbes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Needs a JVM of its own, because the JDK reads the allowed headers only once.
@Tag("thorough")
class RestrictedHeadersTest {
    @Test
    void anHttpCheckWorksAfterAWebhookWasSent() throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(
                    "orders.test".equals(exchange.getRequestHeaders().getFirst("Host")) ? 204 : 404, -1);
            exchange.close();
        });
        server.start();
        try {
            var daemon = new ProcessBuilder(ProcessHandle.current().info().command().orElseThrow(), "-cp",
                    System.getProperty("java.class.path"), Daemon.class.getName(),
                    Integer.toString(server.getAddress().getPort())).redirectErrorStream(true).start();
            assertThat(new String(daemon.getInputStream().readAllBytes(), UTF_8)).contains("answers 204");
        } finally {
            server.stop(0);
        }
    }

    static final class Daemon {
        public static void main(String[] args) throws InterruptedException {
            Main.main(new String[]{"--new-id"});
            var _ = HttpRequest.newBuilder().header("Content-Type", "application/json");
            var port = new HealthCheck.Port(Integer.parseInt(args[0]), Optional.of("127.0.0.1"));
            var http = new HealthCheck.Http(port, false, "/", Optional.of("orders.test"), List.of());
            System.out.println(HealthProbes.ask(new HealthCheck(http, 1_000, 30_000, 3, 0), List.of(), said -> said));
        }
    }
}
