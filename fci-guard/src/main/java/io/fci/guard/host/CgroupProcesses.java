package io.fci.guard.host;

import io.fci.guard.containment.Cgroups;
import io.fci.guard.containment.Containment;
import io.fci.guard.containment.EscapePolicy;
import io.fci.guard.containment.ProcFiles;
import io.fci.guard.linux.Descriptor;
import io.fci.guard.linux.ListenFilter;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Places are cgroups (version 2). One write to the root's `cgroup.kill` ends everything of every group, whatever forked,
/// changed its session or is stopped; a cgroup that was removed cannot be joined.
final class CgroupProcesses extends PlaceTree {
    private static final byte[] ONE = "1".getBytes(StandardCharsets.US_ASCII);
    /// Every `GROUP.EPOCH/RESOURCE` in the path of a cgroup. The part before it depends on the cgroup namespace.
    private static final Pattern RESOURCE_PATH = Pattern.compile("/(?=([!-.0-~]+\\.[0-9]+/[!-.0-~]+))");

    /// Opened once: at the instant of loss there is nothing left to do but the write.
    private final FileOutputStream killSwitch;
    private final Optional<UnitSlices> units;
    private final Optional<Containment> containment;

    CgroupProcesses(Path root) throws IOException {
        this(root, Optional.empty());
    }

    /// @param units where processes of these groups are, too
    CgroupProcesses(Path root, Optional<UnitSlices> units) throws IOException {
        this(root, units, Optional.empty());
    }

    /// @param containment follows the processes that leave these cgroups
    CgroupProcesses(Path root, Optional<UnitSlices> units, Optional<Containment> containment) throws IOException {
        super(root);
        this.containment = containment;
        this.units = units;
        Files.createDirectories(root);
        killSwitch = new FileOutputStream(root.resolve("cgroup.kill").toFile());
    }

    @Override
    public void killAll() {
        try {
            killSwitch.write(ONE);
        } catch (IOException e) {
            // Cannot be dealt with here and now. The teardown writes again and verifies; what it cannot verify makes the
            // node fence itself.
        }
        killEscaped(root());
        try {
            if (units.isPresent()) {
                units.get().killAll();
            }
        } catch (IOException e) {
            // As above.
            return;
        }
    }

    @Override
    public boolean anyRunning() throws IOException {
        // The slice is read twice for the same reason as a place in running().
        return unitsRunning() || super.anyRunning() || unitsRunning();
    }

    @Override
    public void removeAll() throws IOException {
        super.removeAll();
        if (containment.isPresent()) {
            // Also the places that the launcher has removed.
            containment.get().retire(root());
        }
    }

    private boolean unitsRunning() throws IOException {
        return units.isPresent() && isPopulated(units.get().parent());
    }

    @Override
    public void requireUnits() throws RefusedException {
        if (units.isEmpty()) {
            throw UnitSlices.none();
        }
    }

    @Override
    public boolean followsSessions() {
        // Only the machine's own service uses the second marker.
        return units.isPresent();
    }

    @Override
    public Descriptor filterListeners(GroupEpoch of, String resource) throws IOException {
        return ListenFilter.attach(place(of, resource));
    }

    @Override
    public void supervise(GroupEpoch of, String resource, EscapePolicy policy) {
        if (containment.isPresent()) {
            containment.get().supervise(place(of, resource), of.group(), resource, policy);
        }
    }

    @Override
    public Optional<String> uncontained(String group, String resource) {
        return containment.flatMap(it -> it.uncontained(group, resource));
    }

    @Override
    public Optional<String> awaitedService(GroupEpoch of, String resource) {
        return containment.flatMap(it -> it.awaitedService(place(of, resource)));
    }

    @Override
    public void whenExamined(GroupEpoch of, String resource, Consumer<Boolean> then) {
        if (containment.isPresent()) {
            containment.get().whenExamined(place(of, resource), then);
        } else {
            then.accept(false);
        }
    }

    @Override
    public boolean interrupt(GroupEpoch of, String resource) throws IOException {
        killInside(place(of, resource));
        return !isPopulated(place(of, resource));
    }

