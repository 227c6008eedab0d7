package io.fci.api.access;

import io.fci.v1.Group;
import io.fci.v1.GroupStatus;
import io.fci.v1.Node;
import io.fci.v1.NodeSpec;
import io.fci.v1.Replication;
import io.fci.v1.Resource;
import io.fci.v1.ResourceStatus;

/// What the role RESOLVER sees: the fields by which a client locates a group. A field that is not copied here is hidden.
final class ResolverView {
    private ResolverView() {}

    static Group of(Group group) {
        var view = Group.newBuilder().setName(group.getName()).setMeta(group.getMeta().toBuilder().clearUpdatedBy())
                .putAllLabels(group.getLabelsMap());
        for (var resource : group.getSpec().getResourcesList()) {
            if (resource.hasIpAddress() || resource.hasIpv6TunnelAddress() || resource.hasNetworkName()) {
                view.getSpecBuilder().addResources(of(resource));
            }
        }
        if (group.getSpec().getPlacement().getEveryNode()) {
            view.getSpecBuilder().getPlacementBuilder().setEveryNode(true);
        }
        if (group.getSpec().hasReplication()) {
            view.getSpecBuilder().setReplication(Replication.getDefaultInstance());
        }
        if (group.hasStatus()) {
            view.setStatus(of(group.getStatus()));
        }
        return view.build();
    }

    static Node of(Node node) {
        return Node.newBuilder().setName(node.getName()).setMeta(node.getMeta().toBuilder().clearUpdatedBy())
                .setSpec(NodeSpec.newBuilder().setClientAddress(node.getSpec().getClientAddress())).build();
    }

    private static Resource of(Resource resource) {
        var view = Resource.newBuilder().setId(resource.getId()).addAllDependsOn(resource.getDependsOnList());
        if (resource.hasIpAddress()) {
            view.setIpAddress(resource.getIpAddress());
        } else if (resource.hasIpv6TunnelAddress()) {
            view.setIpv6TunnelAddress(resource.getIpv6TunnelAddress());
        } else {
            view.setNetworkName(resource.getNetworkName());
        }
        return view.build();
    }

    private static GroupStatus of(GroupStatus status) {
        var view = GroupStatus.newBuilder().setState(status.getState()).setOwner(status.getOwner())
                .setOwnerEpoch(status.getOwnerEpoch()).setInstance(status.getInstance())
                .addAllStandbyNodes(status.getStandbyNodesList()).addAllPendingRestart(status.getPendingRestartList());
        status.getCopiesList().forEach(copy -> view.addCopiesBuilder().setNode(copy.getNode())
                .setState(copy.getState()).setEpoch(copy.getEpoch()));
        if (status.hasWait()) {
            view.setWait(status.getWait());
        }
        for (var resource : status.getResourcesList()) {
            view.addResources(ResourceStatus.newBuilder().setName(resource.getName()).setState(resource.getState())
                    .setKeptOffline(resource.getKeptOffline()).setLeftOut(resource.getLeftOut()));
        }
        return view.build();
    }
}
