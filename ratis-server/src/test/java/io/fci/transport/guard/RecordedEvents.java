package io.fci.transport.guard;

import static io.fci.testing.TestTimeouts.scaled;

import io.fci.guard.protocol.LeaseHealth;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.Profile;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Events as short texts, to wait for.
final class RecordedEvents implements GuardEvents {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    private volatile Duration lately = Duration.ZERO;

    /// The next event within 10 s.
    String next() throws InterruptedException {
        var event = events.poll(scaled(10), TimeUnit.SECONDS);
        if (event == null) {
            throw new AssertionError("no event within 10 s");
        }
        return event;
    }

    @Override
    public void welcome(UUID guard, long holds, Profile profile, boolean realTime, boolean demoLoopback,
            boolean tunnels,
            List<String> concerns, List<String> voters) {
        events.add("welcome " + profile.word() + " " + concerns);
    }

    @Override
    public void leaseHeld(long incarnation, Duration unattended) {
        events.add("held " + incarnation);
    }

    @Override
    public void leaseLost(long incarnation, String why) {
        events.add("lost " + incarnation + " " + why);
    }

    @Override
    public void tornDown(long incarnation, LeaseLossReason reason, String why, List<Step> steps) {
        events.add("torn down " + incarnation + " " + steps);
    }

    @Override
    public void reach(boolean majority, List<String> unanswered) {
        events.add("reach " + majority + " " + unanswered);
    }

    @Override
    public void exited(String group, long epoch, String resource, long pid, int status, int signal) {
        events.add("exited " + group + "." + epoch + " " + resource + " " + status + " " + signal);
    }

    @Override
    public void handedOver(String group, long epoch, String resource) {
        events.add("handed over " + group + "." + epoch + " " + resource);
    }

    @Override
    public void addressLost(String group, long epoch, String resource, InetAddress address) {
        events.add("address lost " + address.getHostAddress());
    }

    @Override
    public void quiet(Duration quiet) {
        lately = quiet;
    }

    /// How long the guard has said nothing, as told last.
    Duration quiet() {
        return lately;
    }

    @Override
    public void silent(String acceptor, long acceptorIncarnation, String node, long incarnation, Duration age) {
        events.add("silent " + acceptor + " " + acceptorIncarnation + " " + node + " " + incarnation + " "
                + age.toMillis());
    }

    @Override
    public void attest(String acceptor, long acceptorIncarnation, String node, long incarnation, Duration age) {
        events.add("attest " + acceptor + " " + acceptorIncarnation + " " + node + " " + incarnation + " "
                + age.toMillis());
    }

    @Override
    public void heard(String acceptor, String node, long incarnation) {
        events.add("heard " + acceptor + " " + node + " " + incarnation);
    }

    @Override
    public void dead(String node, long incarnation, LeaseLossReason reason) {
        events.add("dead " + node + " " + incarnation);
    }

    @Override
    public void superseded() {
        events.add("superseded");
    }

    @Override
    public void shutDown(Duration within) {
        events.add("shut down " + within.toMillis());
    }

    @Override
    public void health(LeaseHealth health) {
        events.add("health " + health.incarnation());
    }

    @Override
    public void disconnected(String why) {
        events.add("disconnected");
    }
}