    @Override
    public Set<Integer> members(GroupEpoch of, String resource) throws IOException {
        var members = new TreeSet<>(super.members(of, resource));
        if (containment.isPresent()) {
            members.addAll(containment.get().members(place(of, resource)::equals));
            // Those that were moved back meanwhile.
            members.addAll(super.members(of, resource));
        }
        return members;
    }

    /// Reads the cgroup that the kernel names, and then the adopted ones, instead of those of all groups.
    @Override
    public boolean contains(int pid) throws IOException {
        // The search for escaped processes may move this one back.
        return isInResourceCgroup(pid) || (containment.isPresent()
                && (containment.get().members(this::isResourceCgroup).contains(pid) || isInResourceCgroup(pid)));
    }

    private boolean isResourceCgroup(Path cgroup) {
        return cgroup.startsWith(root()) && cgroup.getNameCount() == root().getNameCount() + 2;
    }

    private boolean isInResourceCgroup(int pid) throws IOException {
        for (var path = RESOURCE_PATH.matcher(ProcFiles.read(pid, "cgroup")); path.find();) {
            if (membersOfResource(root().resolve(path.group(1))).contains(pid)) {
                return true;
            }
        }
        return false;
    }

    /// A cgroup has dozens of files, and a stat of each would take most of a teardown's time.
    @Override
    List<String> directories(Path in) throws IOException {
        return Cgroups.children(in).stream().map(child -> child.getFileName().toString()).toList();
    }

    /// Nothing can leave an empty place, so that is read first; the search may move a process back, so also last.
    @Override
    boolean running(Path place) throws IOException {
        return isPopulated(place)
                || (containment.isPresent() && (containment.get().isRunning(place) || isPopulated(place)));
    }

    private static boolean isPopulated(Path place) throws IOException {
        try {
            return Files.readString(place.resolve("cgroup.events")).contains("populated 1");
        } catch (IOException e) {
            // Removed before it was opened, or between that and the reading.
            if (Files.isDirectory(place)) {
                throw e;
            }
            return false;
        }
    }

    @Override
    void kill(Path place) throws IOException {
        // First, so that no process is moved back after the kill.
        killEscaped(place);
        killInside(place);
    }

    @Override
    public void freeze(GroupEpoch of, String resource) throws IOException {
        Cgroups.setFrozen(place(of, resource), true);
    }

    private void killEscaped(Path place) {
        if (containment.isPresent()) {
            containment.get().kill(place);
        }
    }

    private static void killInside(Path place) throws IOException {
        try (var kill = new FileOutputStream(place.resolve("cgroup.kill").toFile())) {
            kill.write(ONE);
        } catch (IOException e) {
            if (Files.isDirectory(place)) {
                throw e;
            }
        }
    }

    @Override
    void limit(Path place, String what, String file, long most) throws IOException, RefusedException {
        Controllers.limit(place, what, file, most);
    }

    @Override
    void requireLimit(Path place, String what, String file) throws IOException, RefusedException {
        Controllers.require(place, what, file);
    }

    @Override
    Set<Integer> membersOf(Path place) throws IOException {
        try {
            return Files.readAllLines(place.resolve("cgroup.procs")).stream().map(Integer::valueOf)
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            if (Files.isDirectory(place)) {
                throw e;
            }
            return Set.of();
        }
    }

    /// Making and removing a cgroup costs more than most programs that look whether a resource is well. One without others below has two
    /// names: its own, and its `.`.
    @Override
    boolean isReusable(Path place) throws IOException {
        return (int) Files.getAttribute(place, "unix:nlink") == 2;
    }

    /// A resource may have made cgroups below its own.
    @Override
    void removeLeaf(Path place) throws IOException {
        for (var below : directories(place)) {
            removeLeaf(place.resolve(below));
        }
        Files.deleteIfExists(place);
        if (containment.isPresent()) {
            containment.get().retire(place);
        }
    }

    /// A privileged guard may be exempt from the kernel's out-of-memory killer; its children are not. dash's `exit` in
    /// front of `exec` is what keeps a process out that could not join.
    @Override
    String joinScript(Path place) {
        return "echo 0 > \"$1/cgroup.procs\" || exit 125; { echo 0 > /proc/self/oom_score_adj; } 2>/dev/null; "
                + (containment.isPresent() ? containment.get().markingScript(place) : "");
    }
}
