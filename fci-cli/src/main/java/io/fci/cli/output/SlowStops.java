package io.fci.cli.output;

import io.fci.client.FciClient;
import io.fci.client.FciException;
import io.fci.v1.Group;
import io.fci.v1.Operation;
import io.fci.v1.ReadOptions;
import io.fci.v1.ResourceStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Says which processes an operation waits for, and until when: one that takes its time to end, for instance because of clients of its
/// own, would look like a cluster that hangs.
public final class SlowStops implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final long AGAIN_NANOS = 10_000_000_000L;
    private static final String GROUPS = "groups/";

    private final FciClient client;
    private final Terminal terminal;
    private final List<String> targets;
    private final Map<String, Long> told = new HashMap<>();
    private final Thread thread = Thread.ofVirtual().name("slow-stops").unstarted(this::run);
    private boolean over;

    private SlowStops(FciClient client, Terminal terminal, Operation operation) {
        this.client = client;
        this.terminal = terminal;
        this.targets = List.copyOf(operation.getTargetsList());
    }

    /// Until it is closed.
    public static SlowStops of(FciClient client, Terminal terminal, Operation operation) {
        var stops = new SlowStops(client, terminal, operation);
        stops.thread.start();
        return stops;
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(PATIENCE);
                groups().flatMap(SlowStops::waits).forEach(this::tell);
            }
        } catch (InterruptedException e) {
            return; // The operation has ended.
        } catch (FciException e) {
            return; // Whoever waits for the operation is told.
        }
    }

    /// Those that the operation is about, or that are on the node that it is about.
    private Stream<Group> groups() {
        return targets.stream().flatMap(target -> target.startsWith(GROUPS)
                ? Stream.of(client.groups().get(target))
                : client.groups().summaries(ReadOptions.getDefaultInstance()).getGroupsList().stream()
                        .filter(group -> group.getStatus().getOwner().equals(target)));
    }

    /// @param process that is waited for
    private record Wait(String process, String words) {}

    private synchronized void tell(Wait wait) {
        long now = System.nanoTime();
        if (!over && (!told.containsKey(wait.process()) || now - told.get(wait.process()) >= AGAIN_NANOS)) {
            told.put(wait.process(), now);
            terminal.line("  waiting for " + wait.process() + ": " + wait.words());
        }
    }

    private static Stream<Wait> waits(Group group) {
        var owner = ShortNames.of(group.getStatus().getOwner());
        return group.getStatus().getResourcesList().stream().filter(ResourceStatus::hasStop).map(resource -> new Wait(
                ShortNames.of(group.getName()) + "/" + ShortNames.of(resource.getName()) + " on " + owner,
                Words.of(resource.getStop())));
    }

    @Override
    public void close() {
        synchronized (this) {
            over = true;
        }
        thread.interrupt();
    }
}
