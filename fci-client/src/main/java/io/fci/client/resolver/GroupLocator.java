package io.fci.client.resolver;

import io.fci.client.resolver.InstanceLocation.Addresses;
import io.fci.client.resolver.InstanceLocation.Availability;
import io.fci.client.resolver.InstanceLocation.Owner;
import io.fci.v1.Group;
import io.fci.v1.GroupStatus;
import io.fci.v1.Resource;
import io.fci.v1.ResourceStatus;
import io.fci.v1.SafetyPolicy;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Derives a [InstanceLocation] from a group as the API shows it.
final class GroupLocator {
    private GroupLocator() {}

    /// Whether clients reach the group at the address of its owner, because it has none of its own.
    static boolean usesNodeAddress(Group group) {
        return group.getStatus().getInstance().getAddressesCount() == 0
                && group.getSpec().getResourcesList().stream().allMatch(resource -> addressOf(resource).isEmpty());
    }

    static Owner ownerOf(Group group) {
        var status = group.getStatus();
        return status.getOwner().isEmpty()
                ? Owner.NONE
                : new Owner(shortName(status.getOwner()), status.getOwnerEpoch(), shortName(group.getName()));
    }

    /// Blocks if a node's address is a host name.
    ///
    /// @param nodes `host:port` by the full name of the node
    /// @param previous the addresses of the last location
    /// @throws UnknownHostException if the owner's host name cannot be resolved
    static InstanceLocation locate(long revision, Group group, Map<String, String> nodes, Addresses previous)
            throws UnknownHostException {
        var status = group.getStatus();
        var owner = ownerOf(group);
        var addresses = usesNodeAddress(group) ? ofOwner(group, nodes, previous) : ofResources(group, previous);
        var description = new StringBuilder("it is ")
                .append(status.getState().name().replace("STATE_", "").replace('_', ' ').toLowerCase(Locale.ROOT))
                .append(owner.equals(Owner.NONE) ? " and has no owner" : " on " + owner);
        if (!owner.equals(Owner.NONE) && addresses.online().isEmpty()) {
            description.append(usesNodeAddress(group)
                    ? ", and neither it nor its owner has a known address"
                    : ", and none of its addresses is online");
        }
        if (status.hasFailure()) {
            description.append(": ").append(status.getFailure().getMessage());
        }
        return new InstanceLocation(revision, availability(status, addresses), owner, addresses, description.toString(),
                null);
    }

    private static Availability availability(GroupStatus status, Addresses addresses) {
        boolean expected = switch (status.getState()) {
            case STATE_STARTING, STATE_STOPPING -> true;
            case STATE_RECOVERING -> status.getWait().getTakeover() != SafetyPolicy.Takeover.TAKEOVER_MANUAL;
            case STATE_OFFLINE, STATE_FAILED -> false;
            default -> !addresses.online().isEmpty();
        };
        return expected ? Availability.EXPECTED : Availability.DOWN;
    }

    private static Addresses ofOwner(Group group, Map<String, String> nodes, Addresses previous)
            throws UnknownHostException {
        var status = group.getStatus();
        var host = nodes.getOrDefault(status.getOwner(), "").replaceFirst(":[0-9]+$", "");
        if (host.isEmpty()) {
            return addresses(group, List.of(), status.getOwner().isEmpty() ? previous.possible() : List.of());
        }
        var addresses = List.of(InetAddress.getAllByName(host));
        return addresses(group, addresses, addresses);
    }

    private static Addresses ofResources(Group group, Addresses previous) throws UnknownHostException {
        var status = group.getStatus();
        var specified = new LinkedHashMap<InetAddress, Boolean>();
        // After a deferred update, the specification has the future address of a resource, not the one that is online.
        var deferred = new ArrayList<Boolean>();
        for (var resource : group.getSpec().getResourcesList()) {
            var address = addressOf(resource);
            if (!address.isEmpty()) {
                var name = group.getName() + "/resources/" + resource.getId();
                boolean online = status.getResourcesList().stream()
                        .anyMatch(each -> each.getName().equals(name) && holdsAddress(each));
                specified.put(InetAddress.getByName(address), online);
                if (status.getPendingRestartList().contains(name)) {
                    deferred.add(online);
                }
            }
        }
        // A network name lists the public addresses, as they are in effect.
        var possible = new ArrayList<InetAddress>();
        for (var address : status.getInstance().getAddressesList()) {
            possible.add(InetAddress.getByName(address));
        }
        if (possible.isEmpty()) {
            possible.addAll(deferred.isEmpty() || previous.possible().isEmpty()
                    ? specified.keySet()
                    : previous.possible());
        }
        var online = possible.stream()
                .filter(address -> !status.getOwner().isEmpty()
                        && specified.getOrDefault(address, !deferred.contains(false)))
                .toList();
        // The name omits the addresses of other subnets, to which the group can fail over.
        for (var address : publicAddresses(group)) {
            var parsed = InetAddress.getByName(address);
            if (deferred.isEmpty() && !possible.contains(parsed)) {
                possible.add(parsed);
            }
        }
        return addresses(group, online, List.copyOf(possible));
    }

    private static Addresses addresses(Group group, List<InetAddress> online, List<InetAddress> possible) {
        return new Addresses(online, possible, group.getStatus().getInstance().getNetworkName());
    }

    /// The addresses on which the first network name depends.
    private static List<String> publicAddresses(Group group) {
        var resources = group.getSpec().getResourcesList();
        var providers = resources.stream().filter(Resource::hasNetworkName).limit(1)
                .flatMap(name -> name.getDependsOnList().stream())
                .flatMap(clause -> clause.getAnyOfList().stream())
                .toList();
        return resources.stream().filter(resource -> providers.contains(resource.getId()))
                .map(GroupLocator::addressOf).filter(address -> !address.isEmpty()).toList();
    }

    /// An address is shown as stopping for as long as the processes above it stop, and as unknown while the owner's daemon
    /// restarts. It carries traffic in both cases.
    private static boolean holdsAddress(ResourceStatus resource) {
        return switch (resource.getState()) {
            case STATE_ONLINE, STATE_STOPPING -> true;
            case STATE_UNKNOWN -> !resource.getKeptOffline() && resource.getLeftOut().isEmpty();
            default -> false;
        };
    }

    /// Without the prefix length; empty for other kinds of resource.
    private static String addressOf(Resource resource) {
        var address = resource.hasIpAddress()
                ? resource.getIpAddress().getAddress()
                : resource.getIpv6TunnelAddress().getAddress();
        return address.replaceFirst("/.*", "");
    }

    private static String shortName(String name) {
        return name.substring(name.indexOf('/') + 1);
    }
}
