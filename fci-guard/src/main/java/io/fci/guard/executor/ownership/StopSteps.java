package io.fci.guard.executor.ownership;

import io.fci.guard.executor.ownership.StopResult.NotStopped;
import io.fci.guard.host.Freezers;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.HostAddresses;
import io.fci.guard.host.Places;
import io.fci.guard.host.Processes;
import io.fci.guard.host.RefusedException;
import io.fci.guard.protocol.HandsReason;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/// The steps that only kill, remove or verify. They cannot create a second owner, so they need no authorization. None
/// waits: the caller repeats a step until its result is [StopResult.Stopped]. The simulator runs them too.
public final class StopSteps {
    public static final StopResult PROCESSES_LEFT = new NotStopped("processes are still running");
    private static final int KILL = 9;

    private final Places places;
    private final Optional<Freezers> freezers;
    private final HostAddresses addresses;
    private final EpochTable epochs;

    public StopSteps(Places places, Optional<Freezers> freezers, HostAddresses addresses, EpochTable epochs) {
        this.places = places;
        this.freezers = freezers;
        this.addresses = addresses;
        this.epochs = epochs;
    }

    // ---- one resource

    public boolean isRunning(OpenEpoch open, String resource) throws IOException {
        return places.running(open.id(), resource) || open.mains().containsKey(resource);
    }

    /// Whether the resource has neither a process nor an address.
    public StopResult verify(OpenEpoch open, String resource) throws IOException {
        if (isRunning(open, resource)) {
            return new NotStopped("resource '" + resource + "' "
                    + awaitedService(open, resource).orElse("still has processes"));
        }
        for (var address : open.addresses().keySet()) {
            if (open.hasAddress(resource, address) && addresses.has(address)) {
                return stillPresent(address);
            }
        }
        return StopResult.stopped();
    }

    /// Why a killed resource still counts as running, if a service manager runs something on its behalf.
    public Optional<String> awaitedService(OpenEpoch open, String resource) {
        return places instanceof Processes processes ? processes.awaitedService(open.id(), resource) : Optional.empty();
    }

    private static NotStopped stillPresent(InetAddress address) {
        return new NotStopped("address " + address.getHostAddress() + " is still present");
    }

    /// A start may be in progress, so this is repeated until [#isGone].
    public void kill(OpenEpoch open, String resource) throws IOException {
        places.kill(open.id(), resource);
        // It may have left its cgroup, as a login session does.
        var main = open.mains().get(resource);
        if (main != null) {
            main.signal(KILL);
        }
    }

    /// The freeze also stops a process that the kill misses because it is being forked. It ends with the cgroup.
    public void halt(OpenEpoch open, String resource) throws IOException {
        places.freeze(open.id(), resource);
        kill(open, resource);
    }

    /// Whether the resource has no process and its exit was noticed, so that a new start finds it free. Removes its
    /// cgroup if so, which fails if a process has just joined it.
    public boolean isGone(OpenEpoch open, String resource) throws IOException {
        if (isRunning(open, resource)) {
            return false;
        }
        places.remove(open.id(), resource);
        return true;
    }

    /// Kills the processes of a resource, then removes its addresses.
    public StopResult discard(OpenEpoch open, String resource) {
        try {
            kill(open, resource);
            if (!isGone(open, resource)) {
                return PROCESSES_LEFT;
            }
            removeAddresses(open, resource);
            return StopResult.stopped();
        } catch (IOException e) {
            return StopResult.unknown(e);
        } catch (RefusedException e) {
            return new NotStopped(e.getMessage());
        }
    }

    /// By resource, because a new daemon may not know which address an earlier definition had.
    public void removeAddresses(OpenEpoch open, String resource) throws IOException, RefusedException {
        // An address that is just being added is listed once its thread has left the monitor.
        synchronized (addresses) {
            for (var address : List.copyOf(open.addresses().keySet())) {
                removeAddress(open, resource, address);
            }
        }
    }

    /// Removes the address for good, so that no resumption restores it. Leaves that of another resource alone.
    public void removeAddress(OpenEpoch open, String resource, InetAddress address)
            throws IOException, RefusedException {
        synchronized (addresses) {
            if (!open.hasAddress(resource, address)) {
                return;
            }
            // Unlisted first, so that the kernel's notification is not reported as a lost address.
            var assigned = open.addresses().remove(address);
            try {
                addresses.remove(address);
                if (addresses.has(address)) {
                    throw new RefusedException(HandsReason.NOT_STOPPED, "address " + address.getHostAddress()
                            + " is still present after its removal", Map.of("what", resource));
                }
            } catch (IOException | RefusedException e) {
                open.addresses().put(address, assigned);
                throw e;
            }
        }
    }

    /// Whether the success of a stop command that starts now proves anything. A process that survived its kill may be a
    /// start that hangs in the kernel and takes effect later.
    public boolean isConclusive(CleanupRecords.Entry cleanup) {
        try {
            return !places.running(cleanup.of(), cleanup.resource());
        } catch (IOException e) {
            return false; // Unknown is not stopped; the teardown reports the error.
        }
    }

    // ---- one group

