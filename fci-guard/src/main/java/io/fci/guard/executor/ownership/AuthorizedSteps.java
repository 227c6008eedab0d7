package io.fci.guard.executor.ownership;

import io.fci.guard.host.Authorizer;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.HostAddresses;
import io.fci.guard.host.Places;
import io.fci.guard.host.RefusedException;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupTerms;
import io.fci.guard.protocol.HandsReason;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;

/// The steps that need an authorization and that the simulator runs too. None waits; threads and locks are the
/// caller's. Each can be repeated after a refusal.
///
/// Whoever adds, keeps or restores an address holds the monitor of the [HostAddresses]. A removal by suspension, kill
/// or teardown takes it too, so either the step is refused, or the removal sees the address.
public final class AuthorizedSteps {
    private final Places places;
    private final HostAddresses addresses;
    private final EpochTable epochs;
    private final StopSteps stops;

    public AuthorizedSteps(Places places, HostAddresses addresses, EpochTable epochs, StopSteps stops) {
        this.places = places;
        this.addresses = addresses;
        this.epochs = epochs;
        this.stops = stops;
    }

    /// Lists the epoch before any start can be authorised for it, so the lease thread finds every group that can have a
    /// process. Only for [EpochOpening].
    OpenEpoch open(Claim claim, GroupTerms terms, Authorizer authorizer) throws IOException, RefusedException {
        return authorizer.call(() -> {
            var open = epochs.open(claim, terms);
            places.open(open.id());
            return open;
        });
    }

    /// Verifies that nothing of the epoch is left, and closes it. The caller excludes other requests for the epoch.
    ///
    /// The authorization comes after the verification, so an address that a suspension has removed never passes as
    /// stopped.
    public void close(GroupEpoch of, CleanupRecords records, Authorizer authorizer)
            throws IOException, RefusedException {
        records.requireNone(of);
        var open = epochs.find(of);
        if (open.isPresent()) {
            stops.requireStopped(open.get());
        }
        authorizer.perform(() -> {
            if (open.isPresent()) {
                stops.removeCgroups(of);
            }
            epochs.close(of, false);
        });
    }

    /// Two main processes of a resource must not both find it free, so the caller excludes other starts.
    public void requireFree(OpenEpoch open, String resource) throws IOException, RefusedException {
        if (stops.isRunning(open, resource)) {
            throw new RefusedException(HandsReason.ALREADY_RUNNING, "resource '" + resource + "' of " + open.id()
                    + " still has processes; kill it first", Map.of("resource", resource));
        }
    }

    /// A signal runs the process's handler, so unlike a kill it needs the lease.
    public void signal(OpenEpoch open, String resource, int signo, Authorizer authorizer)
            throws IOException, RefusedException {
        var main = open.mains().get(resource);
        if (!authorizer.call(() -> main != null && main.signal(signo))) {
            throw new RefusedException(HandsReason.NOT_RUNNING, "resource '" + resource
                    + "' has no main process to signal", Map.of("resource", resource));
        }
    }

    /// Whether the address has to be added. Refused if it belongs to another resource.
    public boolean isMissing(OpenEpoch open, String resource, InetAddress address)
            throws IOException, RefusedException {
        var assigned = open.addresses().get(address);
        if (assigned != null && !assigned.resource().equals(resource)) {
            throw new RefusedException(HandsReason.ADDRESS_IN_USE, "address " + address.getHostAddress()
                    + " belongs to resource '" + assigned.resource() + "' of the same group",
                    Map.of("address", address.getHostAddress(), "resource", assigned.resource()));
        }
        return assigned == null || !addresses.has(address);
    }

    /// @param seconds until the kernel removes it, unless it is kept
    public void addAddress(OpenEpoch open, String resource, InetAddress address, HostAddresses.Target target,
            int seconds, Authorizer authorizer) throws IOException, RefusedException {
        authorizer.perform(() -> {
            addresses.add(target, address, seconds);
            // The probe port has stayed open if another program had removed the address.
            var probePort = Optional.ofNullable(open.addresses().get(address)).flatMap(OpenEpoch.Address::probePort);
            open.addresses().put(address,
                    new OpenEpoch.Address(resource, target, Optional.empty(), Optional.empty(), probePort));
        });
    }

    /// Renews the address's lifetime. One that another program removed stays away: the daemon probes the network before
    /// it adds it again.
    public void keepAddress(OpenEpoch open, InetAddress address, int seconds, Authorizer authorizer)
            throws IOException, RefusedException {
        var assigned = open.addresses().get(address);
        if (assigned != null && addresses.has(address)) {
            authorizer.perform(() -> addresses.keep(assigned.target(), address, seconds));
        }
    }

    /// After a suspension: adds the address again, whether the guard, the launcher or its lifetime removed it. No probe
    /// is needed, because a renewed lease proves that no other node has taken the group over.
    public void restoreAddress(OpenEpoch open, InetAddress address, int seconds, Authorizer authorizer)
            throws IOException, RefusedException {
        var assigned = open.addresses().get(address);
        if (assigned == null) {
            return;
        }
        if (addresses.has(address)) {
            authorizer.perform(() -> addresses.keep(assigned.target(), address, seconds));
        } else {
            authorizer.perform(() -> addresses.add(assigned.target(), address, seconds));
        }
    }
}
