package io.fci.guard.containment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The slices in which systemd runs the units of groups: one for each group and epoch. `fci-unit` and the launcher
/// compute the same names.
///
/// systemd 252 to 255 thaws all slices above a unit whenever it starts, reloads or stops that unit. So `fci-unit`
/// mounts `/dev/null` over their `cgroup.freeze`, and the real files are reached through a second mount.
///
/// @param parent the cgroup of `fci.slice`, which may not exist
/// @param unmasked the same cgroup in the second mount, which `fci-unit` creates before the first mask
public record GroupSlices(Path parent, Path unmasked) {
    private static final Path SECOND_MOUNT = Path.of("/run/fci-units/cgroup");
    private static final String AT = ":_:";
    private static final Pattern NAME = Pattern.compile("fci-([^-.]+\\.[0-9]+)\\.slice");

    public GroupSlices(Path parent) {
        this(parent, SECOND_MOUNT.resolve(parent.getFileName()));
    }

    /// The path through which the freezer of `fci.slice`, or of a slice in it, is read and written.
    public Path freezerOf(Path slice) {
        return Files.exists(unmasked) ? unmasked.resolve(parent.relativize(slice)) : slice;
    }

    /// Whether systemd can write neither freezer above the units of this slice. Its own view counts: with a sandbox
    /// option such as `PrivateTmp=` on `fci.service`, the masks do not reach it.
    ///
    /// @param systemdRoot its root directory, with its mounts
    boolean isProtected(Path slice, Path systemdRoot) {
        return isMasked(Path.of(systemdRoot + "/" + slice)) && isMasked(Path.of(systemdRoot + "/" + parent));
    }

    /// Whether something is mounted over the slice's freezer.
    boolean isMasked(Path slice) {
        var file = slice.resolve("cgroup.freeze");
        return Files.exists(file) && !Files.isRegularFile(file);
    }

    /// A dash would nest the slice in another one, and systemd reserves the at sign for templates.
    ///
    /// @param group the group's own cgroup
    public Path of(Path group) {
        return parent.resolve("fci-" + Cgroups.name(group).replace('-', ':').replace("@", AT) + ".slice");
    }

    public List<Path> all() throws IOException {
        return Cgroups.children(parent).stream().filter(child -> groupOf(child).isPresent()).toList();
    }

    /// The name of the group's own cgroup; empty if this is no slice of a group.
    public static Optional<String> groupOf(Path slice) {
        var name = NAME.matcher(Cgroups.name(slice));
        return name.matches() ? Optional.of(name.group(1).replace(AT, "@").replace(':', '-')) : Optional.empty();
    }

    /// Whether the cgroup is part of a service in the slice of a group.
    boolean isInUnit(Path cgroup) {
        int depth = parent.getNameCount();
        return cgroup.startsWith(parent) && cgroup.getNameCount() > depth + 1
                && groupOf(cgroup.getName(depth)).isPresent()
                && cgroup.getName(depth + 1).toString().endsWith(".service");
    }
}