    public void requireStopped(OpenEpoch open) throws IOException, RefusedException {
        for (var resource : places.resources(open.id())) {
            if (verify(open, resource) instanceof NotStopped(var reason)) {
                throw notStopped(open.id(), reason, resource);
            }
        }
        for (var entry : open.addresses().entrySet()) {
            if (addresses.has(entry.getKey())) {
                throw notStopped(open.id(), stillPresent(entry.getKey()).reason(), entry.getValue().resource());
            }
            // Another program's removal of the address does not close its probe port.
            if (entry.getValue().probePort().isPresent()) {
                throw notStopped(open.id(), "a probe port is still open", entry.getValue().resource());
            }
        }
    }

    public static RefusedException notStopped(GroupEpoch of, String what, String resource) {
        return new RefusedException(HandsReason.NOT_STOPPED, of + " is not stopped: " + what, Map.of("what", resource));
    }

    /// The resources that may have a process or an address although no daemon has marked them online.
    public SortedSet<String> unfinished(OpenEpoch open) throws IOException {
        var names = new TreeSet<>(places.resources(open.id()));
        names.addAll(open.mains().keySet());
        open.addresses().values().forEach(assigned -> names.add(assigned.resource()));
        names.removeAll(open.memos().keySet());
        return names;
    }

    /// Kills every process of the group without thawing it. The lease thread calls this too.
    public void killGroup(GroupEpoch of) throws IOException {
        if (freezers.isPresent()) {
            freezers.get().kill(of);
            return;
        }
        for (var resource : places.resources(of)) {
            places.kill(of, resource);
        }
    }

    /// Kills the group and removes its cgroups, so that a late start cannot join them.
    public StopResult clearProcesses(OpenEpoch open) {
        try {
            killGroup(open.id());
            killMains(open);
            if (!hasExited(open)) {
                return PROCESSES_LEFT;
            }
            removeCgroups(open.id());
            return StopResult.stopped();
        } catch (IOException e) {
            return StopResult.unknown(e);
        }
    }

    public boolean hasExited(OpenEpoch open) throws IOException {
        return open.mains().isEmpty() && isEmpty(open.id());
    }

    private static void killMains(OpenEpoch open) throws IOException {
        for (var main : open.mains().values()) {
            main.signal(KILL);
        }
    }

    private boolean isEmpty(GroupEpoch of) throws IOException {
        if (freezers.isPresent()) {
            return freezers.get().isEmpty(of);
        }
        for (var resource : places.resources(of)) {
            if (places.running(of, resource)) {
                return false;
            }
        }
        return true;
    }

    void removeCgroups(GroupEpoch of) throws IOException {
        for (var resource : places.resources(of)) {
            places.remove(of, resource);
        }
        places.remove(of);
    }

    /// Removes the addresses and routes of a killed group for good.
    public StopResult clearAddresses(OpenEpoch open) {
        try {
            Map<InetAddress, OpenEpoch.Address> all;
            // An address that was authorised before the kill is listed once its thread has left the monitor.
            synchronized (addresses) {
                all = Map.copyOf(open.addresses());
            }
            for (var entry : all.entrySet()) {
                removeAddress(open, entry.getValue().resource(), entry.getKey());
            }
            return StopResult.stopped();
        } catch (IOException e) {
            return StopResult.unknown(e);
        } catch (RefusedException e) {
            return new NotStopped(e.getMessage());
        }
    }

    // ---- all groups

    /// For a suspension: takes every address and route off the machine and leaves sockets open. The addresses stay
    /// assigned to their resources, so this never confirms that one is released.
    public StopResult withdrawAddresses() {
        try {
            synchronized (addresses) {
                addresses.removeMarked();
                return verifyNoAddress();
            }
        } catch (IOException e) {
            return StopResult.unknown(e);
        }
    }

    private StopResult verifyNoAddress() throws IOException {
        var marked = addresses.marked();
        return marked.isEmpty() ? StopResult.stopped() : stillPresent(marked.getFirst());
    }

    /// Waits for nothing and throws nothing, so the lease thread calls it.
    public void killAll() {
        places.killAll();
    }

    public boolean hasMainProcess() {
        return epochs.all().stream().anyMatch(open -> !open.mains().isEmpty());
    }

    /// One round of the teardown. One round may not be enough: older kernels miss a process that is being forked, and a
    /// late start may join a cgroup before it is removed.
    ///
    /// @param finished receives the name of each part that is done
    public StopResult clearAll(Consumer<String> finished) {
        try {
            places.killAll();
            for (var open : epochs.all()) {
                killMains(open);
            }
            if (places.anyRunning() || hasMainProcess()) {
                return PROCESSES_LEFT;
            }
            finished.accept("processes");
            places.removeAll();
            finished.accept("places");
            synchronized (addresses) {
                addresses.removeMarked();
            }
            finished.accept("addresses");
            var result = verifyAll();
            finished.accept("verify");
            return result;
        } catch (IOException e) {
            return StopResult.unknown(e);
        }
    }

    private StopResult verifyAll() throws IOException {
        if (places.anyRunning()) {
            return PROCESSES_LEFT;
        }
        var cgroups = places.open();
        return cgroups.isEmpty() ? verifyNoAddress() : new NotStopped(cgroups.getFirst() + " has a cgroup again");
    }
}
