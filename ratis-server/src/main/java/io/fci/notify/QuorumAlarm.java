package io.fci.notify;

import io.fci.core.state.Event.Severity;
import io.fci.core.state.Node;
import io.fci.core.state.State;
import io.fci.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Without a quorum there is no leader and no event, so each voter that has lost contact tells all targets itself, and
/// tells them again when the contact is back. Used by one thread.
final class QuorumAlarm implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumAlarm.class);

    private final Notification.Origin origin;
    private final Supplier<State> currentState;
    private final Clock clock;
    private final DeliveryTiming timing;
    /// When the quorum came back; incomplete while the alarm is raised.
    private CompletableFuture<Long> restored = CompletableFuture.completedFuture(0L);
    private List<Thread> senders = List.of();
    private long lastContactNanos;

    QuorumAlarm(Notification.Origin origin, Supplier<State> currentState, Clock clock, DeliveryTiming timing) {
        this.origin = origin;
        this.currentState = currentState;
        this.clock = clock;
        this.timing = timing;
        this.lastContactNanos = clock.monotonicNanos();
    }

    /// @param heardMillisAgo since this node last heard from a quorum or its leader; negative if unknown
    void observe(State state, long heardMillisAgo) {
        long now = clock.monotonicNanos();
        if (heardMillisAgo >= 0 && heardMillisAgo < timing.quorumGrace().toMillis()) {
            lastContactNanos = now - heardMillisAgo * 1_000_000;
            restored.complete(clock.wallMillis());
        } else if (restored.isDone() && now - lastContactNanos >= timing.quorumGrace().toNanos()
                && state.node(origin.sender()).filter(Node::voter).isPresent()) {
            raise(state);
        }
    }

    private void raise(State state) {
        // The previous alarm's retries are out of date.
        close();
        var end = new CompletableFuture<Long>();
        restored = end;
        long since = clock.wallMillis();
        var key = origin.sender() + "-" + since;
        var lost = origin.local(key + "-quorum-lost", since, Severity.CRITICAL, "QUORUM_LOST", "node " + origin.sender()
                + " cannot reach a quorum; unless other nodes still have one, no group can run or fail over");
        // Platform threads: loading the HTTP client would keep the recovery's virtual threads off their carriers.
        senders = state.notifications().keySet().stream()
                .map(name -> Thread.ofPlatform().daemon().name("notify-quorum").start(() -> {
                    try {
                        send(name, lost);
                        send(name, origin.local(key + "-quorum-restored", end.get(), Severity.INFO, "QUORUM_RESTORED",
                                "node " + origin.sender() + " reaches a quorum again"));
                    } catch (InterruptedException | ExecutionException e) {
                        LOG.debug("Quorum notification was cancelled: target={}", name);
                    }
                })).toList();
    }

    /// The target may be replaced or removed once the quorum is back, so each attempt looks it up.
    private void send(String name, Notification notification) throws InterruptedException {
        for (int attempt = 1;; attempt++) {
            var target = currentState.get().notifications().get(name);
            if (target == null) {
                return;
            }
            var failure = NotificationSender.send(target.spec().destination(), notification, timing.timeout());
            if (failure.isEmpty()) {
                return;
            }
            if (timing.givesUp(attempt, failure.get())) {
                LOG.warn("Gave up a notification: target={} event={} attempts={} error={}", target.name(),
                        notification.id(), attempt, failure.get().summary());
                return;
            }
            Thread.sleep(timing.backoffAfter(attempt, failure.get()));
        }
    }

    @Override
    public void close() {
        senders.forEach(Thread::interrupt);
    }
}
