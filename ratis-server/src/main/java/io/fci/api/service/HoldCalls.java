package io.fci.api.service;

import io.fci.api.call.Consensus;
import io.fci.api.call.Mutations;
import io.fci.api.call.UnaryCalls;
import io.fci.api.codec.HoldReader;
import io.fci.v1.HoldServiceGrpc;
import io.fci.v1.SetLockRequest;
import io.fci.v1.SetLockResponse;
import io.fci.v1.SetMaintenanceRequest;
import io.fci.v1.SetMaintenanceResponse;
import io.grpc.stub.StreamObserver;

/// HoldService.
public final class HoldCalls extends HoldServiceGrpc.HoldServiceImplBase {
    private final UnaryCalls answers;
    private final Consensus consensus;
    private final Mutations mutations;

    public HoldCalls(UnaryCalls answers, Consensus consensus, Mutations mutations) {
        this.answers = answers;
        this.consensus = consensus;
        this.mutations = mutations;
    }

    @Override
    public void setMaintenance(SetMaintenanceRequest request, StreamObserver<SetMaintenanceResponse> caller) {
        answers.unary(caller, () -> {
            var done = mutations.decide(request, () -> HoldReader.read(request));
            return SetMaintenanceResponse.newBuilder().setHeader(consensus.header(done.revision())).build();
        });
    }

    @Override
    public void setLock(SetLockRequest request, StreamObserver<SetLockResponse> caller) {
        answers.unary(caller, () -> {
            var done = mutations.decide(request, () -> HoldReader.read(request));
            return SetLockResponse.newBuilder().setHeader(consensus.header(done.revision())).build();
        });
    }
}
