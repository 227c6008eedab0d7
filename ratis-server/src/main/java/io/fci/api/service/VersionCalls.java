package io.fci.api.service;

import io.fci.proto.journal.VersionProto.GetVersionRequest;
import io.fci.proto.journal.VersionProto.GetVersionResponse;
import io.fci.proto.journal.VersionServiceGrpc;
import io.fci.transport.ClusterIdCheck;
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
        if (ClusterIdCheck.rejects(clusterId, request.getClusterId(), caller)) {
            return;
        }
        caller.onNext(GetVersionResponse.newBuilder().setVersion(version).build());
        caller.onCompleted();
    }
}
