package io.fci.copy.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.copy.testing.ServerTest;
import io.fci.copy.testing.TestCopy;
import io.fci.core.replication.PostgresAccess;
import io.fci.core.replication.PostgresAccess.Scope;
import io.fci.core.replication.PostgresGoal;
import io.fci.core.state.PostgresSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A copy without a guard has no filter, and never runs a server that would need one.
@ServerTest
class PgAccessTest {
    @RegisterExtension
    private final PgGroup group = new PgGroup();
    private final TestCopy n1 = group.addCopy();

    private void define(Scope scope, Map<String, String> parameters) {
        n1.postgres = PostgresGoal.forCheck(PostgresSettings.of(new TreeMap<>(parameters), List.of()), false, "")
                .with(new PostgresAccess(scope, List.of(n1.address)));
    }

    private String check(Scope scope, Map<String, String> parameters) throws IOException, InterruptedException {
        define(scope, parameters);
        var run = n1.checkLayout(true);
        return run.status() == 0 ? "" : run.output();
    }

    @Test
    void aDefinitionThatWouldWidenAccessIsRefused() throws IOException, InterruptedException {
        group.createDatabase(n1);

        assertThat(check(Scope.CONFIGURED, Map.of())).contains("cannot be enforced", "listen_addresses = '*'");
        assertThat(check(Scope.CONFIGURED, Map.of("listen_addresses", "0.0.0.0"))).contains("cannot be enforced");
        assertThat(check(Scope.EVERY_ADDRESS, Map.of("listen_addresses", ""))).contains("cannot be enforced");
        assertThat(check(Scope.UPGRADE_UNFINISHED, Map.of())).contains("finish the upgrade");
        assertThat(check(Scope.CONFIGURED, Map.of("listen_addresses", "localhost, \"*\""))).isEmpty();
        assertThat(check(Scope.EVERY_ADDRESS, Map.of())).isEmpty();
    }

    @Test
    void aRestrictedServerDoesNotStart() throws Exception {
        group.createDatabase(n1);
        define(Scope.CONFIGURED, Map.of());
        n1.start().orderAdoption();

        assertThat(n1.awaitExit()).contains("listen_addresses cannot be enforced");
        assertThat(n1.log()).doesNotContain("listening on");
    }
}
