package io.fci.core.state;

import io.fci.core.state.ResourceKind.Process;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;

/// A file system that is mounted where its group is, and nowhere else.
///
/// @param device as `mount` takes it: "/dev/vg/orders", "UUID=...", "nas:/orders"
/// @param format "ext4"
/// @param options with commas between them; empty: none
/// @param repairs it is looked after before it is mounted, as far as that needs no person
/// @param safeWithoutFencing two nodes cannot write to it at once, whatever they do
public record FileSystem(String device, String directory, String format, String options, boolean repairs,
        boolean safeWithoutFencing) implements ResourceKind.Program {
    /// Comes with the daemon, which knows where that is.
    private static final String PROGRAM = "fci-file-system";
    private static final String MONITOR = "monitor";
    private static final Pattern TAG = Pattern.compile("(UUID|LABEL|PARTUUID|PARTLABEL)=.*");
    /// A device that hangs does not answer any more.
    private static final long MONITOR_MILLIS = 30_000;

    @Override
    public Process process() {
        return new Process(command("start"), Sorted.empty(), Optional.empty(), Optional.empty(), Process.SIGTERM,
                command("stop"), new Readiness.Completed(), Provision.usual());
    }

    private List<String> command(String action) {
        return List.of(PROGRAM, action, device, directory, format, options, repairs ? "repair" : "skip");
    }

    @Override
    public List<HealthCheck> ownChecks(ResourcePolicy policy) {
        return List.of(new HealthCheck(new HealthCheck.Exec(command(MONITOR)), policy.checkIntervalMillis(),
                MONITOR_MILLIS, 1, 0));
    }

    /// Two nodes could write to it at once if another one took over from one that is only out of reach.
    public boolean needsFencing() {
        return !safeWithoutFencing && isWritable();
    }

    public boolean isWritable() {
        // As in mount(8), the last of the two wins.
        var all = Arrays.asList(options.split(","));
        return all.lastIndexOf("ro") <= all.lastIndexOf("rw");
    }

    @Override
    public SortedMap<String, String> told(String group, String resource, ResourcePolicy policy) {
        return Sorted.with(Sorted.<String, String>empty(), "FCI_SAFE_TO_SHARE", Boolean.toString(!needsFencing()));
    }

    /// Others come from a server or from nowhere.
    public boolean isOnDevice() {
        return device.startsWith("/dev/") || TAG.matcher(device).matches();
    }

    @Override
    public Optional<String> mounts() {
        return Optional.of(directory);
    }

    @Override
    public boolean serves() {
        return false;
    }

    @Override
    public String called(List<String> command) {
        return command.getFirst().equals(PROGRAM)
                ? "the file system at " + directory
                : command.getFirst();
    }

    @Override
    public ResourceKind.Exit exit(List<String> command, int status) {
        if (!command.getFirst().equals(PROGRAM)) {
            return ResourceKind.Program.super.exit(command, status);
        }
        return new ResourceKind.Exit(status == 0, status == 0
                ? device + " is mounted at " + directory
                : switch (command.get(1)) {
                    case "start" -> device + " cannot be mounted at " + directory;
                    case MONITOR -> called(command) + " is not as it should be";
                    default -> called(command) + " cannot be unmounted";
                });
    }

    @Override
    public String type() {
        return "file_system";
    }
}
