package io.fci.server.warmup;

import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.command.Proposal;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.Sorted;
import io.fci.core.status.GroupStates;
import io.fci.node.Monitor;
import io.fci.resource.logs.Printed;
import io.fci.time.Clock;
import io.fci.transport.guard.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A daemon may run for months before its first failover, and what a Java program does for the first time takes it several times as
/// long: for that, the clients of the first group would wait. So a node that starts lets a group come, go and come back, some times,
/// in memory: decided by the real rules, carried out by a real monitor, on no machine.
public final class Rehearsal {
    private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);
    private static final NodeName SELF = new NodeName("self");
    private static final NodeName OTHER = new NodeName("other");
    private static final NodeName WITNESS = new NodeName("witness");
    private static final List<NodeName> ALL = List.of(SELF, OTHER, WITNESS);
    private static final GroupName GROUP = new GroupName("rehearsal");
    private static final int ROUNDS = 8;

    private final Clock clock;
    private final long endNanos;
    private final FailoverPause pause;
    private final JournalInMemory journal = new JournalInMemory(SELF);

    private Rehearsal(Clock clock, Duration longest, FailoverPause pause) {
        this.pause = pause;
        this.clock = clock;
        this.endNanos = clock.monotonicNanos() + longest.toNanos();
    }

    /// Takes some tenths of a second.
    ///
    /// @param longest when it is given up; a machine that is very busy has better things to do
    /// @return whether it came to its end
    public static boolean play(Clock clock, Duration longest, FailoverPause pause) {
        long began = clock.monotonicNanos();
        var rehearsal = new Rehearsal(clock, longest, pause);
        try {
            rehearsal.all();
            LOG.info("JVM warm-up finished: elapsed_ms={}", (clock.monotonicNanos() - began) / 1_000_000);
            return true;
        } catch (TimeoutException e) {
            LOG.info("JVM warm-up abandoned: error={}", e.getMessage());
            return false;
        }
    }

    private void all() throws TimeoutException {
        decide(new Command.ClusterInit("rehearsal", ALL.stream()
                .map(name -> new Command.ClusterInit.Member(name,
                        new Node.Addresses(name + ":1", name + ":2", name + ":3"), true))
                .toList()));
        // Real clusters run the newest rules.
        decide(new Command.RaiseLevel(Feature.NEWEST));
        var machine = new NoMachine();
        try (var monitor = new Monitor(SELF, journal, machine, address -> List.of(new Peer(0, address, 0)),
                Printed.nowhere(clock), clock,
                why -> LOG.warn("Error during JVM warm-up", why))) {
            machine.tell(monitor);
            ALL.forEach(this::up);
            monitor.leaseHeld(incarnation(SELF), Duration.ZERO);
            decide(new Command.CreateGroup(GROUP, spec(), Sorted.empty(), Group.Desired.ONLINE));
            for (int round = 0; round < ROUNDS; round++) {
                await("online",
                        group -> ownedBy(group, SELF) && GroupStates.of(group) == GroupStates.GroupState.ONLINE);
                decide(new Command.MoveGroup(GROUP, Optional.of(OTHER), Optional.empty(), OptionalLong.empty(), false));
                await("released", group -> ownedBy(group, OTHER));
                decide(new Command.NodeLost(OTHER, incarnation(OTHER), new Evidence.Attests(new TreeMap<>(
                        Map.of(SELF, incarnation(SELF), WITNESS, incarnation(WITNESS))), 402)));
                up(OTHER);
            }
        }
    }

    private void up(NodeName name) {
        decide(new Command.GuardUp(name, "guard-" + name, incarnation(name), "lan", List.of(), List.of()));
    }

    private long incarnation(NodeName name) {
        return journal.state().node(name).orElseThrow().life().last();
    }

    private static boolean ownedBy(Group group, NodeName node) {
        return group.owner().map(Ownership.Owned::node).filter(node::equals).isPresent();
    }

    private void decide(Command command) {
        pause.await(endNanos);
        var outcome = journal.propose(Proposal.of(command)).join();
        LOG.debug("Applied a warm-up command: command={} outcome={}", command, outcome);
    }

    private void await(String what, Predicate<Group> holds) throws TimeoutException {
        while (!holds.test(journal.state().group(GROUP).orElseThrow())) {
            if (clock.monotonicNanos() > endNanos) {
                throw new TimeoutException("the group was not " + what + " in time");
            }
            LockSupport.parkNanos(200_000);
        }
    }

    private static GroupSpec spec() {
        var process = new ResourceKind.Process(List.of("/bin/true"), Sorted.empty(), Optional.empty(), Optional.empty(),
                15);
        var name = new ResourceKind.NetworkName("rehearsal.invalid", 5);
        var ip = new ResourceKind.IpAddress("192.0.2.1", 24, Optional.empty(), ResourceKind.Announce.DEFAULT, true);
        return new GroupSpec(List.of(SELF, OTHER), List.of(SELF), GroupSpec.FailoverPolicy.DEFAULT, List.of(
                resource("process", process, "name"), resource("name", name, "ip"), resource("ip", ip)), "");
    }

    private static ResourceSpec resource(String name, ResourceKind kind, String... on) {
        var clauses = List.of(on).stream().map(other -> new ResourceSpec.AnyOf(List.of(new ResourceName(other))))
                .toList();
        return new ResourceSpec(new ResourceName(name), clauses, ResourcePolicy.DEFAULT, kind);
    }
}
