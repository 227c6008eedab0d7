package io.fci.client.resolver;

import io.fci.client.resolver.InstanceLocation.Owner;
import io.grpc.ClientStreamTracer;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.grpc.Metadata;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A connection that was opened under one epoch, and the calls that run on it. Thread-safe.
final class OwnerConnection extends SubchannelPicker {
    final Subchannel subchannel;
    final InetSocketAddress address;
    final Owner owner;
    /// For messages. Without the cluster, the server that answers may belong to a later owner.
    final String peer;

    private final Set<Attempt> running = ConcurrentHashMap.newKeySet();
    private volatile Status fenced;

    OwnerConnection(Subchannel subchannel, InetSocketAddress address, InstanceLocation location) {
        this.subchannel = subchannel;
        this.address = address;
        this.owner = location.owner();
        this.peer = owner.equals(Owner.NONE) || location.isOutdated() ? "it" : owner.toString();
    }

    @Override
    public PickResult pickSubchannel(PickSubchannelArgs args) {
        if (fenced != null) {
            // The next picker is on its way.
            return PickResult.withNoResult();
        }
        var call = args.getCallOptions().getOption(CallFence.HANDLE);
        if (call == null) {
            return PickResult.withSubchannel(subchannel);
        }
        // gRPC may discard a pick. It creates the tracer only when it uses this connection.
        return PickResult.withSubchannel(subchannel, new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return track(call);
            }
        });
    }

    boolean hasCalls() {
        return !running.isEmpty();
    }

    /// Fails the running calls, and accepts no more.
    void fence(Status status) {
        fenced = status;
        running.forEach(attempt -> attempt.call.fail(status));
    }

    private Attempt track(CallFence.Handle call) {
        var attempt = new Attempt(call);
        running.add(attempt);
        call.waitingFor(null);
        call.unanswered(null);
        // A stream that is cancelled before it starts never reports that it closed.
        call.whenClosed(() -> running.remove(attempt));
        var status = fenced;
        if (status != null) {
            call.fail(status);
        }
        return attempt;
    }

    /// One stream of a call; gRPC's retries give a call several.
    private final class Attempt extends ClientStreamTracer {
        private final CallFence.Handle call;
        private volatile boolean sent;

        Attempt(CallFence.Handle call) {
            this.call = call;
        }

        @Override
        public void outboundHeaders() {
            sent = true;
        }

        /// The response is complete, even if the application has not read it yet.
        @Override
        public void inboundTrailers(Metadata trailers) {
            running.remove(this);
        }

        @Override
        public void streamClosed(Status status) {
            // Without trailers, the status is the transport's, which names no server.
            if (running.remove(this) && sent && fenced == null) {
                call.unanswered("the call to " + (peer.equals("it") ? "the instance" : peer)
                        + " ended without a response, and may have taken effect");
            }
        }
    }
}
