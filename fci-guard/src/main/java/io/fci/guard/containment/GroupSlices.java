package io.fci.guard.containment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The names of the slices in which systemd runs the units of groups: one for each group and epoch. `fci-unit` and the
/// launcher compute the same names.
///
/// @param parent the cgroup of `fci.slice`, which may not exist
public record GroupSlices(Path parent) {
    private static final Pattern NAME = Pattern.compile("fci-([^-.]+\\.[0-9]+)\\.slice");

    /// A dash would nest the slice in another one.
    ///
    /// @param group the group's own cgroup
    public Path of(Path group) {
        return parent.resolve("fci-" + Cgroups.name(group).replace('-', ':') + ".slice");
    }

    public List<Path> all() throws IOException {
        return Cgroups.children(parent).stream().filter(child -> groupOf(child).isPresent()).toList();
    }

    /// The name of the group's own cgroup; empty if this is no slice of a group.
    public static Optional<String> groupOf(Path slice) {
        var name = NAME.matcher(Cgroups.name(slice));
        return name.matches() ? Optional.of(name.group(1).replace(':', '-')) : Optional.empty();
    }

    /// Whether the cgroup is part of a service in the slice of a group.
    boolean isInUnit(Path cgroup) {
        int depth = parent.getNameCount();
        return cgroup.startsWith(parent) && cgroup.getNameCount() > depth + 1
                && groupOf(cgroup.getName(depth)).isPresent()
                && cgroup.getName(depth + 1).toString().endsWith(".service");
    }
}
