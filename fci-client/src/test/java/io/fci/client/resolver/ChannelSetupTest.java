package io.fci.client.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fci.client.DeniedException;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Targets, authorities, builder settings and mistakes in them.
class ChannelSetupTest extends ChannelFixture {
    private static final String VIP = "127.0.0.1";

    @ParameterizedTest
    @CsvSource({"fci:///orders, port is missing", "fci:///, port is missing", "fci:///orders:, port is not a number",
            "fci:///orders:0, port is not a number", "fci:///orders:65536, port is not a number",
            "fci:///orders:grpc, port is not a number", "fci:///:9000, instance's name",
            "fci:///Orders:9000, instance's name", "fci:///a/b:9000, instance's name",
            "fci://orders:9000, three slashes", "fci:orders:9000, three slashes",
            "fci://n1:7400/orders:9000, three slashes", "fci:///orders:9000?x=y, nothing may follow"})
    void aMalformedTargetIsRejectedByBuild(String target, String problem) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Grpc.newChannelBuilder(target, InsecureChannelCredentials.create()).build())
                .withMessageContainingAll(target, problem);
    }

    @Test
    void otherTargetsAreNotAffected() {
        assertThat(NameResolverRegistry.getDefaultRegistry().asFactory().getDefaultScheme()).isEqualTo("dns");
        // Building a channel looks nothing up.
        assertThat(build(Grpc.newChannelBuilderForAddress("fci", 7400, InsecureChannelCredentials.create()))
                .authority()).isEqualTo("fci:7400");
    }

    @ParameterizedTest
    @EnumSource
    void anUnknownInstanceAlsoFailsWaitForReadyCalls(Way way) {
        assertThat(TestCall.waitForReady(channel(way, 9000)).unavailable())
                .isEqualTo("instance 'orders': it does not exist in the cluster");
    }

    @Test
    void aRefusalAtFirstUseIsTheCauseOfTheFailure() {
        cluster.refuse(Status.PERMISSION_DENIED.withDescription("unknown certificate"));

        var call = TestCall.waitForReady(channel(9000));

        assertThat(call.unavailable()).contains("the lookup failed", "unknown certificate");
        assertThat(call.status().getCause()).isInstanceOf(DeniedException.class);
    }

    @Test
    void aClosedClientFailsRunningAndNewCalls() throws IOException {
        var server = server("first", VIP, 0);
        cluster.put(Orders.on("n1", 7, VIP));
        var running = TestCall.held(channel(server.port));

        client.close();

        assertThat(running.unavailable()).contains("FciClient is closed");
        assertThat(TestCall.waitForReady(channel(server.port)).unavailable()).contains("FciClient is closed");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("thorough")
    void theCallersContextStillCancelsItsCalls(Way way) throws IOException {
        cluster.put(Orders.on("n1", 7, VIP));
        var channel = channel(way, server("first", VIP, 0).port);
        var context = Context.current().withCancellation();
        var previous = context.attach();
        var running = TestCall.held(channel);

        context.detachAndCancel(previous, null);

        assertThat(running.status().getCode()).isEqualTo(Status.Code.CANCELLED);
    }

    @Test
    void theBuilderKeepsTheDefaultServiceConfig() throws IOException {
        var server = server("first", VIP, 0);
        cluster.put(Orders.on("n1", 7, VIP));
        var retry = Map.of("maxAttempts", 2.0, "initialBackoff", "0.001s", "maxBackoff", "0.001s",
                "backoffMultiplier", 1.0, "retryableStatusCodes", List.of("UNAVAILABLE"));
        var channel = build(FciChannels.newBuilder(client, "orders:" + server.port, InsecureChannelCredentials.create())
                .defaultServiceConfig(
                        Map.of("methodConfig", List.of(Map.of("name", List.of(Map.of()), "retryPolicy", retry)))));

        assertThat(new TestCall(channel, CallOptions.DEFAULT, NamedServer.FLAKY).server()).isEqualTo("first");
        assertThat(server.authority).isEqualTo("orders:" + server.port);
    }

    @Test
    @Tag("thorough")
    void tlsVerifiesTheNetworkNameUnlessItIsOverridden(@TempDir Path directory)
            throws IOException, InterruptedException, GeneralSecurityException {
        var file = directory.resolve("orders.p12");
        var password = "password";
        assertThat(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair", "-keyalg", "EC", "-dname", "CN=orders", "-ext", "san=dns:orders.fci.test", "-keystore",
                file.toString(), "-storepass", password).start().waitFor()).isZero();
        var store = KeyStore.getInstance(file.toFile(), password.toCharArray());
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, password.toCharArray());
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        var server = closing(new NamedServer("first", VIP, 0,
                TlsServerCredentials.newBuilder().keyManager(keys.getKeyManagers()).build()));
        var builder = FciChannels.newBuilder(client, "orders:" + server.port,
                TlsChannelCredentials.newBuilder().trustManager(trust.getTrustManagers()).build());
        cluster.put(Orders.withName(Orders.on("n1", 7, VIP), "orders.fci.test", VIP));

        assertThat(TestCall.waitForReady(build(builder)).server()).isEqualTo("first");
        assertThat(server.authority).isEqualTo("orders.fci.test:" + server.port);
        var overridden = build(builder.overrideAuthority("other.fci.test"));
        awaitReason(overridden, "other.fci.test");
    }
}
