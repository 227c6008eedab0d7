package io.fci.api.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import io.fci.api.access.Redaction;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicationReaderTest {
    private static final String FROM = "replication {data_from: 'n1'} ";
    private static final String REDIS = "resources {id: 'r' replicated {driver: 'redis'"
            + " process {command: '/bin/redis' command: 'secret'}}}";

    private static GroupSpec read(String text) throws TextFormat.ParseException {
        return new GroupReader(false).spec("spec", TextFormat.parse(text, io.fci.v1.GroupSpec.class));
    }

    private static String postgresql(String fields) {
        return "resources {id: 'pg' postgresql {" + fields + "}}";
    }

    @Test
    void debiansLayoutGivesThePathsAndTheSpecificationSurvivesARoundTrip() throws TextFormat.ParseException {
        var spec = read(FROM + postgresql("cluster: '15/main' wal_limit: '2G' clone_rate: '50M'"
                + " parameters {key: 'synchronous_commit' value: 'remote_apply'} hba: 'local all all peer'"
                + " slots {name: 'feed' logical: true}"));
        assertThat(spec.replicated().orElseThrow().engine().copy().command()).containsExactly("fci-copy", "postgresql",
                "/var/lib/postgresql/15/main", "/usr/lib/postgresql/15/bin", "/etc/postgresql/15/main/postgresql.conf",
                "2147483648");
        assertThat(read(SpecWriter.write(spec, Group.Desired.ONLINE).toString())).isEqualTo(spec);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "cluster: 'main'", "cluster: '14/main'", "cluster: '15/../x'",
            "data_directory: '/srv/pg'",
            "cluster: '15/main' data_directory: 'pg'", "cluster: '15/main' data_directory: '/'",
            "cluster: '15/main' data_directory: '/a/../b'",
            "cluster: '15/main' config_file: \"/it's\"", "cluster: '15/main' wal_limit: '1M'",
            "cluster: '15/main' user: 'a b'"})
    void aWrongFieldOfPostgresqlIsRefused(String fields) {
        assertThatThrownBy(() -> read(FROM + postgresql(fields))).isInstanceOf(Malformed.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"parameters {key: 'FSYNC' value: 'off'}", "parameters {key: 'include' value: '/x'}",
            "parameters {key: 'synchronous_commit' value: 'local'}", "parameters {key: 'recovery_target_time'}",
            "parameters {key: 'recovery_end_command'}",
            "parameters {key: 'a = 1\\nfsync'}", "parameters {key: 'a.b' value: '\\0'}",
            "parameters {key: 'jit'} parameters {key: 'JIT'}", "hba: 'local a a peer\\nhost a a all trust'",
            "hba: 'local a a \\\\'", "hba: 'include /x'", "slots {name: 'fci_1'}", "slots {name: \"a'\"}",
            "slots {name: 'a'} slots {name: 'a'}", "clone_rate: '1K'", "tls_any_host: true",
            "tls_ca_file: '/ca' parameters {key: 'ssl' value: 'off'}"})
    void aSettingThatWouldDefeatFciIsRefused(String fields) {
        assertThatThrownBy(() -> read(FROM + postgresql("cluster: '15/main' " + fields))).isInstanceOf(Malformed.class);
    }

    @Test
    void replicationAndItsResourceNeedEachOther() {
        assertThatThrownBy(() -> read(FROM)).hasMessageContaining("no postgresql or replicated resource");
        assertThatThrownBy(() -> read(postgresql("cluster: '15/main'"))).hasMessageContaining("data_from");
        assertThatThrownBy(() -> read(FROM + REDIS)).hasMessageContaining("allow_data_loss");
    }

    @Test
    void allowingAnUntestedVersionIsStoredAndNeedsItsFeature() throws TextFormat.ParseException {
        var spec = read("replication { data_from: 'n1' allow_data_loss: true allow_untested_version: true }" + REDIS);
        assertThat(spec.needs()).contains(Feature.TESTED_VERSIONS);
        assertThat(SpecWriter.write(spec, Group.Desired.ONLINE).getReplication().getAllowUntestedVersion()).isTrue();
    }

    @Test
    void aViewerDoesNotSeeTheArgumentsOfAServerOrItsDriver() throws TextFormat.ParseException {
        var spec = SpecWriter.write(
                read(FROM + REDIS.replace("driver: 'redis'", "driver: '/bin/driver' driver: 'secret'")),
                Group.Desired.ONLINE);
        assertThat(Redaction.withoutSecrets(spec).toString()).contains("/bin/driver", "/bin/redis")
                .doesNotContain("secret");
    }
}
