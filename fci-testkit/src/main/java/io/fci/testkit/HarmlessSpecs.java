package io.fci.testkit;

import io.fci.consensus.Journal;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupTable;
import io.fci.core.state.Replicated;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.State;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// The journal as a node's monitor sees it. Resource agents do a few things without the guard: they connect to the
/// ports of health checks, bind probe ports and inspect the package manager. This view removes those parts from the
/// specifications, so that nothing reaches the host or a production address. The API shows the originals.
final class HarmlessSpecs implements Journal {
    private final Journal journal;
    private GroupTable originals = State.EMPTY.groups();
    private GroupTable groups = originals;

    HarmlessSpecs(Journal journal) {
        this.journal = journal;
    }

    @Override
    public synchronized State state() {
        var state = journal.state();
        for (GroupName name : state.groups().changedSince(originals)) {
            groups = state.group(name).map(HarmlessSpecs::harmless).map(groups::with)
                    .orElseGet(() -> groups.without(name));
        }
        originals = state.groups();
        return state.withGroups(groups);
    }

    private static Group harmless(Group group) {
        var former = new TreeMap<ResourceName, ResourceSpec>(group.former());
        former.replaceAll((_, resource) -> harmless(resource));
        var resources = group.spec().resources().stream().map(HarmlessSpecs::harmless).toList();
        return group.withSpec(group.spec().withResources(resources), group.labels(), group.versions())
                .withFormer(former);
    }

    private static ResourceSpec harmless(ResourceSpec resource) {
        var kind = switch (resource.kind()) {
            case ResourceKind.Program program -> plain(program.process());
            case ResourceKind.IpAddress ip -> new ResourceKind.IpAddress(ip.ip(), ip.prefixLength(), ip.iface(),
                    ip.announce(), ip.conflictCheck(), withoutProbePort(ip), ip.foreign(), ip.routing());
            case ResourceKind.Ipv6Address ip -> new ResourceKind.Ipv6Address(ip.ip(), ip.prefixLength(), ip.iface(),
                    ip.announce(), ip.conflictCheck(), withoutProbePort(ip), ip.foreign(), ip.routing());
            case ResourceKind.Ipv6Tunnel _,ResourceKind.NetworkName _,Replicated _ -> resource.kind();
        };
        return new ResourceSpec(resource.name(), resource.dependsOn(), resource.policy(), kind, List.of(),
                resource.probe());
    }

    /// Ready once it has started, and stopped by a signal.
    private static ResourceKind plain(ResourceKind.Process process) {
        return new ResourceKind.Process(process.command(), process.environment(), process.user(),
                process.workingDirectory(), process.stopSignal());
    }

    private static ResourceKind.Clients withoutProbePort(ResourceKind.Address address) {
        return new ResourceKind.Clients(address.clients().resets(), OptionalInt.empty());
    }

    @Override
    public CompletableFuture<Outcome> propose(Proposal proposal) {
        return journal.propose(proposal);
    }

    @Override
    public CompletableFuture<State> barrier() {
        return journal.barrier().thenApply(_ -> state());
    }

    /// The monitor uses changes only as a signal to call [#state].
    @Override
    public Subscription follow(Subscriber subscriber) {
        return journal.follow(subscriber);
    }

    @Override
    public Leadership leadership() {
        return journal.leadership();
    }

    @Override
    public long clusterTime() {
        return journal.clusterTime();
    }

    @Override
    public void close() {
        journal.close();
    }
}
