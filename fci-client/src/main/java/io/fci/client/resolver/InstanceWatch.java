package io.fci.client.resolver;

import io.fci.client.FciClient;
import io.fci.client.FciException;
import io.fci.client.LimitException;
import io.fci.client.UnavailableException;
import io.fci.client.Watch;
import io.fci.client.WatchEvent;
import io.fci.client.resolver.InstanceLocation.Availability;
import io.fci.v1.GetGroupRequest;
import io.fci.v1.Group;
import io.fci.v1.GroupStatus;
import io.fci.v1.ObjectKind;
import io.fci.v1.WatchRequest;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/// Keeps the [InstanceLocation] of one instance current, on the thread that runs it, until that thread is interrupted.
final class InstanceWatch implements Runnable {
    private static final Logger LOG = Logger.getLogger(InstanceWatch.class.getName());

    /// A watch has no event for losing its node, so that is polled. Changes arrive without this delay.
    private static final Duration TROUBLE_POLL = Duration.ofMillis(200);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    /// A watch takes 100 names.
    private static final int MAX_NODES = 99;

    private final ClientSource source;
    private final String name;
    private final CopySelector copies;
    private final Runnable onChange;
    private volatile InstanceLocation published = InstanceLocation.PENDING;
    private volatile String clusterId = "";

    private FciClient client;
    private InstanceLocation reported = InstanceLocation.PENDING;
    private Group group;
    private long revision;
    private long highestEpoch;
    private boolean failing;
    private List<String> watchedNodes = List.of();
    private final Map<String, String> nodeAddresses = new HashMap<>();

    InstanceWatch(ClientSource source, String group, Runnable onChange) {
        this.source = source;
        this.name = "groups/" + ChannelTarget.parentOf(group);
        this.copies = new CopySelector(group);
        this.onChange = onChange;
    }

    InstanceLocation location() {
        return published;
    }

    /// Empty until a location is known.
    String clusterId() {
        return clusterId;
    }

