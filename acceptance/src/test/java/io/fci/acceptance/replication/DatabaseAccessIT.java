package io.fci.acceptance.replication;

import static io.fci.acceptance.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The addresses on which an adopted PostgreSQL admits clients.
@Tag("agents")
class DatabaseAccessIT {
    @AutoClose
    private final PostgresLab db = new PostgresLab(false);

    private boolean admits(String address) {
        return db.lab.onClient("pg_isready", "--host", address, "--timeout", "2").code() == 0;
    }

    private void awaitAdmission(String address, boolean expected) {
        eventually("the access through " + address + " changes", GroupCopies.LIMIT, () -> admits(address),
                admitted -> admitted == expected);
    }

    private String addAddress(String node, int host) {
        db.sh(node, "ip address add %s/24 dev $(ip -o route get %s | cut -d ' ' -f 3)"
                .formatted(db.lab.plan.host(host), db.lab.plan.host(250)));
        return db.lab.plan.host(host);
    }

    @Test
    void onlyConfiguredAddressesAdmitClients() {
        db.explaining(() -> {
            var ofPrimary = addAddress("n1", 61);
            var ofStandby = addAddress("n2", 62);
            db.create(db.cluster(), "data_from: n1").orFail();
            db.await("all copies are in sync", GroupCopies::isComplete);
            assertThat(admits(db.address)).isTrue();
            assertThat(admits(db.lab.plan.address("n2"))).isTrue();
            assertThat(admits(ofPrimary)).isFalse();

            var started = db.sql("n2", "select pg_postmaster_start_time()");
            db.moveTo("n2");
            awaitAdmission(db.address, true);
            assertThat(admits(ofStandby)).isFalse();

            var ofDependant = db.lab.plan.host(52);
            db.lab.fci("create", "reads", "--ip", ofDependant + "/24", "--requires", "standby:db").orFail();
            awaitAdmission(ofDependant, true);

            db.lab.fci("set", "db", "listen_addresses=localhost," + ofStandby).orFail();
            awaitAdmission(ofStandby, true);
            assertThat(admits(ofPrimary)).isFalse();
            db.lab.fci("set", "db", "listen_addresses=localhost").orFail();
            awaitAdmission(ofStandby, false);
            assertThat(db.sql("n2", "select pg_postmaster_start_time()")).isEqualTo(started);
        });
    }
}
