package io.fci.client;

import io.fci.v1.WatchedObject;

/// Receives the changes of a [WatchCache]. Its methods run one at a time and in order, on a callback thread of the
/// client. They may block and may call the client. If one throws, the cache logs that and continues.
///
/// The cache may be ahead of its listener. A listener that falls far behind receives the difference between what it has
/// seen and the current objects, instead of every change.
public interface CacheListener {
    /// An object exists that this listener does not know yet.
    ///
    /// @param object the object
    default void onAdd(WatchedObject object) {}

    /// An object has changed.
    ///
    /// @param before as this listener last saw it
    /// @param after its new value
    default void onUpdate(WatchedObject before, WatchedObject after) {}

    /// An object was deleted, or no longer matches the label selector.
    ///
    /// @param last as this listener last saw it, with all its fields
    default void onDelete(WatchedObject last) {}

    /// The cache follows the cluster. Called after the objects of the first snapshot, and after each recovery.
    default void onSynced() {}

    /// The cache cannot follow the cluster at present. It keeps its objects and retries. Called once per outage, also
    /// before the first snapshot.
    ///
    /// @param cause the reason
    default void onStale(FciException cause) {}

    /// The cache has stopped for good, because the cluster rejected the watch or the client was closed. This is the last
    /// call. The default logs any cause other than the closed client.
    ///
    /// @param cause the reason
    default void onError(FciException cause) {
        if (!(cause instanceof ClientClosedException)) {
            System.getLogger(WatchCache.class.getName()).log(System.Logger.Level.ERROR, "The watch cache has stopped",
                    cause);
        }
    }
}
