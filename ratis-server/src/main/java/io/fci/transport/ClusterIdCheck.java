package io.fci.transport;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;

/// Rejects a peer's call that is meant for another cluster, or for another era of this one.
public final class ClusterIdCheck {
    private ClusterIdCheck() {}

    /// @return true if the call has been answered with an error
    public static boolean rejects(String own, String requested, StreamObserver<?> caller) {
        if (own.equals(requested)) {
            return false;
        }
        caller.onError(mismatch(own, requested));
        return true;
    }

    public static StatusRuntimeException mismatch(String own, String requested) {
        return Status.FAILED_PRECONDITION
                .withDescription("this node belongs to cluster " + own + ", not to " + requested).asRuntimeException();
    }
}
