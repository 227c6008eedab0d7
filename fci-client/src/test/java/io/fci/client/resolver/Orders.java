package io.fci.client.resolver;

import io.fci.v1.Group;
import io.fci.v1.GroupStatus;
import io.fci.v1.ResourceStatus;
import java.util.List;

/// States of the group `orders`, as the API shows them.
final class Orders {
    static final String NAME = "groups/orders";

    private Orders() {}

    /// Online, without any address of its own.
    static Group.Builder on(String node, long epoch) {
        var group = in(GroupStatus.State.STATE_ONLINE);
        group.getStatusBuilder().setOwner("nodes/" + node).setOwnerEpoch(epoch);
        return group;
    }

    static Group.Builder on(String node, long epoch, String address) {
        return withAddress(on(node, epoch), "vip", address, ResourceStatus.State.STATE_ONLINE);
    }

    /// Without an owner.
    static Group.Builder in(GroupStatus.State state) {
        return inState(Group.newBuilder().setName(NAME), state);
    }

    static Group.Builder inState(Group.Builder group, GroupStatus.State state) {
        group.getStatusBuilder().setState(state);
        return group;
    }

    static Group.Builder withAddress(Group.Builder group, String id, String address, ResourceStatus.State state) {
        group.getSpecBuilder().addResourcesBuilder().setId(id).getIpAddressBuilder().setAddress(address + "/24");
        group.getStatusBuilder().addResourcesBuilder().setName(NAME + "/resources/" + id).setState(state);
        return group;
    }

    static Group.Builder withName(Group.Builder group, String name, String... addresses) {
        group.getStatusBuilder().getInstanceBuilder().setNetworkName(name)
                .addAllAddresses(List.of(addresses));
        return group;
    }
}
