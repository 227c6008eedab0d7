package example.orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fci.client.FailoverInstance;
import io.fci.client.FciClient;
import io.fci.client.lease.Lease;
import io.fci.client.resolver.FciChannels;
import io.fci.testkit.FciExtension;
import io.fci.testkit.TestCluster;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(FciExtension.class)
class OrdersTest {
    private String database;
    private FciChannels.Registration registration;
    private OrderClient client;

    @BeforeEach
    void deploy(TestCluster cluster, FciClient fci, @TempDir Path sharedDisk) {
        database = "jdbc:sqlite:" + sharedDisk.resolve("orders.db");
        cluster.register("orders", context -> {
            var lease = Lease.fromEnvironment(context.environment());
            lease.onEnded(() -> context.exit(1));
            return OrderServer.start(context.address(OrderServer.PORT), lease, database)::stop;
        });
        fci.groups().create(FailoverInstance.named("orders").address("192.0.2.50/24").process("/opt/orders/server")
                .toGroup());
        registration = FciChannels.register(fci);
        client = new OrderClient();
    }

    @AfterEach
    void disconnect() {
        client.close();
        registration.close();
    }

    @Test
    void ordersSurviveACrash(TestCluster cluster) throws InterruptedException {
        long first = client.place("tea");
        cluster.crash(cluster.owner("orders"));

        assertTrue(client.place("milk") > first);
        assertEquals(2, client.count());
    }

    @Test
    void theSameInstanceContinuesAfterAPause(TestCluster cluster) throws InterruptedException {
        long first = client.place("tea");
        var owner = cluster.owner("orders");
        cluster.suspend(owner);
        cluster.resume(owner);

        assertEquals(first, client.place("milk"));
    }

    @Test
    void theClientFollowsAMove(FciClient fci) throws InterruptedException {
        long first = client.place("tea");
        fci.groups().move("orders").await(Duration.ofSeconds(30));

        assertTrue(client.place("milk") > first);
    }

    @Test
    void aFrozenOwnerCannotWriteWhenItResumes(TestCluster cluster) throws SQLException, InterruptedException {
        var old = cluster.awaitOnline("orders");
        // Stands for a request that had passed the lease check when its machine was frozen.
        try (var stale = OrderStore.open(database, old.epoch())) {
            cluster.freeze(old.node());
            cluster.awaitOnline("orders");

            assertThrows(OrderStore.FencedException.class, () -> stale.place("late", "tea"));
        }
        assertEquals(0, client.count());
    }
}
