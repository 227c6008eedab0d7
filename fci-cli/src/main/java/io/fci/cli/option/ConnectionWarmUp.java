package io.fci.cli.option;

import io.fci.client.ChannelFactory;
import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingChannelBuilder2;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Connects a client before its first request, so that no timeout includes the command's own start. On a busy machine,
/// a new JVM needs many seconds to load the transport and compute its first TLS handshake.
///
/// It gives up soon on silent nodes, and reports no failure: the first request meets the same one.
final class ConnectionWarmUp implements ChannelFactory {
    /// Of waiting for nodes, which excludes the time in which the transport's thread is busy.
    private static final long MAX_IDLE_MILLIS = 1_000;
    private static final long NEXT_ENDPOINT_MILLIS = 250;
    private static final long POLL_MILLIS = 25;
    private static final Duration MAX_TOTAL = Duration.ofMinutes(1);

    private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();
    private final Semaphore changes = new Semaphore(0);

    @Override
    public ManagedChannelBuilder<?> newBuilder(String host, int port, ChannelCredentials credentials) {
        return new RecordingBuilder(NettyChannels.newBuilder(host, port, credentials));
    }

    ConnectionOptions.Reachability reachability() {
        return new ConnectionOptions.Reachability(channels.size(),
                channels.stream().filter(channel -> channel.getState(false) == ConnectivityState.READY).count());
    }

    /// Returns when a node is connected, when all have failed, or at a limit. Call it once the client is built.
    ///
    /// @param budget of a request; silent nodes add at most a third of it
    void connect(Duration budget) {
        long start = System.nanoTime();
        long maxIdleMillis = Math.min(MAX_IDLE_MILLIS, budget.toMillis() / 3);
        long idleMillis = 0;
        try {
            while (isConnecting(1 + idleMillis / NEXT_ENDPOINT_MILLIS)) {
                var left = MAX_TOTAL.minusNanos(System.nanoTime() - start);
                if (!NettyChannels.awaitIdle(left) || idleMillis >= maxIdleMillis) {
                    return;
                }
                if (!changes.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    idleMillis += POLL_MILLIS;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Starts the connections in the order of preference.
    ///
    /// @param parallel how many may be pending
    private boolean isConnecting(long parallel) {
        changes.drainPermits();
        int pending = 0;
        for (var channel : channels) {
            var state = channel.getState(pending < parallel);
            if (state == ConnectivityState.READY) {
                return false;
            }
            if (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
                channel.notifyWhenStateChanged(state, changes::release);
                pending++;
            }
        }
        return pending > 0;
    }

    private final class RecordingBuilder extends ForwardingChannelBuilder2<RecordingBuilder> {
        private final ManagedChannelBuilder<?> delegate;

        RecordingBuilder(ManagedChannelBuilder<?> delegate) {
            this.delegate = delegate;
        }

        @Override
        protected ManagedChannelBuilder<?> delegate() {
            return delegate;
        }

        @Override
        public ManagedChannel build() {
            var channel = super.build();
            channels.add(channel);
            return channel;
        }
    }
}
