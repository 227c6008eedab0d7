package io.fci.resource.exec;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What agents say of their parameters, and which of them must not be stored in the open.
class ParameterTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            password         | string  | Login password or passphrase                         | true
            snmp_priv_passwd | string  | Set privacy protocol password                        | true
            community        | string  | Set the community string                             | true
            apikey           | string  | API Key                                              | true
            hexadecimal_kg   | string  | Hexadecimal-encoded Kg key for IPMIv2 authentication | true
            secret_key       | string  | Secret Key.                                          | true
            token            | string  | API Token                                            | true
            pin              | string  | Passphrase of the card                               | true
            token_file       | string  | Path to the token cache file                         | false
            key_file         | string  | Shared key file (default=/etc/cluster/fence_xvm.key) | false
            identity_file    | string  | Identity file (private key) for SSH                  | false
            password_script  | string  | Script to run to retrieve password                   | false
            use_sudo         | boolean | Use sudo (without password) when calling others      | false
            auth             | select  | IPMI Lan Auth type.                                  | false
            auth_url         | string  | Keystone Admin Auth URL                              | false
            access_key       | string  | Access Key.                                          | false
            username         | string  | Login name                                           | false
            """)
    void aSecretIsKnownByWhatIsSaidOfIt(String name, String type, String words, boolean secret) throws Exception {
        var read = Metadata.parse("<a><parameter name=\"" + name + "\" unique=\"0\"><getopt mixed=\"-x\" />"
                + "<content type=\"" + type + "\" /><shortdesc lang=\"en\">" + words + "</shortdesc></parameter>"
                + "<action name=\"off\"/></a>");
        assertThat(read.parameters().get(name).isSecret()).isEqualTo(secret);
    }

    /// Where the agent is not installed there is nothing but the name.
    @ParameterizedTest
    @CsvSource({"passwd, true", "community, true", "hexadecimal_kg, true", "apikey, true", "token_file, false",
            "passwd_script, false", "plug, false"})
    void itsNameIsEnoughInTheCommonCases(String name, boolean secret) {
        assertThat(Parameter.named(name).isSecret()).isEqualTo(secret);
    }
}
