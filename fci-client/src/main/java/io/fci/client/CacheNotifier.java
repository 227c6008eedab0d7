package io.fci.client;

import io.fci.v1.Change;
import io.fci.v1.WatchedObject;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/// Calls the listener of a cache without holding the cache up. When the backlog reaches its limit, it is replaced by
/// one comparison of the listener's view with the cache.
final class CacheNotifier {
    private static final int MAX_BACKLOG = 10_000;
    private static final long MAX_BACKLOG_BYTES = 16 << 20;

    private final CacheListener listener;
    private final SerialTask delivery;
    private volatile boolean closed;

    // Guarded by this.
    private final ArrayDeque<Notice> backlog = new ArrayDeque<>();
    private long backlogBytes;

    // Used by the delivery task only.
    private final Map<String, WatchedObject> delivered = new TreeMap<>();
    private Optional<Boolean> deliveredStale = Optional.empty();

    private record Notice(Runnable deliver, int bytes) {}

    CacheNotifier(CacheListener listener, Executor executor) {
        this.listener = listener;
        delivery = new SerialTask(executor, this::drain);
    }

    /// @param view the cache after these changes
    void changed(List<Change> changes, WatchCache.View view) {
        enqueue(new Notice(() -> changes.forEach(change -> {
            var name = WatchReader.nameOf(change.getObject());
            if (change.getType() == Change.Type.TYPE_DELETE) {
                delete(name);
            } else {
                put(name, change.getObject());
            }
        }), changes.stream().mapToInt(Change::getSerializedSize).sum()), view);
    }

    /// @param view the cache after a snapshot
    void replaced(WatchCache.View view) {
        enqueue(comparison(view), view);
    }

    /// @param view the cache after it became stale or current
    void statusChanged(WatchCache.View view) {
        var trouble = view.trouble();
        enqueue(new Notice(() -> status(trouble), 0), view);
    }

    void failed(FciException cause) {
        synchronized (this) {
            if (cause instanceof ClientClosedException) {
                backlog.clear();
                closed = true;
            }
            backlog.add(new Notice(() -> invoke(() -> listener.onError(cause)), 0));
        }
        delivery.signal();
    }

    synchronized void close() {
        closed = true;
        backlog.clear();
    }

    private void enqueue(Notice notice, WatchCache.View view) {
        synchronized (this) {
            if (backlog.size() < MAX_BACKLOG && backlogBytes + notice.bytes() <= MAX_BACKLOG_BYTES) {
                backlog.add(notice);
                backlogBytes += notice.bytes();
            } else {
                backlog.clear();
                backlogBytes = 0;
                // Not counted: it shares its objects with the cache, and one that exceeds the limit must still fit.
                backlog.add(new Notice(comparison(view).deliver(), 0));
            }
        }
        delivery.signal();
    }

    private Notice comparison(WatchCache.View view) {
        return new Notice(() -> {
            List.copyOf(delivered.keySet()).stream().filter(name -> !view.objects().containsKey(name))
                    .forEach(this::delete);
            view.objects().forEach(this::put);
            status(view.trouble());
        }, view.objects().values().stream().mapToInt(WatchedObject::getSerializedSize).sum());
    }

    private void drain() {
        for (var notice = take(); notice != null; notice = take()) {
            notice.deliver().run();
        }
    }

    private synchronized Notice take() {
        var notice = backlog.poll();
        backlogBytes -= notice == null ? 0 : notice.bytes();
        return notice;
    }

    private void put(String name, WatchedObject object) {
        var known = delivered.get(name);
        if (known != null && !known.getGroup().getMeta().getUid().equals(object.getGroup().getMeta().getUid())) {
            // Another group has taken the name.
            delete(name);
        }
        var before = delivered.put(name, object);
        if (before == null) {
            call(() -> listener.onAdd(object));
        } else if (!before.equals(object)) {
            call(() -> listener.onUpdate(before, object));
        }
    }

    private void delete(String name) {
        var last = delivered.remove(name);
        if (last != null) {
            call(() -> listener.onDelete(last));
        }
    }

    private void status(Optional<FciException> trouble) {
        var stale = Optional.of(trouble.isPresent());
        if (!stale.equals(deliveredStale)) {
            deliveredStale = stale;
            call(() -> trouble.ifPresentOrElse(listener::onStale, listener::onSynced));
        }
    }

    private void call(Runnable callback) {
        if (!closed) {
            invoke(callback);
        }
    }

    private static void invoke(Runnable callback) {
        try {
            callback.run();
        } catch (Throwable e) {
            System.getLogger(WatchCache.class.getName()).log(System.Logger.Level.WARNING,
                    "The listener of a watch cache threw an exception; the cache continues", e);
        }
    }
}
