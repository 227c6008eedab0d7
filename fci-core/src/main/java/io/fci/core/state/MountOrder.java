package io.fci.core.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The order that follows from the paths of a group's mounts: the outer one first, or it would hide the inner one.
public final class MountOrder {
    /// @param inner has its directory, image file or bound directory inside the directory of `outer`
    public record Nesting(ResourceName inner, ResourceName outer) {}

    private record Paths(ResourceName name, String directory, Optional<String> source) {
        boolean inside(Paths outer) {
            String prefix = outer.directory + "/";
            return directory.startsWith(prefix) || source.filter(path -> (path + "/").startsWith(prefix)).isPresent();
        }
    }

    private MountOrder() {}

    /// An absolute path without repeated slashes, `.` and a trailing slash.
    public static String normalize(String path) {
        return Arrays.stream(path.split("/", -1)).filter(name -> !name.isEmpty() && !name.equals("."))
                .collect(Collectors.joining("/", "/", ""));
    }

    /// Where `resource` mounts something.
    public static Optional<String> directory(ResourceSpec resource) {
        return resource.kind() instanceof ResourceKind.Program program
                ? program.mounts().map(MountOrder::normalize)
                : Optional.empty();
    }

    private static Optional<String> source(ResourceSpec resource) {
        // "//server/share" is no local path.
        return resource.kind() instanceof FileSystem system && system.device().startsWith("/")
                && !List.of("cifs", "smb3").contains(system.format())
                        ? Optional.of(normalize(system.device()))
                        : Optional.empty();
    }

    /// The nestings whose inner resource could start while the outer one is offline.
    ///
    /// @param resources whose dependencies form no cycle
    public static List<Nesting> unordered(List<ResourceSpec> resources) {
        var mounts = new ArrayList<Paths>();
        for (var resource : resources) {
            directory(resource).ifPresent(path -> mounts.add(new Paths(resource.name(), path, source(resource))));
        }
        var unordered = new ArrayList<Nesting>();
        for (var outer : mounts) {
            var inside = mounts.stream().filter(inner -> !inner.name.equals(outer.name) && inner.inside(outer))
                    .toList();
            if (!inside.isEmpty()) {
                var ordered = Dependencies.of(resources).lostWith(new TreeSet<>(List.of(outer.name)));
                inside.stream().filter(inner -> !ordered.contains(inner.name))
                        .forEach(inner -> unordered.add(new Nesting(inner.name, outer.name)));
            }
        }
        return unordered;
    }

    /// The dependencies that a node follows. Groups from before [Feature#STORAGE_RULES] may lack those of their mounts.
    public static Dependencies dependencies(List<ResourceSpec> resources) {
        var dependencies = Dependencies.of(resources);
        if (resources.stream().filter(resource -> directory(resource).isPresent()).count() < 2
                || dependencies.cycle().isPresent()) {
            return dependencies;
        }
        for (var nesting : unordered(resources)) {
            if (!dependencies.providers(nesting.outer).contains(nesting.inner)) {
                dependencies.add(nesting.inner, nesting.outer);
            }
        }
        return dependencies;
    }
}
