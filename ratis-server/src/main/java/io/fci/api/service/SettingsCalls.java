package io.fci.api.service;

import io.fci.api.call.Consensus;
import io.fci.api.call.Mutations;
import io.fci.api.call.UnaryCalls;
import io.fci.api.codec.SettingsFields;
import io.fci.v1.GetSettingsRequest;
import io.fci.v1.GetSettingsResponse;
import io.fci.v1.SettingsServiceGrpc;
import io.fci.v1.UpdateSettingsRequest;
import io.fci.v1.UpdateSettingsResponse;
import io.grpc.stub.StreamObserver;

/// SettingsService.
public final class SettingsCalls extends SettingsServiceGrpc.SettingsServiceImplBase {
    private final UnaryCalls answers;
    private final Consensus consensus;
    private final Mutations mutations;

    public SettingsCalls(UnaryCalls answers, Consensus consensus, Mutations mutations) {
        this.answers = answers;
        this.consensus = consensus;
        this.mutations = mutations;
    }

    @Override
    public void getSettings(GetSettingsRequest request, StreamObserver<GetSettingsResponse> caller) {
        answers.unary(caller, () -> {
            var state = consensus.read(request.getRead());
            return GetSettingsResponse.newBuilder().setHeader(consensus.header(state.revision()))
                    .setSettings(SettingsFields.write(state.settings())).build();
        });
    }

    @Override
    public void updateSettings(UpdateSettingsRequest request, StreamObserver<UpdateSettingsResponse> caller) {
        answers.unary(caller, () -> {
            var done = mutations.decide(request, () -> SettingsFields.read("settings", request.getSettings()));
            return UpdateSettingsResponse.newBuilder().setHeader(consensus.header(done.revision())).build();
        });
    }
}
