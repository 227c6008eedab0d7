package io.fci.dns.update;

import io.fci.config.NodeConfig.DnsUpdate;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.Ownership.Owned;
import io.fci.core.state.ResourceKind.NetworkName;
import io.fci.core.state.State;
import io.fci.core.status.NameAddresses;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// What is to be at a name.
///
/// @param values addresses of both families, as text; at the name of an address: the host name that it has
record WantedRecords(int ttlSeconds, List<String> values, OwnerMarker marker) {
    WantedRecords {
        values = List.copyOf(values);
    }

    /// Of groups whose name is online on this node: names in the zone, and those of addresses, whatever zone they are in. What is
    /// not online is nobody's to say.
    static SortedMap<String, WantedRecords> of(State state, NodeName self, String zone) {
        var wanted = new TreeMap<String, WantedRecords>();
        for (var group : state.groups().values()) {
            var owned = group.owner().filter(o -> o.node().equals(self));
            for (var resource : group.inEffect().resources()) {
                if (owned.isPresent() && resource.kind() instanceof NetworkName name) {
                    var marker = new OwnerMarker(state.clusterId().orElseThrow(), group.uid(), owned.get().epoch());
                    var addresses = NameAddresses.online(group, resource, name);
                    if (!addresses.isEmpty()) {
                        name.names().stream().filter(fqdn -> isIn(zone, fqdn)).forEach(fqdn -> wanted.put(fqdn,
                                new WantedRecords(name.ttlSeconds(), addresses, marker)));
                    }
                    if (name.pointers()) {
                        addresses.forEach(ip -> wanted.put(PublishedName.ofAddress(ip),
                                new WantedRecords(name.ttlSeconds(), List.of(name.fqdn()), marker)));
                    }
                }
            }
        }
        return wanted;
    }

    /// Of groups whose name is not online, and that have no owner or this one. No owner publishes these records, but
    /// those that exist must follow the definition. Groups in transition are left to their next owner.
    static SortedMap<String, WantedRecords> whileOffline(State state, NodeName self, String zone) {
        var wanted = new TreeMap<String, WantedRecords>();
        for (var group : state.groups().values()) {
            for (var resource : group.inEffect().resources()) {
                if (resource.kind() instanceof NetworkName name && isIdle(state, group, self)
                        && NameAddresses.online(group, resource, name).isEmpty()) {
                    // Later than every former owner's epoch, and earlier than the next one's.
                    long epoch = group.owner().map(Owned::epoch).orElse(group.versions().modRevision());
                    var marker = new OwnerMarker(state.clusterId().orElseThrow(), group.uid(), epoch);
                    var records = new WantedRecords(name.ttlSeconds(),
                            NameAddresses.toldOrAll(state, group, resource, name), marker);
                    name.names().stream().filter(fqdn -> isIn(zone, fqdn) && fqdn.length() <= DnsUpdate.LONGEST_NAME)
                            .forEach(fqdn -> wanted.put(fqdn, records));
                    if (name.pointers()) {
                        NameAddresses.all(group, resource).values()
                                .forEach(ip -> wanted.put(PublishedName.ofAddress(ip),
                                        new WantedRecords(name.ttlSeconds(), List.of(name.fqdn()), marker)));
                    }
                }
            }
        }
        return wanted;
    }

    private static boolean isIdle(State state, Group group, NodeName self) {
        return group.owner().map(Owned::node).orElse(self).equals(self)
                && group.operation().stream().mapToObj(state::operation).flatMap(Optional::stream)
                        .noneMatch(Operation::isRunning);
    }

    /// Names that can be published there and that some group has, online or not, each with the uid of the group.
    static SortedMap<String, String> names(State state, String zone) {
        var names = new TreeMap<String, String>();
        for (var group : state.groups().values()) {
            for (var resource : group.inEffect().resources()) {
                if (resource.kind() instanceof NetworkName name) {
                    name.names().stream().filter(fqdn -> isIn(zone, fqdn) && fqdn.length() <= DnsUpdate.LONGEST_NAME)
                            .forEach(fqdn -> names.put(fqdn, group.uid()));
                    if (name.pointers()) {
                        NameAddresses.all(group, resource).values()
                                .forEach(ip -> names.put(PublishedName.ofAddress(ip), group.uid()));
                    }
                }
            }
        }
        return names;
    }

    static boolean isPublishable(String zone, String name) {
        return isIn(zone, name) || PublishedName.of(name).isOfAddress();
    }

    private static boolean isIn(String zone, String fqdn) {
        return fqdn.endsWith("." + zone);
    }
}
