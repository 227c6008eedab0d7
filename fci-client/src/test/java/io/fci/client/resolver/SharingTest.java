package io.fci.client.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.client.FciClient;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Which client a channel uses, and when its watch starts and stops.
class SharingTest extends ChannelFixture {
    static boolean watchThreadExists() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("fci-resolver-orders"));
    }

    @Test
    void channelsShareOneWatchUntilTheLastIsShutDown() throws IOException {
        var one = server("one", "127.0.0.1", 0);
        var other = server("other", "127.0.0.1", 0);
        cluster.put(Orders.on("n1", 7, "127.0.0.1"));
        var first = channel(Way.BUILDER, one.port);
        var second = channel(Way.TARGET, other.port);
        assertThat(TestCall.ordinary(first).server()).isEqualTo("one");
        var running = TestCall.held(second);
        assertThat(cluster.snapshots).hasValue(1);

        first.shutdown();
        await("the first channel has terminated", first::isTerminated);
        cluster.put(Orders.on("n2", 9, "127.0.0.1"));
        assertThat(running.unavailable()).contains("the owner changed");

        second.shutdown();
        await("everything is released",
                () -> second.isTerminated() && cluster.openWatches() == 0 && !watchThreadExists());
    }

    @Test
    void onlyOneClientIsRegisteredAtATime() {
        var first = closing(FciChannels.register(client));
        assertThatThrownBy(() -> FciChannels.register(client)).isInstanceOf(IllegalStateException.class);

        first.close();
        closing(FciChannels.register(client));
        first.close();

        assertThat(FciChannels.defaultSource()).isEqualTo(new ClientSource.Given(client));
    }

    @Test
    @Tag("thorough")
    void aProgramFindsTheClusterInItsEnvironmentAndLeavesNoThread() throws IOException {
        var server = server("first", "127.0.0.1", 0);
        cluster.put(Orders.on("n1", 7));

        assertThat(runProgram(server.port, Map.of("FCI_ENDPOINTS", "127.0.0.1:" + cluster.port(), "FCI_PLAINTEXT",
                "true"))).endsWith("first");
    }

    @Test
    @Tag("thorough")
    void aProgramWithoutAClusterIsToldWhatToSetAndMayRegisterOneLater() throws IOException {
        var server = server("first", "127.0.0.1", 0);
        cluster.put(Orders.on("n1", 7));

        assertThat(runProgram(server.port, Map.of("LATER_ENDPOINT", "127.0.0.1:" + cluster.port())))
                .contains("UNAVAILABLE: instance 'orders': the lookup failed: no cluster is configured",
                        "FCI_ENDPOINTS")
                .endsWith("first");
    }

    private String runProgram(int port, Map<String, String> environment) throws IOException {
        var builder = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), Program.class.getName(),
                "fci:///orders:" + port).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        var process = builder.start();
        closing(process::destroy);
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    /// Every wait in it is bounded, so it always exits.
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) {
            var channel = Grpc.newChannelBuilder(arguments[0], InsecureChannelCredentials.create()).build();
            var later = System.getenv("LATER_ENDPOINT");
            if (later != null) {
                System.out.println(TestCall.waitForReady(channel).status().asException().getMessage());
                FciChannels.register(FciClient.builder().endpoints(later).plaintext().build());
            }
            await("a call succeeds", () -> TestCall.ordinary(channel).status().isOk());
            var server = TestCall.ordinary(channel).server();
            channel.shutdown();
            await("the watch has stopped", () -> !watchThreadExists());
            System.out.println(server);
        }
    }
}
