package io.fci.consistency;

import io.fci.client.FciClient;
import io.fci.client.WatchEvent;
import io.fci.consistency.WatchLog.Delivery;
import io.fci.v1.ObjectKind;
import io.fci.v1.WatchRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// Records what one watch of the client library delivers.
final class WatchRecorder implements AutoCloseable {
    private final String name;
    private final Predicate<GroupVersion> selects;
    private final List<Delivery> deliveries = Collections.synchronizedList(new ArrayList<>());
    private final CompletableFuture<Void> thread;
    private final Runnable stop;

    /// @param goldOnly whether to watch with a label selector
    WatchRecorder(String name, FciClient client, boolean goldOnly) {
        this.name = name;
        this.selects = group -> !goldOnly || ClientProgram.GOLD.equals(group.labels().get(ClientProgram.TIER));
        var watch = client.watch(WatchRequest.newBuilder().addKinds(ObjectKind.OBJECT_KIND_GROUP)
                .setLabelSelector(goldOnly ? ClientProgram.TIER + "=" + ClientProgram.GOLD : "").build());
        stop = watch::close;
        thread = CompletableFuture.runAsync(() -> watch.forEachRemaining(event -> deliveries.add(deliveryOf(event))),
                Thread.ofPlatform().daemon()::start);
    }

    private static Delivery deliveryOf(WatchEvent event) {
        return switch (event) {
            case WatchEvent.Put(var revision, var object) -> new WatchLog.Put(revision,
                    RecordingClient.nameOf(object.getGroup()), RecordingClient.versionOf(object.getGroup()));
            case WatchEvent.Deleted(var revision, var object) ->
                new WatchLog.Deleted(revision, RecordingClient.nameOf(object.getGroup()));
            case WatchEvent.Synced(var revision) -> new WatchLog.Synced(revision);
        };
    }

    /// Throws if the watch has failed.
    WatchLog log() {
        thread.getNow(null);
        return new WatchLog(name, selects, List.copyOf(deliveries));
    }

    @Override
    public void close() {
        stop.run();
    }
}
