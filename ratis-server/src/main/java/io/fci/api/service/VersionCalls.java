package io.fci.api.service;

import io.fci.proto.journal.VersionProto.GetVersionRequest;
import io.fci.proto.journal.VersionProto.GetVersionResponse;
import io.fci.proto.journal.VersionServiceGrpc;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

/// Returns this node's version to its peers.
public final class VersionCalls extends VersionServiceGrpc.VersionServiceImplBase {
    private final String clusterId;
    private final String version;

    public VersionCalls(String clusterId, String version) {
        this.clusterId = clusterId;
        this.version = version;
    }

    @Override
    public void getVersion(GetVersionRequest request, StreamObserver<GetVersionResponse> caller) {
        if (!request.getClusterId().equals(clusterId)) {
            caller.onError(Status.FAILED_PRECONDITION.withDescription("this node belongs to cluster " + clusterId)
                    .asRuntimeException());
            return;
        }
        caller.onNext(GetVersionResponse.newBuilder().setVersion(version).build());
        caller.onCompleted();
    }
}
