package io.fci.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.cli.Fci;
import io.fci.cli.output.Terminal;
import io.fci.client.FciClient;
import io.fci.client.PreconditionException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("thorough")
@ExtendWith(FciExtension.class)
class KitSuspensionTest {
    @Test
    void theSameInstanceContinuesUntilItsNodeIsLost(TestCluster cluster, FciClient fci) throws InterruptedException {
        var service = Service.online(cluster);
        var lease = service.nextRun().lease();
        var lost = new CountDownLatch(1);
        var ended = new CountDownLatch(1);
        lease.onLost(lost::countDown);
        lease.onEnded(ended::countDown);

        cluster.suspend("n1");
        assertThat(lost.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(lease.remaining()).isZero();
        assertThat(fci.instances().checkOwnership("orders", lease.epoch()).left()).isZero();

        cluster.resume("n1");
        assertThat(lease.validFor(Duration.ofMinutes(1))).isTrue();
        assertThat(fci.instances().checkOwnership("orders", lease.epoch()).left()).isPositive();
        assertThat(cluster.awaitOnline("orders")).isEqualTo(new Owner("n1", lease.epoch()));
        assertThat(ended.getCount()).isOne();

        cluster.suspend("n1");
        cluster.crash("n1");
        assertThat(ended.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(cluster.awaitOnline("orders").node()).isEqualTo("n2");
        assertThat(service.history).containsExactly("start n1", "stop n1", "start n2");
        assertThatThrownBy(() -> fci.instances().checkOwnership("orders", lease.epoch()))
                .isInstanceOf(PreconditionException.class);
    }

    @Test
    void aMoveWaitsForTheSuspendedOwner(TestCluster cluster, FciClient fci) {
        var service = Service.online(cluster);
        cluster.suspend("n1");
        var move = fci.groups().move("orders");
        assertThatThrownBy(() -> cluster.suspend("n1")).hasMessageContaining("already suspended");
        assertThat(service.history).containsExactly("start n1");

        cluster.resume("n1");
        move.await(Duration.ofSeconds(30));
        assertThat(service.history).containsExactly("start n1", "stop n1", "start n2");
        assertThatThrownBy(() -> cluster.resume("n1")).hasMessageContaining("not suspended");
    }

    @Test
    void theCommandsChangeWhatAnExpiryDoes(TestCluster cluster) {
        Service.online(cluster);
        assertThat(fci(cluster, 0, "settings")).containsPattern("suspend_limit +30s");
        assertThat(fci(cluster, 0, "status orders")).contains("is suspended for up to 30s");

        fci(cluster, 0, "settings set suspend_limit=0");
        assertThat(fci(cluster, 0, "settings -o json")).contains("\"suspendLimit\": \"0s\"");
        assertThat(fci(cluster, 0, "status orders")).contains("is killed: the cluster's suspend_limit is 0");
        assertThat(fci(cluster, 0, "validate --check cluster.suspend-limit"))
                .contains("fci settings set suspend_limit=30s");
        assertThatThrownBy(() -> cluster.suspend("n1")).hasMessageContaining("would kill group 'orders'");

        fci(cluster, 0, "create web --process /bin/cat --suspend-limit 1500ms");
        assertThat(fci(cluster, 0, "status web")).contains("is suspended for up to 1500ms");
        assertThat(fci(cluster, 0, "export web")).containsPattern("suspend_limit: .?1(500ms|.500s|.5s)");
    }

    @Test
    void aWrongSettingChangesNothing(TestCluster cluster, FciClient fci) {
        assertThat(fci(cluster, 2, "settings set limit=1s")).contains("the settings are suspend_limit");
        assertThat(fci(cluster, 2, "settings set suspend_limit")).contains("one value");
        assertThat(fci(cluster, 2, "settings set suspend_limit=1s suspend_limit=2s")).contains("one value");
        assertThat(fci(cluster, 2, "settings set suspend_limit=soon")).contains("not a duration");
        assertThat(fci(cluster, 2, "settings set suspend_limit=11m")).contains("give 0s to 600s");
        assertThat(fci(cluster, 2, "settings -o json set suspend_limit=1s")).contains("after 'set'");
        assertThat(fci(cluster, 0, "settings set suspend_limit=1s --dry-run")).contains("Nothing was changed");
        assertThat(fci.async().settings().get().join().getSuspendLimit().getSeconds()).isEqualTo(30);
    }

    private static String fci(TestCluster cluster, int expectedExit, String arguments) {
        var output = new StringWriter();
        var terminal = new Terminal(new PrintWriter(output), new PrintWriter(output), false);
        int exit = Fci.execute(terminal, (arguments + " --plaintext --endpoint " + cluster.endpoint("n1")).split(" "));
        assertThat(exit).as("%s", output).isEqualTo(expectedExit);
        return output.toString();
    }
}
