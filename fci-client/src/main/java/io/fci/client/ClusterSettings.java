package io.fci.client;

import io.fci.v1.GetSettingsRequest;
import io.fci.v1.GetSettingsResponse;
import io.fci.v1.Settings;
import io.fci.v1.SettingsServiceGrpc;
import io.fci.v1.UpdateSettingsRequest;
import java.util.function.Consumer;

/// Calls for the settings of the whole cluster.
public final class ClusterSettings {
    private final Calls calls;

    ClusterSettings(Calls calls) {
        this.calls = calls;
    }

    /// {@return the value of every setting}
    public Settings get() {
        return calls.block(getAction());
    }

    /// Changes settings, and returns when that is committed.
    ///
    /// @param changes the fields that are not set keep their values
    public void update(Settings changes) {
        update(changes, request -> {});
    }

    /// Like [#update(Settings)], with options.
    ///
    /// @param changes the fields that are not set keep their values
    /// @param options sets the request ID or a dry run
    public void update(Settings changes, Consumer<UpdateSettingsRequest.Builder> options) {
        calls.block(updateAction(changes, options));
    }

    Action<Settings> getAction() {
        return calls.read(SettingsServiceGrpc.getGetSettingsMethod(), GetSettingsRequest.getDefaultInstance())
                .map(GetSettingsResponse::getSettings);
    }

    Action<Void> updateAction(Settings changes, Consumer<UpdateSettingsRequest.Builder> options) {
        var request = UpdateSettingsRequest.newBuilder().setSettings(changes);
        options.accept(request);
        var id = Calls.idOf(request.getRequestId());
        return calls.mutate(SettingsServiceGrpc.getUpdateSettingsMethod(), request.setRequestId(id).build(), id)
                .discardResult();
    }
}
