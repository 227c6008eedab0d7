package io.fci.client.resolver;

import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer.CreateSubchannelArgs;
import io.grpc.LoadBalancer.Helper;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.Status;
import io.grpc.SynchronizationContext.ScheduledHandle;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Opens a gRPC connection as soon as one of several addresses accepts it. Runs in the channel's synchronization context.
///
/// A subchannel waits a second after a refused connection or a lost SYN. A new subchannel for each try would not help: gRPC
/// keeps an abandoned one reconnecting for five seconds, so hundreds would reach the new server. The dialer therefore
/// polls with [PortProbes], and creates a subchannel only for an address that has accepted one.
final class Dialer {
    private static final long MIN_PROBE_MILLIS = 15;
    private static final long MAX_PROBE_MILLIS = 1_000;

    /// The probe interval is this fraction of the time since the last change, so it adds 0.5% to a long outage.
    private static final long PROBE_DECAY = 200;

    /// Between handshakes that fail, and between connections that do not last.
    private static final long MIN_BACKOFF_MILLIS = 10;
    private static final long MAX_BACKOFF_MILLIS = 5_000;
    private static final long STABLE_MILLIS = 1_000;

    /// gRPC waits forever for the server's first frame. After this time, doubled each time, another handshake starts.
    private static final long HANDSHAKE_MILLIS = 1_000;
    private static final int MAX_HANDSHAKES = 4;

    interface Listener {
        /// The dialer has stopped, and the listener owns the subchannel.
        void connected(Subchannel subchannel, InetSocketAddress address);

        /// May also name a subchannel that the listener has given up or never had.
        void disconnected(Subchannel subchannel);

        void failureChanged();
    }

    private final Helper helper;
    private final Listener listener;
    private final PortProbes probes = new PortProbes(this::fail);
    private final Deque<Subchannel> handshakes = new ArrayDeque<>();

    /// Includes those that were given up, until gRPC has shut them down.
    private final Set<Subchannel> subchannels = new HashSet<>();

    private List<EquivalentAddressGroup> addresses = List.of();
    private int firstAddress;
    private ScheduledHandle timer;
    private Status failure;
    private long lastChange;
    private long nextProbe;
    private long pollMillis;
    private long backoffMillis = MIN_BACKOFF_MILLIS;
    private long connectedAt = now() - STABLE_MILLIS;

    Dialer(Helper helper, Listener listener) {
        this.helper = helper;
        this.listener = listener;
    }

    static long probeInterval(long millisSinceChange) {
        return Math.max(MIN_PROBE_MILLIS, Math.min(MAX_PROBE_MILLIS, millisSinceChange / PROBE_DECAY));
    }

    /// Starts, or returns to the highest rate.
    void dial(List<EquivalentAddressGroup> wanted) {
        if (!wanted.equals(addresses)) {
            stop();
            addresses = wanted;
            if (!wanted.isEmpty()) {
                failure = unavailable(socketAddress(wanted.get(0)), "no response yet", null);
            }
        }
        lastChange = now();
        if (!addresses.isEmpty() && handshakes.isEmpty()) {
            probeAfter(lastChange - connectedAt < STABLE_MILLIS ? nextBackoff() : 0);
        }
    }

    void resetBackoff() {
        backoffMillis = MIN_BACKOFF_MILLIS;
        connectedAt = now() - STABLE_MILLIS;
    }

    void stop() {
        cancelTimer();
        probes.close();
        handshakes.forEach(Subchannel::shutdown);
        handshakes.clear();
        addresses = List.of();
        failure = null;
    }

    /// Also ends the listener's subchannels. gRPC delays the shutdown of a subchannel by five seconds, and with it the
    /// termination of the channel, unless it is repeated now.
    void shutdown() {
        stop();
        List.copyOf(subchannels).forEach(Subchannel::shutdown);
    }

    /// Why there is no connection; empty while stopped.
    Optional<Status> failure() {
        return Optional.ofNullable(failure);
    }

