package io.fci.cli.apply;

import io.fci.cli.output.ShortNames;
import io.fci.v1.Group;
import io.fci.v1.Requirement;
import java.util.List;

/// The groups that a group requires.
final class GroupRelations {
    private GroupRelations() {}

    /// The short names of the groups that must be online before this one starts.
    static List<String> required(Group group) {
        return group.getSpec().getPlacement().getRequiresList().stream().filter(Requirement::hasGroup)
                .map(requirement -> ShortNames.of(requirement.getGroup().getName())).toList();
    }

    static List<String> newlyRequired(Group before, Group after) {
        return required(after).stream().filter(name -> !required(before).contains(name)).toList();
    }
}
