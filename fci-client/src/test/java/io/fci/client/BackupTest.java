package io.fci.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.fci.v1.BackupInfo;
import io.fci.v1.BackupRequest;
import io.fci.v1.BackupResponse;
import io.fci.v1.BackupServiceGrpc;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class BackupTest {
    private static final BackupInfo INFO = BackupInfo.newBuilder().setClusterName("demo").setRevision(7).build();

    @TempDir
    Path directory;

    @Test
    void aBrokenTransferStartsAgainAndNoFileIsReplacedUnasked() throws Exception {
        var bytes = backup(1, 3 << 20);
        var file = directory.resolve("backup");
        var server = serve(bytes, 1);
        try (var client = client(server)) {
            assertThat(client.backup(file, false)).isEqualTo(INFO);
            assertThat(file).hasBinaryContent(bytes);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-------");
            assertThatThrownBy(() -> client.backup(file, false)).isInstanceOf(FileAlreadyExistsException.class);
            assertThat(client.backup(file, true)).isEqualTo(INFO);
            assertThat(directory.toFile().list()).containsExactly("backup");
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void aDamagedTransferLeavesThePreviousFile() throws Exception {
        var file = Files.writeString(directory.resolve("backup"), "previous");
        var server = serve(Arrays.copyOf(backup(1, 100), 90), 0);
        try (var client = client(server)) {
            assertThatThrownBy(() -> client.backup(file, true)).hasMessageContaining("truncated or damaged");
            assertThat(file).hasContent("previous");
            assertThat(directory.toFile().list()).containsExactly("backup");
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void badFilesAreRefused() throws Exception {
        var intact = backup(1, 20);
        for (int i = 1; i < intact.length; i++) {
            refused(Arrays.copyOf(intact, i), "truncated or damaged");
            var changed = intact.clone();
            changed[i] ^= 1;
            refused(changed, i < 11 ? "not an FCI backup" : "truncated or damaged");
        }
        refused(Arrays.copyOf(intact, intact.length + 1), "truncated or damaged");
        refused(new byte[0], "not an FCI backup");
        refused(backup(2, 20), "needs a newer release");
        assertThatThrownBy(() -> BackupFile.verify(directory)).hasMessageContaining("not a regular file");
    }

    private void refused(byte[] bytes, String reason) throws IOException {
        var file = Files.write(directory.resolve("bad"), bytes);
        assertThatThrownBy(() -> BackupFile.verify(file)).isInstanceOf(IOException.class).hasMessageContaining(reason);
    }

    private static byte[] backup(int version, int stateBytes) throws NoSuchAlgorithmException {
        var header = INFO.toByteArray();
        var content = ByteBuffer.allocate(19 + header.length + stateBytes)
                .put("FCI-BACKUP\n".getBytes(StandardCharsets.US_ASCII)).putInt(version).putInt(header.length)
                .put(header)
                .array();
        return ByteBuffer.allocate(content.length + 32).put(content)
                .put(MessageDigest.getInstance("SHA-256").digest(content)).array();
    }

    private static FciClient client(Server server) {
        return FciClient.builder().endpoints("127.0.0.1:" + server.getPort()).plaintext().build();
    }

    /// @param breaks how many calls fail halfway
    private static Server serve(byte[] bytes, int breaks) throws IOException {
        var calls = new AtomicInteger();
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new BackupServiceGrpc.BackupServiceImplBase() {
                    @Override
                    public void backup(BackupRequest request, StreamObserver<BackupResponse> caller) {
                        var all = ByteString.copyFrom(bytes);
                        caller.onNext(BackupResponse.newBuilder().setData(all.substring(0, all.size() / 2)).build());
                        if (calls.getAndIncrement() < breaks) {
                            caller.onError(Status.UNAVAILABLE.asRuntimeException());
                            return;
                        }
                        caller.onNext(BackupResponse.newBuilder().setData(all.substring(all.size() / 2)).build());
                        caller.onCompleted();
                    }
                }).build().start();
    }
}
