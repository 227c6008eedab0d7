package app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.fci.client.FailoverInstance;
import io.fci.client.FciClient;
import io.fci.testkit.FciExtension;
import io.fci.testkit.TestCluster;
import java.io.PrintWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** A user's test with the kit, and a main method that runs it on the project's own JUnit. */
@ExtendWith(FciExtension.class)
public final class KitProbe {
    @Test
    void aCrashMovesTheInstance(TestCluster cluster, FciClient fci) {
        cluster.dropNextResponse();
        fci.groups().create(FailoverInstance.named("orders").process("/bin/true").toGroup());
        assertEquals(1, cluster.droppedResponses());
        var first = cluster.awaitOnline("orders");
        cluster.crash(first.node());
        assertTrue(cluster.awaitOnline("orders").epoch() > first.epoch());
    }

    public static void main(String[] args) {
        var results = new SummaryGeneratingListener();
        LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().selectors(selectClass(KitProbe.class)).build(), results);
        results.getSummary().printFailuresTo(new PrintWriter(System.out, true), 100);
        assertEquals(1, results.getSummary().getTestsSucceededCount());
        System.out.println("probe passed");
    }
}
