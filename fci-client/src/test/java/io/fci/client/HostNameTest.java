package io.fci.client;

import static io.fci.client.ScriptedNode.answer;
import static io.fci.client.ScriptedNode.header;
import static io.fci.client.ScriptedNode.refuse;
import static io.fci.client.TwoNodes.ALL;
import static io.fci.client.TwoNodes.GOT;
import static io.fci.client.TwoNodes.LONG;
import static io.fci.client.TwoNodes.ORDERS;
import static io.fci.client.TwoNodes.snapshot;
import static io.fci.client.TwoNodes.unavailable;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.v1.CheckOwnershipResponse;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// One host name for two nodes, of which the first accepts connections but has no quorum.
@Timeout(120)
class HostNameTest {
    private final CountDownLatch resolved = new CountDownLatch(1);
    private volatile List<String> addresses = List.of("127.0.0.1", "127.0.0.2");
    private ScriptedNode first;
    private ScriptedNode second;
    @TempDir
    private Path directory;

    private FciClient.Builder start(ServerCredentials credentials) throws IOException {
        first = new ScriptedNode(new InetSocketAddress("127.0.0.1", 0), credentials);
        int port = Endpoint.parse(first.endpoint()).port();
        second = new ScriptedNode(new InetSocketAddress("127.0.0.2", port), credentials);
        first.onGet(refuse(unavailable())).onWatch(refuse(unavailable()));
        second.onGet(answer(GOT)).onWatch(snapshot(7));
        return FciClient.builder().endpoints("localhost:" + port).budget(LONG).attempt(LONG).connectTimeout(LONG)
                .lookup(host -> {
                    var found = new InetAddress[addresses.size()];
                    for (int i = 0; i < found.length; i++) {
                        found[i] = InetAddress.getByName(addresses.get(i));
                    }
                    resolved.countDown();
                    return found;
                });
    }

    private FciClient plainClient() throws IOException {
        return start(InsecureServerCredentials.create()).plaintext().build();
    }

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    @Test
    void aCallMovesToTheNextAddress() throws IOException {
        try (var client = plainClient()) {
            assertThat(client.groups().get("orders")).isEqualTo(ORDERS);
            assertThat(client.endpoints()).singleElement().asString().startsWith("localhost:");
        }
    }

    @Test
    void aCacheMovesToTheNextAddress() throws IOException {
        try (var client = plainClient(); var cache = client.cache(ALL)) {
            cache.awaitSynced(LONG);
            assertThat(cache.isCurrent()).isTrue();
        }
    }

    @Test
    void theNameIsResolvedAgain() throws IOException, InterruptedException {
        addresses = List.of("127.0.0.1");
        try (var client = plainClient()) {
            var call = client.async().groups().get("orders");
            resolved.await();
            addresses = List.of("127.0.0.2");
            assertThat(call.join()).isEqualTo(ORDERS);
        }
    }

    @Test
    void anAddressThatDoesNotWorkChangesNoResult() throws IOException {
        addresses = List.of("127.0.0.1", "127.0.0.3");
        try (var client = start(InsecureServerCredentials.create()).plaintext().budget(Duration.ofMinutes(1)).build()) {
            first.onCheck(answer(CheckOwnershipResponse.newBuilder()
                    .setHeader(header(1).toBuilder().setNode("nodes/n1")).setOwner("nodes/n3").build()));
            assertThat(client.instances().checkOwnership("orders", 7).answeredByOwner()).isFalse();
        }
    }

    @Test
    void everyAddressIsVerifiedAgainstTheName() throws IOException, InterruptedException {
        var openssl = new ProcessBuilder(("openssl req -x509 -subj /CN=n -addext subjectAltName=DNS:localhost -nodes"
                + " -newkey rsa:2048 -keyout key.pem -out cert.pem").split(" ", -1)).directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD).start();
        assertThat(openssl.waitFor()).isZero();
        var tls = new Tls(directory.resolve("cert.pem"), directory.resolve("cert.pem"), directory.resolve("key.pem"));
        var keys = ((TlsChannelCredentials) PemCredentials.load(tls)).getKeyManagers().get(0);
        try (var client = start(TlsServerCredentials.newBuilder().keyManager(keys).build()).tls(tls).build()) {
            assertThat(client.groups().get("orders")).isEqualTo(ORDERS);
        }
    }
}
