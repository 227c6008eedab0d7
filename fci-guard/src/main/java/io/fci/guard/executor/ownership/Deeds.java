package io.fci.guard.executor.ownership;

import io.fci.guard.host.Check;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.HostAddresses;
import io.fci.guard.host.Places;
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

/// What is done to a machine for an ownership, in single steps. Each looks at what is there, asks for the lease in the moment before it
/// changes something, and waits for nothing: threads, time and who excludes whom are the caller's. The simulator calls them too.
public final class Deeds {
    private static final int KILL = 9;

    private final Places places;
    private final HostAddresses addresses;
    private final Ledger ledger;

    public Deeds(Places places, HostAddresses addresses, Ledger ledger) {
        this.places = places;
        this.addresses = addresses;
        this.ledger = ledger;
    }

    // ---- the epoch

    public void open(GroupEpoch of, long incarnation, Check check) throws IOException, RefusedException {
        ledger.open(of, incarnation);
        check.now();
        places.open(of);
    }

    /// Verifies that nothing of the epoch is left, and lets nothing of it begin any more. Nobody may be doing anything for it.
    public void close(GroupEpoch of, Check check) throws IOException, RefusedException {
        var open = ledger.find(of);
        // One that was never opened has nothing, and from now on gets nothing.
        if (open.isPresent()) {
            requireStopped(of, open.get());
            check.now();
            for (var resource : places.resources(of)) {
                places.remove(of, resource);
            }
            places.remove(of);
        }
        ledger.release(of);
    }

    /// Closes the epoch unless the daemon that asked was superseded or a stop command is owed.
    public void release(GroupEpoch of, CleanupRecords records, Check commands, Check check)
            throws IOException, RefusedException {
        commands.now();
        records.requireNone(of);
        close(of, check);
    }

    public void requireStopped(GroupEpoch of, Ledger.Open open) throws IOException, RefusedException {
        for (var resource : places.resources(of)) {
            var left = left(of, open, resource);
            if (left.isPresent()) {
                throw notStopped(of, left.get(), resource);
            }
        }
        for (var entry : open.addresses().entrySet()) {
            if (addresses.has(entry.getKey())) {
                throw notStopped(of, isStillHere(entry.getKey()), entry.getValue().resource());
            }
        }
    }

    /// What of the resource is there, in words.
    public Optional<String> left(GroupEpoch of, Ledger.Open open, String resource) throws IOException {
        if (runs(of, open, resource)) {
            return Optional.of("resource '" + resource + "' still has processes");
        }
        for (var entry : open.addresses().entrySet()) {
            if (entry.getValue().resource().equals(resource) && addresses.has(entry.getKey())) {
                return Optional.of(isStillHere(entry.getKey()));
            }
        }
        return Optional.empty();
    }

    private static String isStillHere(InetAddress address) {
        return "address " + address.getHostAddress() + " is still present";
    }

    public static RefusedException notStopped(GroupEpoch of, String what, String resource) {
        return new RefusedException(HandsReason.NOT_STOPPED, of + " is not stopped: " + what, Map.of("what", resource));
    }

    /// Resources of which something may be here although nobody says that they are online: they were being started or stopped.
    public SortedSet<String> unfinished(GroupEpoch of, Ledger.Open open) throws IOException {
        var names = new TreeSet<>(places.resources(of));
        names.addAll(open.mains().keySet());
        open.addresses().values().forEach(put -> names.add(put.resource()));
        names.removeAll(open.memos().keySet());
        return names;
    }

    /// Kills the processes of a resource and removes its addresses. To be repeated until it returns true.
    public boolean discard(GroupEpoch of, Ledger.Open open, String resource) throws IOException, RefusedException {
        kill(of, open, resource);
        if (!isGone(of, open, resource)) {
            return false;
        }
        synchronized (addresses) {
            removeAddresses(open, resource);
        }
        return true;
    }

    /// By resource, because a new daemon may not know which address an earlier definition had.
    public void removeAddresses(Ledger.Open open, String resource) throws IOException, RefusedException {
        for (var address : List.copyOf(open.addresses().keySet())) {
            if (belongs(open, resource, address)) {
                synchronized (addresses) {
                    remove(open, resource, address);
                }
            }
        }
    }

    // ---- processes

    private boolean runs(GroupEpoch of, Ledger.Open open, String resource) throws IOException {
        return places.running(of, resource) || open.mains().containsKey(resource);
    }

    /// Two main processes of a resource must not both find it free: whoever starts one excludes others.
    public void requireFree(GroupEpoch of, Ledger.Open open, String resource) throws IOException, RefusedException {
        if (runs(of, open, resource)) {
            throw new RefusedException(HandsReason.ALREADY_RUNNING, "resource '" + resource + "' of " + of
                    + " still has processes; kill it first", Map.of("resource", resource));
        }
    }

