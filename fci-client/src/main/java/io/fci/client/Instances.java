package io.fci.client;

import io.fci.v1.CheckOwnershipRequest;
import io.fci.v1.CheckOwnershipResponse;
import io.fci.v1.InstanceServiceGrpc;
import java.time.Duration;
import java.util.Optional;

/// Calls for code that runs inside a group. Names may be short ("orders") or long ("groups/orders").
public final class Instances {
    private final Calls calls;

    /// Where an owner last answered. Separate from the endpoint of other calls, which any node can answer.
    private volatile EndpointCursor lastOwner;

    Instances(Calls calls) {
        this.calls = calls;
        lastOwner = calls.session().preferred().copy();
    }

    /// Asks the owner's node how long the caller may still act for a group. Only that node knows, so the client tries
    /// the endpoints until it answers. The [lease file][io.fci.client.lease.Lease] gives the same answer without a call.
    ///
    /// @param group the group's name
    /// @param epoch the value of `FCI_EPOCH`
    /// @return the remaining validity, counted from the start of this call. It is zero, and
    ///     [Ownership#answeredByOwner] is false, if no endpoint belongs to the owner's node.
    /// @throws PreconditionException with the reason `NOT_OWNER` if the epoch has ended; the caller must stop
    /// @throws UnavailableException if the owner's node did not answer within the budget
    public Ownership checkOwnership(String group, long epoch) {
        return calls.block(checkOwnershipAction(group, epoch));
    }

    Action<Ownership> checkOwnershipAction(String group, long epoch) {
        long asked = System.nanoTime();
        var cursor = lastOwner.copy();
        var request = CheckOwnershipRequest.newBuilder().setGroup(group).setOwnerEpoch(epoch).build();
        return calls.read(InstanceServiceGrpc.getCheckOwnershipMethod(), request, cursor,
                response -> isFromOwner(response)
                        ? Optional.empty()
                        : Optional.of("only the owner, " + response.getOwner() + ", can confirm ownership"))
                .map(response -> {
                    if (isFromOwner(response)) {
                        lastOwner = cursor;
                    }
                    return new Ownership(response.getOwner(), asked, validity(response), isFromOwner(response));
                });
    }

    private static boolean isFromOwner(CheckOwnershipResponse response) {
        return response.getOwner().equals(response.getHeader().getNode()) || !validity(response).isZero();
    }

    private static Duration validity(CheckOwnershipResponse response) {
        return Duration.ofSeconds(response.getValidFor().getSeconds(), response.getValidFor().getNanos());
    }
}
