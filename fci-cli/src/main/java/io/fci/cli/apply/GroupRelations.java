package io.fci.cli.apply;

import io.fci.cli.output.ShortNames;
import io.fci.v1.Group;
import io.fci.v1.Requirement;
import io.fci.v1.Resource;
import java.util.List;
import java.util.stream.Stream;

/// The parts of a group that concern other groups.
final class GroupRelations {
    private GroupRelations() {}

    /// The addresses and DNS names, which only one group can have.
    ///
    /// @param group from the server, which has one spelling for each
    static List<String> claims(Group group) {
        return group.getSpec().getResourcesList().stream().flatMap(resource -> claims(resource).stream()).toList();
    }

    static List<String> claims(Resource resource) {
        return Stream.concat(Stream.of(resource.getIpAddress().getAddress().replaceFirst("/.*", ""),
                resource.getIpv6TunnelAddress().getAddress(), resource.getNetworkName().getFqdn()),
                resource.getNetworkName().getAliasesList().stream()).filter(claim -> !claim.isEmpty()).toList();
    }

    /// The short names of the groups that must be online before this one starts.
    static List<String> required(Group group) {
        return group.getSpec().getPlacement().getRequiresList().stream().filter(Requirement::hasGroup)
                .map(requirement -> ShortNames.of(requirement.getGroup().getName())).toList();
    }

    static List<String> newlyRequired(Group before, Group after) {
        return required(after).stream().filter(name -> !required(before).contains(name)).toList();
    }
}