    @Override
    public void run() {
        try {
            while (!Thread.currentThread().isInterrupted() && !isClientClosed()) {
                followOrPause();
            }
            if (isClientClosed()) {
                publish(InstanceLocation.CLIENT_CLOSED);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (client != null) {
                source.release();
            }
        }
    }

    private boolean isClientClosed() {
        return client != null && client.isClosed();
    }

    private void followOrPause() throws InterruptedException {
        try {
            if (client == null) {
                client = source.acquire();
            }
            follow();
        } catch (RuntimeException | UnknownHostException e) {
            if (Thread.currentThread().isInterrupted() || isClientClosed()) {
                return;
            }
            LOG.log(failing ? Level.FINE : Level.WARNING, "Cannot watch {0}, retrying: {1}", new Object[]{name, e});
            failing = true;
            boolean mayPass = e instanceof UnavailableException || e instanceof LimitException
                    || e instanceof UnknownHostException;
            publish(reported.isKnown()
                    ? reported.outdated()
                    : InstanceLocation.unknown(mayPass ? Availability.DOWN : Availability.INVALID,
                            "the lookup failed: " + e.getMessage(), e));
            Thread.sleep(RETRY_PAUSE.toMillis());
        }
    }

    /// Returns when the client is closed, or a new watch is needed.
    private void follow() throws UnknownHostException {
        try (var watch = client.watch(request())) {
            boolean synced = false;
            boolean inSnapshot = false;
            boolean disconnected = false;
            while (!client.isClosed() && !Thread.currentThread().isInterrupted()) {
                var event = watch.next(TROUBLE_POLL).orElse(null);
                if (disconnected && watch.trouble().isEmpty()) {
                    // The watch would replay what it missed, and the channel would act on states that are long over.
                    return;
                }
                disconnected = synced && watch.trouble().isPresent();
                if (event == null) {
                    publishHealth(watch, synced);
                    continue;
                }
                if (event instanceof WatchEvent.Put put && put.object().hasNode()) {
                    var node = put.object().getNode();
                    nodeAddresses.put(node.getName(), node.getSpec().getClientAddress());
                } else if (event instanceof WatchEvent.Put put && put.object().getGroup().getName().equals(name)) {
                    inSnapshot = true;
                    accept(put.revision(), put.object().getGroup());
                } else if (event instanceof WatchEvent.Deleted gone
                        && gone.object().getGroup().getName().equals(name)) {
                    accept(gone.revision(), null);
                } else if (event instanceof WatchEvent.Synced && !synced) {
                    synced = true;
                    if (!inSnapshot) {
                        acceptAbsence(event.revision());
                    }
                }
                if (synced) {
                    if (!update(watch)) {
                        return;
                    }
                    failing = false;
                }
            }
        }
    }

    private WatchRequest request() {
        return WatchRequest.newBuilder()
                .addKinds(ObjectKind.OBJECT_KIND_GROUP).addKinds(ObjectKind.OBJECT_KIND_NODE)
                .addNames(name).addAllNames(watchedNodes)
                // The shortest interval, because three missed bookmarks reveal a dead node.
                .setBookmarkInterval(com.google.protobuf.Duration.newBuilder().setSeconds(1))
                .build();
    }

    /// A new snapshot may come from a node that lags behind what was already seen.
    ///
    /// @param current null if the group does not exist
    private void accept(long at, Group current) {
        long epoch = current == null ? 0 : current.getStatus().getOwnerEpoch();
        if (at >= revision && (epoch == 0 || epoch >= highestEpoch)) {
            group = current == null ? null : copies.select(current).orElse(null);
            revision = Math.max(at, 1);
            highestEpoch = Math.max(epoch, highestEpoch);
        }
    }

    /// A snapshot is a local read, and may lack a group that the application has just created through another node.
    private void acceptAbsence(long at) {
        if (revision == 0) {
            try {
                var response = client.groups().read(GetGroupRequest.newBuilder().setName(name).build());
                accept(response.getHeader().getRevision(), response.getGroup());
            } catch (FciException e) {
                LOG.log(Level.FINE, "A read did not find " + name + " either", e);
            }
        }
        accept(at, null);
    }

    /// Returns false if the watch must be opened again with other names.
    private boolean update(Watch watch) throws UnknownHostException {
        if (group == null) {
            report(InstanceLocation.absent(revision, "it does not exist in the cluster"));
            return true;
        }
        var status = group.getStatus();
        boolean covered = !GroupLocator.usesNodeAddress(group) || coverNodes(status);
        if (covered || nodeAddresses.containsKey(status.getOwner())) {
            locate();
        }
        // A crashed owner cannot report its own loss. Moving the watch must not delay the report of an address.
        var addresses = reported.addresses();
        if (status.getState() != GroupStatus.State.STATE_STARTING || addresses.online().equals(addresses.possible())) {
            watch.avoidNode(status.getOwner());
        }
        return covered;
    }

    private void locate() throws UnknownHostException {
        try {
            report(GroupLocator.locate(revision, group, nodeAddresses, reported.addresses()));
        } catch (UnknownHostException e) {
            // The last addresses remain valid only for the same owner.
            var owner = GroupLocator.ownerOf(group);
            if (!owner.equals(reported.owner())) {
                report(new InstanceLocation(revision, Availability.DOWN, owner, InstanceLocation.Addresses.NONE,
                        "it is on " + owner + ", whose host cannot be resolved: " + e.getMessage(), e));
            }
            throw e;
        }
    }

    /// Standby nodes are watched too, so that a failover needs no lookup. Returns whether they already were.
    private boolean coverNodes(GroupStatus status) {
        var needed = Stream.concat(Stream.of(status.getOwner()), status.getStandbyNodesList().stream())
                .filter(node -> !node.isEmpty()).limit(MAX_NODES).toList();
        if (watchedNodes.containsAll(needed)) {
            return true;
        }
        watchedNodes = Stream.concat(needed.stream(), watchedNodes.stream()).distinct().limit(MAX_NODES).toList();
        nodeAddresses.keySet().retainAll(watchedNodes);
        return false;
    }

    private void publishHealth(Watch watch, boolean synced) {
        var trouble = watch.trouble();
        if (trouble.isPresent()) {
            var cause = trouble.get();
            publishIfChanged(reported.isKnown()
                    ? reported.outdated()
                    : InstanceLocation.unknown(Availability.EXPECTED,
                            "the cluster is unreachable: " + cause.getMessage(),
                            cause));
        } else if (synced) {
            publishIfChanged(reported);
        }
    }

    private void report(InstanceLocation location) {
        clusterId = client.clusterId().orElse("");
        reported = location;
        publishIfChanged(location);
    }

    private void publishIfChanged(InstanceLocation location) {
        if (!location.equals(published)) {
            publish(location);
        }
    }

    private void publish(InstanceLocation location) {
        published = location;
        onChange.run();
    }
}
