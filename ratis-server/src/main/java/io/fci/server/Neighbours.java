package io.fci.server;

import io.fci.api.validation.AddressProbe;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Networks;
import io.fci.core.state.ResourceKind;
import io.fci.network.ClusterHosts;
import io.fci.network.arp.EarlyProbes;
import io.fci.network.arp.MemberMachines;
import io.fci.network.connections.ClientNetworks;
import io.fci.network.connections.ClientResets;
import io.fci.resource.CopyControl;
import io.fci.resource.NodeProbePorts;
import io.fci.resource.Surroundings;
import io.fci.resource.systemd.UnitStates;
import io.fci.transport.guard.GuardProbes;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.Peer;
import io.fci.transport.guard.UnitPlan;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What is known of other machines: by this node's network, which is asked through the guard, and by what the members say.
record Neighbours(Hands hands, MemberMachines members, ClientResets clients,
        ClientNetworks networks, ClusterHosts hosts, EarlyProbes earlyProbes,
        NodeProbePorts probePorts, CopyControl copies, UnitStates units, GuardProbes probes)
        implements
            AddressProbe,
            Surroundings {
    private static final Logger LOG = LoggerFactory.getLogger(Neighbours.class);

    @Override
    public Optional<String> conflict(ResourceKind.Address address) {
        try {
            hands.probe(InetAddress.getByAddress(Networks.bytes(address.ip())), address.prefixLength(),
                    address.iface());
            return Optional.empty();
        } catch (HandsRefused e) {
            if (e.reason() == HandsRefused.Reason.ADDRESS_IN_USE) {
                return Optional.of(whoHas(address, e));
            }
            // This node cannot tell; the one that starts the group asks again.
            LOG.debug("Could not send an address probe: address={} error={}", address.ip(), e.getMessage());
            return Optional.empty();
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address of 4 or 16 bytes: " + address.ip(), e);
        }
    }

    @Override
    public Optional<String> withoutInterface(GroupSpec spec, ResourceKind.Address address) {
        return members.withoutInterface(spec, address);
    }

    @Override
    public Optional<Long> unitStopNanos(String unit) {
        return units.stopNanos(unit);
    }

    @Override
    public UnitPlan planUnit(String unit) throws HandsRefused {
        return probes.planUnit(unit);
    }

    @Override
    public List<String> unitWarnings(List<String> names) {
        try {
            return probes.unitWarnings(names);
        } catch (HandsRefused e) {
            // The owner reports them once the group runs.
            LOG.debug("Could not read the unit files: units={} error={}", names, e.getMessage());
            return List.of();
        }
    }

    @Override
    public List<Peer> lastClients(InetAddress address) {
        return clients.first(address);
    }

    @Override
    public void followClients(InetAddress address, List<Peer> known, Predicate<List<Peer>> receiver) {
        clients.follow(address, known, receiver);
    }

    @Override
    public void unfollowClients(InetAddress address) {
        clients.unfollow(address);
    }

    @Override
    public List<InetAddress> clusterHosts() {
        return hosts.addresses();
    }

    @Override
    public Optional<String> isolation(ResourceKind.Address address) {
        return networks.isolation(address);
    }

    @Override
    public String whoHas(ResourceKind.Address address, HandsRefused inUse) {
        return members.whoHas(address, inUse);
    }

    @Override
    public boolean takeEarlyProbe(ResourceKind.Address address) {
        return earlyProbes.takeFree(address);
    }
}
