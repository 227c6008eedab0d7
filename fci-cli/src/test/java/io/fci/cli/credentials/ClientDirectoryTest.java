package io.fci.cli.credentials;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class ClientDirectoryTest {
    @TempDir
    private Path root;
    private Path ca;
    private Path out;

    @BeforeEach
    void writeACaFileThatAlsoHoldsItsKey() throws IOException {
        ca = Files.writeString(root.resolve("authority.pem"), KeyGenerators.generate("authority"));
        out = root.resolve("users/alice");
    }

    @Test
    void onlyTheKeyFileHoldsAPrivateKey() throws IOException {
        var directory = ClientDirectory.prepare(out, "alice@example.org");
        assertThat(out).doesNotExist();
        directory.write(ca);
        assertThat(out.toFile().list()).containsExactlyInAnyOrder("ca.pem", "client.pem", "client.key");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(out.resolve("client.key"))))
                .isEqualTo("rw-------");
        assertThat(directory.certificate() + Files.readString(out.resolve("ca.pem"))).doesNotContain("PRIVATE");
        assertThat(ClientDirectory.prepare(out, "alice@example.org").certificate()).isEqualTo(directory.certificate());
    }

    @Test
    void anInterruptedRunIsCompletedWithTheSameKey() throws IOException {
        var first = ClientDirectory.prepare(out, "alice");
        first.write(ca);
        var key = Files.readString(out.resolve("client.key"));
        Files.delete(out.resolve("client.pem"));
        Files.delete(out.resolve("ca.pem"));
        ClientDirectory.prepare(out, "alice").write(ca);
        assertThat(out.resolve("client.key")).hasContent(key);
        assertThat(out.resolve("client.pem")).hasContent(first.certificate());
        assertThat(out.resolve("ca.pem")).exists();
    }

    @Test
    void otherCredentialsAreNeverReplaced() throws IOException {
        var concurrent = ClientDirectory.prepare(out, "alice");
        ClientDirectory.prepare(out, "alice").write(ca);
        var key = Files.readString(out.resolve("client.key"));
        assertThatIllegalArgumentException().isThrownBy(() -> concurrent.write(ca));
        assertThatIllegalArgumentException().isThrownBy(() -> ClientDirectory.prepare(out, "bob"))
                .withMessageContaining("holds the key of CN=alice");
        assertThat(out.resolve("client.key")).hasContent(key);
        Files.delete(out.resolve("client.key"));
        assertThatIllegalArgumentException().isThrownBy(() -> ClientDirectory.prepare(out, "alice"))
                .withMessageContaining("exists without its key");
    }
}
