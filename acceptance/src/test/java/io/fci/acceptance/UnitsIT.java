package io.fci.acceptance;

import static io.fci.acceptance.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/// Debian's nginx, as its package installs it, becomes an instance on three machines under systemd.
@Tag("agents")
@TestInstance(Lifecycle.PER_CLASS)
class UnitsIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String PAGE = "http://10.77.0.52/";

    @AutoClose
    private DebianMachines machines;

    @BeforeAll
    void up() {
        machines = DebianMachines.up();
        machines.install();
        machines.cluster();
    }

    @Test
    void aUnitOfSystemdIsStartedWatchedAndEndedByItsGroupAlone() {
        machines.on("n1", "fci create web --ip 10.77.0.52/24 --unit nginx.service --check http:80/ --no-wait").orFail();
        told("has nginx.service enabled");
        for (var node : DebianMachines.NODES) {
            machines.on(node, "systemctl disable --now nginx").orFail();
        }
        machines.on("n1", "fci clear web").orFail();
        var first = machines.owner("n1", "web");
        var killed = process(first);
        assertThat(killed).contains("/fci.slice/nginx.service");
        answers();
        machines.on(first, "systemctl reload nginx").orFail();
        assertThat(process(first)).isEqualTo(killed);

        machines.on(first, "systemctl kill --signal=KILL nginx").orFail();
        eventually("it runs again", LIMIT, () -> process(first), now -> !now.isEmpty() && !now.equals(killed));
        told("nginx.service ended: its program was killed by signal 9");
        answers();

        var second = DebianMachines.other(first);
        startedByHand(second);
        machines.on("n1", "fci move web " + second).orFail();
        assertThat(process(first)).isEmpty();
        var moved = process(second);
        assertThat(moved).contains("/fci.slice/nginx.service");

        // Its launcher ends it.
        machines.on(second, "kill -KILL $(cat /run/fci/guard.pid); while test -d /proc/"
                + moved.lines().findFirst().orElseThrow() + "; do sleep 0.01; done").orFail();
        eventually("it is online again", LIMIT, () -> process(machines.owner("n1", "web")), now -> !now.isEmpty());
        answers();

        machines.on("n1", "fci offline web").orFail();
        machines.on(first, "systemctl restart dbus").orFail();
        startedByHand(first);
        for (var node : DebianMachines.NODES) {
            assertThat(process(node)).isEmpty();
            machines.on(node, "systemctl mask nginx").orFail();
        }
        machines.on("n1", "fci online web --no-wait").orFail();
        told("systemctl unmask nginx.service");
        machines.on("n1", "fci delete web --force").orFail();
        theExampleOfTheManualRuns();
    }

    private void theExampleOfTheManualRuns() {
        DebianMachines.NODES.forEach(node -> machines.on(node, "systemctl unmask nginx").orFail());
        var zone = "$(awk '/^zone:/ { print $2 }' /etc/fci/node.yaml)";
        machines.on("n1",
                "cat > /tmp/orders.yaml <<END\n" + ResourcesPage.example("systemd_unit").replace("fci.test", zone)
                        + "END\nfci create -f /tmp/orders.yaml --no-wait")
                .orFail();
        assertThat(process(machines.owner("n1", "orders"))).contains("/fci.slice/nginx.service");
    }

    /// The node has found the unit idle before, and asks again only after a signal or on a new connection.
    private void startedByHand(String node) {
        var words = "runs nginx.service outside of the group";
        eventually("nothing is lacked", LIMIT, () -> machines.on("n1", "fci move web --dry-run " + node),
                ran -> ran.code() == 0);
        machines.on(node, "systemctl start nginx").orFail();
        eventually("it is known to run", LIMIT, () -> machines.on("n1", "fci move web --dry-run " + node),
                ran -> ran.err().contains(words));
        machines.on(node, "systemctl stop nginx").orFail();
        eventually("it is known to be stopped", LIMIT, () -> machines.on("n1", "fci move web --dry-run " + node),
                ran -> ran.code() == 0);
    }

    private void answers() {
        eventually("a client gets its page", LIMIT, () -> machines.client("curl", "-sS", "-m", "1", PAGE),
                ran -> ran.out().contains("nginx"));
    }

    private void told(String what) {
        eventually("the cluster says: " + what, LIMIT,
                () -> machines.on("n1", "fci status web; fci history web").out(), said -> said.contains(what));
    }

    /// Number and control group of the unit's main process; empty when there is none.
    private String process(String node) {
        return machines.on(node,
                "p=$(systemctl show -p MainPID --value nginx); test $p = 0 || { echo $p; cat /proc/$p/cgroup; }").out()
                .strip();
    }
}
