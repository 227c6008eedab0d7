package io.fci.consistency;

import io.fci.client.CacheListener;
import io.fci.client.FciClient;
import io.fci.client.FciException;
import io.fci.client.WatchCache;
import io.fci.consistency.WatchLog.Delivery;
import io.fci.v1.Group;
import io.fci.v1.ObjectKind;
import io.fci.v1.WatchRequest;
import io.fci.v1.WatchedObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Records the content of a watch cache as a snapshot whenever its listener is called, and checks that the calls of the
/// listener add up to that content.
final class CacheRecorder implements CacheListener, AutoCloseable {
    private final List<Delivery> deliveries = new ArrayList<>();
    private final Map<String, Group> notified = new HashMap<>();
    private final List<String> errors = new ArrayList<>();
    private Map<String, Group> sampled = Map.of();
    private WatchCache cache;

    /// Synchronized, so that the listener waits until `cache` is set.
    synchronized void start(FciClient client) {
        cache = client.cache(WatchRequest.newBuilder()
                .addKinds(ObjectKind.OBJECT_KIND_GROUP).build(), this);
    }

    @Override
    public void onAdd(WatchedObject object) {
        changed(object.getGroup(), null, object.getGroup());
    }

    @Override
    public void onUpdate(WatchedObject before, WatchedObject after) {
        changed(after.getGroup(), before.getGroup(), after.getGroup());
    }

    @Override
    public void onDelete(WatchedObject last) {
        changed(last.getGroup(), last.getGroup(), null);
    }

    @Override
    public synchronized void onError(FciException cause) {
        errors.add("the cache stopped: " + cause);
    }

    private synchronized void changed(Group group, @Nullable Group before, @Nullable Group after) {
        var name = RecordingClient.nameOf(group);
        var known = after == null ? notified.remove(name) : notified.put(name, after);
        if (!Objects.equals(known, before)) {
            errors.add("the listener was told that " + name + " had been " + before + ", but it knew " + known);
        }
        sample();
    }

    private void sample() {
        long revision;
        List<Group> groups;
        do {
            revision = cache.revision();
            groups = cache.groups();
        } while (revision != cache.revision());
        var now = groups.stream().collect(Collectors.toMap(RecordingClient::nameOf, group -> group));
        for (var name : sampled.keySet()) {
            if (!now.containsKey(name)) {
                deliveries.add(new WatchLog.Deleted(revision, name));
            }
        }
        for (var group : groups) {
            deliveries.add(new WatchLog.Put(revision, RecordingClient.nameOf(group), RecordingClient.versionOf(group)));
        }
        deliveries.add(new WatchLog.Synced(revision));
        sampled = now;
    }

    /// Whether the listener knows the group, and all else that the cache holds.
    synchronized boolean hasCaughtUpWith(String name) {
        if (!errors.isEmpty()) {
            throw new AssertionError(errors.getFirst());
        }
        return notified.containsKey(name) && notified.equals(sampled);
    }

    synchronized WatchLog log() {
        return new WatchLog("cache", _ -> true, List.copyOf(deliveries));
    }

    @Override
    public synchronized void close() {
        if (cache != null) {
            cache.close();
        }
    }
}
