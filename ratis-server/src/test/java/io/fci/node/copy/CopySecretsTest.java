package io.fci.node.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.wording.CredentialText;
import io.fci.guard.protocol.SecretNames;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CopySecretsTest {
    @ParameterizedTest
    @CsvSource({"REDISCLI_AUTH, true", "PGPASSWORD, true", "pwd, true", "MY_SECRET, true", "token, true",
            "API_KEY, true",
            "CREDENTIALS, true", "AUTHOR, false", "AUTH_METHOD, false", "PORT, false"})
    void aCopyHidesTheSameVariablesAsTheGuard(String name, boolean secret) {
        assertThat(SecretNames.isSecret(name)).isEqualTo(secret);
        assertThat(CredentialText.valuesIn(Map.of(name, "value"))).hasSize(secret ? 1 : 0);
    }

    @Test
    void theWorkingDirectoryIsNoSecret() {
        assertThat(CredentialText.valuesIn(Map.of("PWD", "/", "OLDPWD", "/"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {">>> 'masterauth plum # comment'", ">>> 'requirepass \"a plum\" x'",
            ">>> 'tls-key-file-pass plum x'", ">>> 'user app on >plum +@al'", ">>> 'requirepas \"plum\"'",
            "mount -o auth=plum"})
    void aRejectedLineOfRedisShowsNoPassword(String line) {
        assertThat(CredentialText.redact(line)).doesNotContain("plum");
    }
}
