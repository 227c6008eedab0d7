package io.fci.client;

import io.fci.v1.Settings;
import io.fci.v1.UpdateSettingsRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The calls of [ClusterSettings] with futures. See [AsyncClient] for threads and cancellation.
public final class AsyncClusterSettings {
    private final Calls calls;
    private final ClusterSettings settings;

    AsyncClusterSettings(Calls calls, ClusterSettings settings) {
        this.calls = calls;
        this.settings = settings;
    }

    /// Asynchronous form of [ClusterSettings#get()].
    ///
    /// @return a future of the value of every setting
    public CompletableFuture<Settings> get() {
        return calls.async(settings.getAction());
    }

    /// Asynchronous form of [ClusterSettings#update(Settings)].
    ///
    /// @param changes the fields that are not set keep their values
    /// @return a future that completes when the change is committed
    public CompletableFuture<Void> update(Settings changes) {
        return update(changes, request -> {});
    }

    /// Asynchronous form of [ClusterSettings#update(Settings, Consumer)].
    ///
    /// @param changes the fields that are not set keep their values
    /// @param options sets the request ID or a dry run
    /// @return a future that completes when the change is committed
    public CompletableFuture<Void> update(Settings changes, Consumer<UpdateSettingsRequest.Builder> options) {
        return calls.async(settings.updateAction(changes, options));
    }
}
