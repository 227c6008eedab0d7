package io.fci.network.members;

import io.fci.config.MemberDirectory;
import io.fci.config.NodeConfig;
import io.fci.consensus.Journal;
import io.fci.time.BackgroundTask;
import io.fci.time.Clock;
import io.fci.transport.PeerNetwork;
import io.fci.transport.guard.Hands;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Runs the periodic tasks of this package, each on its own thread, because each may wait for the network or the disk.
public final class MemberTasks implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final MemberDirectory directory;
    private final MemberListPoller poller;
    private final MemberFileKeeper file;
    private final NodeEnrolment enrolment;
    private final Consumer<Throwable> fatal;
    private final List<BackgroundTask> tasks = new CopyOnWriteArrayList<>();

    /// @param guardKey the guard's public key: empty until the guard has reported, "" if it has none
    public MemberTasks(Supplier<NodeConfig> nodeFile, PeerNetwork network, Journal journal,
            Supplier<Optional<String>> guardKey, Consumer<Throwable> fatal) {
        this.directory = network.directory();
        this.poller = new MemberListPoller(network, journal::leadership);
        poller.setUnverified(true);
        this.file = new MemberFileKeeper(network.directory(), fatal);
        this.enrolment = new NodeEnrolment(nodeFile, network, journal, guardKey);
        this.fatal = fatal;
    }

    /// Call before this node sends anything to a member. Does not return on a copy of a node that runs at this address.
    public void awaitOwnAddress(MachineRecord machine, Hands guard) throws IOException, InterruptedException {
        if (machine.formerMac().isPresent()) {
            var config = directory.config();
            new SameAddressCheck(config, guard).await(machine.formerMac().get(), directory.member(config.node())
                    .map(former -> former.addresses().contains(config.address())).orElse(true));
        }
    }

    /// Must not wait for the log, which may never arrive without these tasks.
    public void start() {
        repeat("member-list", poller);
        repeat("member-file", file);
    }

    /// Call before the log is opened. Does not return on a copy of a node that runs at another address.
    ///
    /// @param answersAsThisNode whether a daemon answers under this node's name at the address
    public void awaitOriginal(Predicate<InetAddress> answersAsThisNode, Clock clock)
            throws IOException, InterruptedException {
        new OriginalCheck(directory, poller::askMembers, answersAsThisNode, clock).await();
        poller.setUnverified(false);
    }

    /// The node has applied everything that was committed before its start.
    public void ready() {
        repeat("enrolment", enrolment);
    }

    public List<String> concerns() {
        return Stream.concat(file.concerns().stream(), enrolment.concerns().stream()).toList();
    }

    private void repeat(String name, Runnable action) {
        tasks.add(new BackgroundTask(name, fatal).start(Duration.ZERO, () -> {
            action.run();
            return INTERVAL;
        }));
    }

    @Override
    public void close() {
        tasks.forEach(BackgroundTask::close);
    }
}
