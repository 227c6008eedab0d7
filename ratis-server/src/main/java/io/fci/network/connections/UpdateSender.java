package io.fci.network.connections;

import io.fci.core.state.NodeName;
import io.fci.proto.journal.ClientsGrpc;
import io.fci.transport.PeerChannels;
import io.fci.transport.PeerDialer;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Brings one peer up to date with a [ReportLog], one request at a time. Thread-safe, and never blocks.
final class UpdateSender implements AutoCloseable {
    private final PeerChannels channels;
    private final NodeName peer;
    private final String api;
    private final ReportLog log;
    private final Duration timeout;
    // Guarded by this.
    private long peerVersion;
    /// An upgrade gives the peer a new incarnation, and with it a new sender.
    private boolean legacy;
    private boolean wanted;
    private boolean calling;
    private boolean missed;
    private boolean closed;

    /// @param api host:port
    UpdateSender(NodeName peer, String api, PeerDialer dialer, ReportLog log, Duration timeout) {
        this.peer = peer;
        this.api = api;
        this.channels = new PeerChannels(dialer);
        this.log = log;
        this.timeout = timeout;
    }

    /// Sends what the peer lacks, or verifies that it lacks nothing.
    synchronized void send() {
        wanted = true;
        missed = false;
        next();
    }

    private void next() {
        if (calling || !wanted || closed) {
            return;
        }
        calling = true;
        wanted = false;
        var stub = ClientsGrpc.newStub(channels.to(peer, api)).withDeadlineAfter(timeout.toMillis(),
                TimeUnit.MILLISECONDS);
        if (legacy) {
            stub.tell(log.legacyRequest(), observer(_ -> {}));
            return;
        }
        var request = log.after(peerVersion);
        stub.update(request, observer(reply -> {
            peerVersion = reply.getVersion();
            // A peer that keeps nothing even of a snapshot is asked again in the next round, not in a tight loop.
            boolean stuck = request.getBaseVersion() == 0 && peerVersion != request.getVersion();
            missed |= stuck;
            wanted |= !stuck && peerVersion != log.version();
        }));
    }

    private <T> StreamObserver<T> observer(Consumer<T> replied) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T reply) {
                synchronized (UpdateSender.this) {
                    replied.accept(reply);
                }
            }

            @Override
            public void onError(Throwable error) {
                failed(Status.fromThrowable(error).getCode());
            }

            @Override
            public void onCompleted() {
                finished();
            }
        };
    }

    private synchronized void failed(Status.Code code) {
        if (code == Status.Code.UNIMPLEMENTED && !legacy) {
            legacy = true;
            wanted = true;
        } else {
            missed = true;
        }
        finished();
    }

    private synchronized void finished() {
        calling = false;
        next();
    }

    /// Whether a request has failed since the last [#send].
    synchronized boolean missed() {
        return missed;
    }

    /// Whether there is no connection to the node. Its daemon may have restarted and lost the report.
    synchronized boolean disconnected() {
        return !calling && channels.to(peer, api) instanceof ManagedChannel channel
                && channel.getState(false) != ConnectivityState.READY;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        channels.close();
    }
}
