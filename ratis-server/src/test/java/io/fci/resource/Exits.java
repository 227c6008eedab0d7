package io.fci.resource;

import io.fci.guard.protocol.LeaseHealth;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.Profile;
import io.fci.transport.guard.GuardEvents;
import io.fci.transport.guard.Remaining;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/// Tells the ends of processes to an [Ending] and ignores all other news.
record Exits(Ending ending) implements GuardEvents {
    @Override
    public void exited(String group, long epoch, String resource, long pid, int status, int signal) {
        ending.exited(new Remaining.Main(pid, true, status, signal),
                "process " + pid + " ended with status " + status + ", signal " + signal);
    }

    @Override
    public void welcome(UUID guard, long holds, Profile profile, boolean realTime, boolean demoLoopback,
            boolean tunnels,
            List<String> concerns, List<String> voters) {}

    @Override
    public void leaseHeld(long k, Duration unattended) {}

    @Override
    public void leaseLost(long k, String why) {}

    @Override
    public void tornDown(long k, LeaseLossReason reason, String why, List<Step> steps) {}

    @Override
    public void reach(boolean majority, List<String> unanswered) {}

    @Override
    public void handedOver(String group, long epoch, String resource) {}

    @Override
    public void addressLost(String group, long epoch, String resource, InetAddress address) {}

    @Override
    public void silent(String acceptor, long a, String node, long k, Duration age) {}

    @Override
    public void attest(String acceptor, long a, String node, long k, Duration age) {}

    @Override
    public void heard(String acceptor, String node, long k) {}

    @Override
    public void dead(String node, long k, LeaseLossReason reason) {}

    @Override
    public void quiet(Duration quiet) {}

    @Override
    public void superseded() {}

    @Override
    public void shutDown(Duration within) {}

    @Override
    public void health(LeaseHealth health) {}

    @Override
    public void disconnected(String why) {}
}
