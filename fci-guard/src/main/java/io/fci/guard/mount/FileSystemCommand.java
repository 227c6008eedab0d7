package io.fci.guard.mount;

import io.fci.guard.protocol.SecretValues;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// `fci-file-system start|monitor|stop DEVICE DIRECTORY TYPE OPTIONS repair|skip`, which the guard runs for a
/// `file_system` resource. Exits with 0, or with 1 and a reason. The action `mark` is [DiskSample#mark].
public final class FileSystemCommand {
    static final String RECORDS = "/run/fci-file-system";

    private static final Set<String> ACTIONS = Set.of("start", "monitor", "stop", "mark", MonitorServer.ACTION);
    private static final String LEASE_FILE = "FCI_LEASE_FILE";
    private static final int USAGE = 64;
    private static final long MAX_PATIENCE_MILLIS = 15_000;
    /// Of a longer reason the daemon would show the end, and the start matters more.
    private static final int MAX_REASON_CHARS = 200;

    private FileSystemCommand() {}

    public static void main(String[] arguments) {
        var environment = System.getenv();
        try {
            if (arguments.length == 2 && arguments[0].equals("--warm-up")) {
                MountWarmUp.run(Path.of(arguments[1]));
            } else if (arguments.length == 6 && ACTIONS.contains(arguments[0])
                    && environment.containsKey("FCI_GROUP") && environment.containsKey("FCI_RESOURCE")) {
                run(arguments[0], List.of(arguments).subList(1, 6), environment);
            } else {
                System.err.println("usage: FCI_GROUP=... FCI_RESOURCE=... fci-file-system start|monitor|stop DEVICE"
                        + " DIRECTORY TYPE OPTIONS repair|skip");
                System.exit(USAGE);
            }
        } catch (IOException | InvalidPathException e) {
            // Mount helpers quote the options that they reject.
            String reason = SecretValues.inMountOptions(arguments.length == 6 ? arguments[4] : "").hide(reason(e));
            if (reason.length() > MAX_REASON_CHARS) {
                System.err.println(reason);
            }
            System.err.println("ocf-exit-reason:" + shortened(reason));
            System.exit(1);
        }
    }

    static String reason(Exception e) {
        // The message of a FileSystemException may be a bare path.
        return (e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage()))
                .replaceAll("\\s*\n\\s*", " ");
    }

    static String shortened(String reason) {
        return reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
    }

    private static void run(String action, List<String> definition, Map<String, String> environment)
            throws IOException {
        var records = Path.of(RECORDS);
        var spec = new MountSpec(definition.get(0), definition.get(1), definition.get(2),
                new MountOptions(definition.get(3)));
        if (action.equals("mark")) {
            System.out.println(DiskSample.mark(spec));
            return;
        }
        var server = MonitorServer.of(records, environment.getOrDefault("FCI_NODE", ""), environment.get("FCI_GROUP"),
                environment.get("FCI_RESOURCE"));
        if (action.equals(MonitorServer.ACTION)) {
            MonitorServer.serve(environment.get(LEASE_FILE) + " " + String.join(" ", definition),
                    new MonitorAction(spec, store(records, environment)));
            return;
        }
        if (action.equals("stop")) {
            server.stop();
        }
        run(action, spec, definition.get(4).equals("repair"), environment, records);
        // Outside a resource's cgroup, nothing would kill the server with its group.
        if (action.equals("start") && environment.containsKey(LEASE_FILE)) {
            start(server, definition);
        }
    }

    private static void start(MonitorServer server, List<String> definition) {
        var command = new ArrayList<>(List.of(System.getProperty("fci.home") + "/bin/fci-file-system",
                MonitorServer.ACTION));
        command.addAll(definition);
        try {
            server.start(command);
        } catch (IOException e) {
            System.err.println("each check will start a JVM, because the monitor did not start: " + reason(e));
        }
    }

    private static RecordStore store(Path records, Map<String, String> environment) throws IOException {
        return RecordStore.of(records, environment.getOrDefault("FCI_NODE", ""), environment.get("FCI_GROUP"),
                environment.get("FCI_RESOURCE"));
    }

    static void run(String action, MountSpec spec, boolean repair, Map<String, String> environment, Path records)
            throws IOException {
        var store = store(records, environment);
        if (action.equals("monitor")) {
            new MonitorAction(spec, store).run();
            return;
        }
        boolean shareable = Boolean.parseBoolean(environment.get("FCI_SAFE_TO_SHARE"));
        long timeout = Long.parseLong(environment.getOrDefault("FCI_TIMEOUT_MILLIS", "60000"));
        var stop = new StopAction(spec, store, shareable,
                Duration.ofMillis(Math.min(timeout * 2 / 3, MAX_PATIENCE_MILLIS)));
        // Subvolumes share a device, and their resources must agree on which is the first and which the last.
        try (var _ = spec.type().equals("btrfs") ? store.lockGroup() : null) {
            if (action.equals("stop")) {
                stop.run();
            } else if (!resume(spec, store, stop)) {
                new StartAction(spec, store, repair, shareable).run();
            }
        }
    }

    /// Keeps the mount of an earlier start if it is in place, and otherwise clears what that start left.
    private static boolean resume(MountSpec spec, RecordStore store, StopAction stop) throws IOException {
        var table = MountTable.current();
        var earlier = RecordRecovery.load(spec, store, table);
        if (earlier.isEmpty()) {
            return false;
        }
        var top = table.top(table.canonical(spec.directory()));
        if (top.isPresent() && earlier.get().matches(top.get(), table)
                && MountSource.of(spec).shownBy(top.get(), top.get().point())) {
            store.write(earlier.get());
            return true;
        }
        stop.release(earlier.get());
        store.remove();
        return false;
    }
}
