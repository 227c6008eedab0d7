package io.fci.sim;

import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.state.GroupName;
import io.fci.core.state.ResourceName;
import io.fci.guard.host.Freezers;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.HostAddresses;
import io.fci.guard.host.Places;
import io.fci.guard.linux.Signalable;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// A modelled kernel as the hands of a guard see one.
final class KernelCalls implements Places, HostAddresses, Freezers {
    static final Target LINK = new Target(1, "eth0");

    private static final int KILL = 9;

    private final World world;
    private final Host host;
    /// A resource has a place of its own from its first start on.
    private final Map<EpochKey, Set<String>> rooms = new TreeMap<>();

    KernelCalls(World world, Host host) {
        this.world = world;
        this.host = host;
    }

    static GroupEpoch epoch(EpochKey of) {
        return new GroupEpoch(of.group().value(), of.epoch());
    }

    static EpochKey key(GroupEpoch of) {
        return new EpochKey(new GroupName(of.group()), of.epoch());
    }

    // ---- processes

    /// A process as its parent has it. Asked to end, it takes its time.
    record Main(World world, Host host, Kernel.Process process) implements Signalable {
        @Override
        public boolean signal(int signo) {
            if (process.completed()) {
                host.kernel.dismiss(process);
                return true;
            }
            if (process.gone()) {
                return false;
            }
            if (signo == KILL) {
                host.kernel.kill(process);
            } else {
                var copy = world.database.flatMap(database -> database.programOf(process));
                copy.ifPresent(CopyProgramTwin::terminate);
                if (copy.filter(CopyProgramTwin::exitsByItself).isEmpty()) {
                    host.later(world.dice.between(50 * Timeline.MILLI, 4 * Timeline.SECOND),
                            () -> host.kernel.end(process));
                }
            }
            return true;
        }
    }

    /// @param process has not joined its place yet
    Main started(Kernel.Process process) {
        rooms.computeIfAbsent(process.of, _ -> new TreeSet<>()).add(process.resource.value());
        return new Main(world, host, process);
    }

    @Override
    public void killAll() {
        host.kernel.open().forEach(host::killGroup);
    }

    @Override
    public boolean anyRunning() {
        return host.kernel.anyRunning();
    }

    @Override
    public void removeAll() throws IOException {
        rooms.clear();
        if (!host.kernel.removePlaces()) {
            throw new IOException("somebody has just joined a place");
        }
    }

    @Override
    public void open(GroupEpoch of) {
        host.kernel.open(key(of));
    }

    @Override
    public boolean isOpen(GroupEpoch of) {
        return host.kernel.isOpen(key(of));
    }

    @Override
    public List<GroupEpoch> open() {
        return host.kernel.open().stream().map(KernelCalls::epoch).toList();
    }

    @Override
    public boolean running(GroupEpoch of, String resource) {
        return host.kernel.running(key(of), new ResourceName(resource));
    }

    @Override
    public void kill(GroupEpoch of, String resource) {
        host.kernel.kill(key(of), new ResourceName(resource));
    }

    @Override
    public void remove(GroupEpoch of, String resource) throws IOException {
        if (running(of, resource)) {
            throw new IOException("somebody has just joined the place of " + resource);
        }
        rooms.getOrDefault(key(of), new TreeSet<>()).remove(resource);
    }

    @Override
    public List<String> resources(GroupEpoch of) {
        return List.copyOf(rooms.getOrDefault(key(of), Set.of()));
    }

    @Override
    public void remove(GroupEpoch of) throws IOException {
        if (!host.kernel.removePlace(key(of))) {
            throw new IOException("somebody has just joined a place of " + of);
        }
    }

    // ---- the guard's freezers

    @Override
    public void freeze(GroupEpoch of) {
        host.kernel.freeze(key(of));
    }

    @Override
    public void thaw(GroupEpoch of) {
        if (!world.keeps(Rule.THE_LAUNCHER_HAS_ITS_OWN_FREEZER)) {
            host.kernel.thawNode();
        }
        host.kernel.thaw(key(of));
    }

    @Override
    public void kill(GroupEpoch of) {
        freeze(of);
        host.killGroup(key(of));
    }

    @Override
    public void killUngrouped() {
        // No modelled process leaves its group's cgroup.
    }

    @Override
    public void killSpawnedWhileFrozen(GroupEpoch of) {
        // No systemd is modelled.
    }

    @Override
    public boolean isFrozen(GroupEpoch of) {
        return host.kernel.isFrozen(key(of)) || !world.keeps(Rule.A_FREEZE_IS_VERIFIED);
    }

    @Override
    public boolean isEmpty(GroupEpoch of) {
        return !host.kernel.running(key(of));
    }

    @Override
    public boolean isEmptyExcept(Set<GroupEpoch> groups) {
        return host.kernel.processes().stream().allMatch(process -> groups.contains(epoch(process.of)));
    }

    @Override
    public boolean isQuiet(GroupEpoch of) {
        return host.kernel.processes(key(of)).stream()
                .allMatch(process -> world.keeps(Rule.A_PENDING_KILL_IS_NOT_QUIET)
                        ? host.kernel.isExiting(process)
                        : !process.isAlive());
    }

    /// No modelled process can. With true, the guard accepts neither a frozen nor a quiet group, but only its exit.
    @Override
    public boolean mayEscapeFreeze(GroupEpoch of) {
        return !world.keeps(Rule.A_QUIET_GROUP_MAY_EXIT_SLOWLY);
    }

    @Override
    public long recaptures(GroupEpoch of) {
        return 0;
    }

    @Override
    public long cpuMicros(GroupEpoch of) {
        return host.kernel.processes(key(of)).stream().anyMatch(host.kernel::isExiting)
                ? host.clock.now() / Timeline.MICRO
                : 0;
    }

    @Override
    public Optional<String> describeTask(GroupEpoch of) {
        return Optional.empty();
    }

    @Override
    public boolean isFreeOfIoUring(GroupEpoch of) {
        return true;
    }

    @Override
    public boolean usesIoUring(GroupEpoch of) {
        return false;
    }

    @Override
    public boolean hasForeignCgroup(GroupEpoch of) {
        return false;
    }

    @Override
    public boolean hasOutsideService(GroupEpoch of) {
        return false;
    }

    @Override
    public void onForeignCgroup(Consumer<GroupEpoch> listener) {
        // There are none.
    }

    @Override
    public boolean isNodeFrozen() {
        return host.kernel.isNodeFrozen();
    }

    @Override
    public boolean isNodeCgroupFrozen() {
        return isNodeFrozen();
    }

    // ---- addresses

    /// The thread may be late before it gets there: [HandsTwin] lets it happen.
    @Override
    public void add(Target target, InetAddress address, int seconds) {}

    @Override
    public void keep(Target target, InetAddress address, int seconds) {
        host.kernel.keep(address.getHostAddress(), host.steered.now() + seconds * Timeline.SECOND);
    }

    @Override
    public void remove(InetAddress address) {
        host.kernel.remove(address.getHostAddress());
    }

    @Override
    public void removeMarked() {
        host.kernel.removeAddresses();
    }

    @Override
    public boolean has(InetAddress address) {
        return host.kernel.has(address.getHostAddress());
    }

    @Override
    public List<InetAddress> marked() {
        return host.kernel.addresses().stream().map(InetAddress::ofLiteral).toList();
    }
}