    public void signal(Ledger.Open open, String resource, int signo, Check check) throws IOException, RefusedException {
        var main = open.mains().get(resource);
        check.now();
        if (main == null || !main.signal(signo)) {
            throw new RefusedException(HandsReason.NOT_RUNNING, "resource '" + resource
                    + "' has no main process to signal", Map.of("resource", resource));
        }
    }

    /// Somebody may be starting meanwhile: to be repeated until [#isGone].
    public void kill(GroupEpoch of, Ledger.Open open, String resource) throws IOException {
        places.kill(of, resource);
        // It may have left its group, as a login session does.
        var main = open.mains().get(resource);
        if (main != null) {
            main.signal(KILL);
        }
    }

    /// Whether nothing runs for the resource, and the end of its main process is known here: whoever starts it anew at once must find
    /// it free. Fails when somebody joined after the look.
    public boolean isGone(GroupEpoch of, Ledger.Open open, String resource) throws IOException {
        if (runs(of, open, resource)) {
            return false;
        }
        places.remove(of, resource);
        return true;
    }

    // ---- addresses: whoever calls excludes the teardown

    /// Whether it has to be put on this machine.
    public boolean isMissing(Ledger.Open open, String resource, InetAddress address)
            throws IOException, RefusedException {
        var put = open.addresses().get(address);
        if (put != null && !put.resource().equals(resource)) {
            throw new RefusedException(HandsReason.ADDRESS_IN_USE, "address " + address.getHostAddress()
                    + " belongs to resource '" + put.resource() + "' of the same group",
                    Map.of("address", address.getHostAddress(), "resource", put.resource()));
        }
        return put == null || !addresses.has(address);
    }

    /// @param seconds for which it lives without [#keep]
    public void add(Ledger.Open open, String resource, InetAddress address, HostAddresses.Target target, int seconds,
            Check check) throws IOException, RefusedException {
        check.now();
        addresses.add(target, address, seconds);
        open.addresses().put(address, new Ledger.Put(resource, target));
    }

    /// One that was not added for this resource is not there as far as this resource goes.
    public void remove(Ledger.Open open, String resource, InetAddress address) throws IOException, RefusedException {
        if (!belongs(open, resource, address)) {
            return;
        }
        // Forgotten first, so that the kernel's news of it is no surprise.
        var put = open.addresses().remove(address);
        try {
            addresses.remove(address);
            if (addresses.has(address)) {
                throw new RefusedException(HandsReason.NOT_STOPPED, "address " + address.getHostAddress()
                        + " is still present after its removal", Map.of("what", resource));
            }
        } catch (IOException | RefusedException e) {
            open.addresses().put(address, put);
            throw e;
        }
    }

    public static boolean belongs(Ledger.Open open, String resource, InetAddress address) {
        var put = open.addresses().get(address);
        return put != null && put.resource().equals(resource);
    }

    /// Lets it live on. One that somebody removed stays away: its resource is checked, and the wire is asked before it is put back.
    public void keep(Ledger.Open open, InetAddress address, int seconds, Check check)
            throws IOException, RefusedException {
        check.now();
        var put = open.addresses().get(address);
        if (put != null && addresses.has(address)) {
            addresses.keep(put.target(), address, seconds);
        }
    }

    // ---- everything that any ownership has here

    /// Whether a stop command that starts now proves anything. A process that survived the teardown may be a start that
    /// hangs in the kernel and takes effect later.
    public boolean isConclusive(CleanupRecords.Entry cleanup) {
        try {
            return !places.running(cleanup.of(), cleanup.resource());
        } catch (IOException e) {
            return false; // Unknown is not stopped; the teardown reports the error.
        }
    }

    /// Whether a main process is still there.
    public boolean anyMain() {
        return ledger.all().values().stream().anyMatch(open -> !open.mains().isEmpty());
    }

    public void signalMains(int signo) throws IOException {
        for (var open : ledger.all().values()) {
            for (var main : open.mains().values()) {
                main.signal(signo);
            }
        }
    }

    /// One round of ending it all; what is left then, in words. Nothing: that was verified. Fails when a late starter sits in a place that
    /// is to be removed. To be repeated until nothing is left: older kernels miss with one kill what is being forked at that moment.
    ///
    /// @param finished is told of each part that is done
    public String clear(Consumer<String> finished) throws IOException {
        places.killAll();
        signalMains(KILL);
        if (places.anyRunning() || anyMain()) {
            return "processes are still running";
        }
        finished.accept("processes");
        places.removeAll();
        finished.accept("places");
        // Whoever adds one after this has seen that the permission is gone.
        synchronized (addresses) {
            addresses.removeMarked();
        }
        finished.accept("addresses");
        var left = left();
        finished.accept("verify");
        return left;
    }

    private String left() throws IOException {
        if (places.anyRunning()) {
            return "processes are still running";
        }
        if (!places.open().isEmpty()) {
            return places.open().getFirst() + " has a cgroup again";
        }
        var marked = addresses.marked();
        return marked.isEmpty() ? "" : isStillHere(marked.getFirst());
    }
}