    private void probeAfter(long millis) {
        nextProbe = now();
        schedule(millis);
    }

    private void tick() {
        long now = now();
        if (now >= nextProbe) {
            // The order rotates, so that an address whose handshakes fail does not hide the others.
            for (int i = 0; i < addresses.size(); i++) {
                probes.start(socketAddress(addresses.get((firstAddress + i) % addresses.size())));
            }
            nextProbe = now + probeInterval(now - lastChange);
            pollMillis = 1;
        }
        var accepted = probes.poll();
        if (accepted.isPresent()) {
            probes.close();
            handshake(accepted.get());
        } else {
            schedule(probes.isEmpty() ? nextProbe - now : Math.min(pollMillis, nextProbe - now));
            pollMillis *= 2;
        }
    }

    private void handshake(InetSocketAddress address) {
        int index = addresses.stream().map(Dialer::socketAddress).toList().indexOf(address);
        firstAddress = index + 1;
        if (handshakes.size() == MAX_HANDSHAKES) {
            handshakes.remove().shutdown();
        }
        if (!handshakes.isEmpty()) {
            fail(address, "the server does not complete the handshake", null);
        }
        probeAfter(HANDSHAKE_MILLIS << handshakes.size());
        var subchannel = helper
                .createSubchannel(CreateSubchannelArgs.newBuilder().setAddresses(addresses.get(index)).build());
        subchannels.add(subchannel);
        handshakes.add(subchannel);
        subchannel.start(state -> stateChanged(subchannel, address, state));
        subchannel.requestConnection();
    }

    private void stateChanged(Subchannel subchannel, InetSocketAddress address, ConnectivityStateInfo info) {
        var state = info.getState();
        if (state == ConnectivityState.CONNECTING) {
            return;
        }
        if (state == ConnectivityState.SHUTDOWN) {
            subchannels.remove(subchannel);
        }
        if (!handshakes.remove(subchannel)) {
            if (state != ConnectivityState.READY) {
                lost(subchannel);
            }
        } else if (state == ConnectivityState.READY) {
            stop();
            connectedAt = now();
            listener.connected(subchannel, address);
        } else {
            subchannel.shutdown();
            probeAfter(nextBackoff());
            fail(address, reasonOf(info.getStatus()), info.getStatus().getCause());
        }
    }

    private void lost(Subchannel subchannel) {
        if (addresses.isEmpty() && now() - connectedAt >= STABLE_MILLIS) {
            resetBackoff();
        }
        listener.disconnected(subchannel);
    }

    /// gRPC describes most failures as "io exception", and the innermost cause has the facts.
    private static String reasonOf(Status status) {
        var cause = status.getCause();
        while (cause != null && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause != null && cause.getMessage() != null) {
            return cause.getMessage();
        }
        return status.getDescription() == null ? "the connection was closed" : status.getDescription();
    }

    private void fail(InetSocketAddress address, String reason, Throwable cause) {
        var previous = failure;
        failure = unavailable(address, reason, cause);
        // Each new picker revisits all waiting calls. With several addresses, the failures alternate at the probe rate.
        if (previous == null || !previous.getDescription().endsWith(reason)) {
            listener.failureChanged();
        }
    }

    private static Status unavailable(InetSocketAddress address, String reason, Throwable cause) {
        return Status.UNAVAILABLE.withCause(cause).withDescription("cannot connect to port " + address.getPort()
                + " of " + address.getAddress().getHostAddress() + ": " + reason);
    }

    private long nextBackoff() {
        long millis = backoffMillis;
        backoffMillis = Math.min(MAX_BACKOFF_MILLIS, millis * 3 / 2);
        return millis;
    }

    private void schedule(long millis) {
        cancelTimer();
        timer = helper.getSynchronizationContext().schedule(this::tick, millis, TimeUnit.MILLISECONDS,
                helper.getScheduledExecutorService());
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
        }
    }

    private static InetSocketAddress socketAddress(EquivalentAddressGroup group) {
        return (InetSocketAddress) group.getAddresses().get(0);
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
