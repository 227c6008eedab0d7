package io.fci.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.client.FciClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Loads keys that OpenSSL generated. No connection is made.
class ClientKeysTest {
    @TempDir
    private Path directory;

    private void openssl(String arguments) throws IOException, InterruptedException {
        var process = new ProcessBuilder(("openssl " + arguments).split(" ")).directory(directory.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        assertThat(process.waitFor()).as(arguments).isZero();
    }

    private void generate(String command) throws IOException, InterruptedException {
        openssl(command + " -out key");
        openssl("req -x509 -subj /CN=alice -key key -out certificate");
    }

    private void load(String certificate, String key) {
        FciClient.builder().endpoints("127.0.0.1:1")
                .tls(directory.resolve("certificate"), directory.resolve(certificate), directory.resolve(key))
                .build().close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"genrsa -traditional", "genrsa", "ecparam -name prime256v1 -genkey",
            "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256", "genpkey -algorithm ed25519"})
    void keysLoadAloneAndCombinedWithCrlf(String command) throws IOException, InterruptedException {
        generate(command);
        var both = Files.readString(directory.resolve("certificate")) + Files.readString(directory.resolve("key"));
        Files.writeString(directory.resolve("both"), both.replace("\n", "\r\n"));
        assertThatCode(() -> load("certificate", "key")).doesNotThrowAnyException();
        assertThatCode(() -> load("both", "both")).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ec", "pkey"})
    void anEncryptedKeyIsRejectedWithTheRemedy(String tool) throws IOException, InterruptedException {
        generate("ecparam -name prime256v1 -genkey");
        openssl(tool + " -aes128 -passout pass:secret -in key -out encrypted");
        assertThatThrownBy(() -> load("certificate", "encrypted")).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the private key is encrypted; decrypt it with: openssl pkey");
    }
}
