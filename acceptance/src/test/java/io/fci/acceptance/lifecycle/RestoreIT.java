package io.fci.acceptance.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.DebianMachines;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The cluster of the machines n1 and n2 is restored onto n3, n4 and n5.
@LifecycleScenario
class RestoreIT {
    private static final String RESTORE = "fci recover --name n1 --profile " + ServingCluster.PROFILE
            + " --others-are-off n1,n2 --from /packages/";

    @RegisterExtension
    static final ServingCluster CLUSTER = new ServingCluster(() -> DebianMachines.up(5));

    @Test
    void aBackupIsRestoredOntoEmptyMachinesWithoutAnEditor() {
        CLUSTER.init("n1");
        CLUSTER.createGroup();
        CLUSTER.join("n2");
        CLUSTER.on("n1", "cd /packages && fci user add alice --role operator").orFail();
        var id = CLUSTER.fci("backup /packages/backup -o json").orFail().json().get("clusterId").getAsString();
        // The backup does not know this epoch.
        var before = CLUSTER.moveTo("n2");

        CLUSTER.install("n3");
        refused(RESTORE + "backup --yes", 5, "a node is running at " + DebianMachines.address("n1"));
        List.of("n1", "n2").forEach(CLUSTER.machines()::powerOff);
        CLUSTER.dropMembers("n1", "n2");
        CLUSTER.on("n3", "head -c 300 /packages/backup > /packages/truncated").orFail();
        refused(RESTORE + "truncated --yes", 2, "truncated or damaged");
        CLUSTER.on("n3", RESTORE + "backup --dry-run && test ! -e /etc/fci/node.yaml").orFail();

        assertThat(CLUSTER.on("n3", RESTORE + "backup --yes").orFail().out()).contains("/etc/fci/tls/ca.pem",
                "systemctl enable --now fci", "fci token NAME --replace");
        CLUSTER.on("n3", "systemctl enable --now fci").orFail();
        CLUSTER.addMember("n3");
        var mark = CLUSTER.client().awaitFailover(before);
        CLUSTER.install("n4");
        CLUSTER.join("n4", "n2 --replace", "");
        CLUSTER.join("n5");
        CLUSTER.awaitHealthy(List.of("n1", "n2", "n5"));
        CLUSTER.client().assertNoOutageSince(mark);

        var asAlice = "FCI_TLS_DIR=/packages/alice fci status -o json --endpoint " + DebianMachines.address("n4")
                + ":7400";
        assertThat(CLUSTER.on("n5", asAlice).code()).as("with the old CA").isNotZero();
        assertThat(CLUSTER.on("n5", "cp /etc/fci/tls/ca.pem /packages/alice/ && " + asAlice).orFail().out())
                .as("with the new CA").contains(id);

        CLUSTER.machines().powerOff("n3");
        CLUSTER.client().awaitFailover(mark);
    }

    private static void refused(String command, int code, String reason) {
        var answer = CLUSTER.on("n3", command);
        assertThat(answer.err()).contains(reason);
        assertThat(answer.code()).isEqualTo(code);
        CLUSTER.on("n3", "test ! -e /etc/fci/node.yaml").orFail();
    }
}
