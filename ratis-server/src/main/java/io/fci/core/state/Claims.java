package io.fci.core.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Names what a resource must not share with another group: an address, routes, a disk, a unit or the storage of an agent.
/// The state stores these names, so a change needs a new [Feature].
public final class Claims {
    private static final String DISK = "disk ";
    private static final String UNIT = "unit ";
    private static final String VOLUME_GROUP = "volume group ";
    private static final String ARRAY = "array ";
    /// Longer names that begin alike only make a start wait.
    private static final int MAX_CHARACTERS = 512;

    /// @param parameters joined by slashes, as far as they are given
    private record Subject(String prefix, List<String> parameters) {
        Subject(String prefix, String... parameters) {
            this(prefix, List.of(parameters));
        }
    }

    /// What each agent of [SharedStorage] acts on.
    private static final Map<String, Subject> AGENTS = Map.ofEntries(
            Map.entry("AoEtarget", new Subject(DISK, "device")),
            Map.entry("EvmsSCC", new Subject(VOLUME_GROUP, "volgrpname")),
            Map.entry("Filesystem", new Subject(DISK, "device")), Map.entry("ICP", new Subject(DISK, "device")),
            Map.entry("LVM", new Subject(VOLUME_GROUP, "volgrpname")),
            Map.entry("LVM-activate", new Subject(VOLUME_GROUP, "vgname", "lvname")),
            Map.entry("ManageRAID", new Subject(ARRAY, "raidname")), Map.entry("Raid1", new Subject(ARRAY, "raiddev")),
            Map.entry("ServeRAID", new Subject(ARRAY, "serveraid", "mergegroup")),
            Map.entry("ZFS", new Subject("pool ", "pool")), Map.entry("crypt", new Subject(DISK, "encrypted_dev")),
            Map.entry("iSCSILogicalUnit", new Subject(DISK, "path")), Map.entry("mdraid", new Subject(ARRAY, "md_dev")),
            Map.entry("nvmet-namespace", new Subject(DISK, "backing_path")),
            Map.entry("oraasm", new Subject("disk-group ", "diskgroup")),
            Map.entry("rbd", new Subject("image ", "pool", "name")),
            Map.entry("vdo-vol", new Subject("volume ", "volume")));

    private Claims() {}

    /// An address is its literal.
    public static List<String> of(GroupSpec spec, ResourceSpec resource) {
        var routing = resource.kind() instanceof ResourceKind.Address address
                ? AddressRouting.claims(address)
                : List.<String>of();
        return Stream.of(spec.ip(resource).stream(), routing.stream(), storageOrUnit(resource.kind()).stream())
                .flatMap(claims -> claims).toList();
    }

    public static Optional<String> storageOrUnit(ResourceKind kind) {
        Optional<String> claim = switch (kind) {
            case FileSystem system when system.needsFencing() -> Optional.of(DISK + system.device());
            case ResourceKind.SystemdUnit(var unit) -> Optional.of(UNIT + unit);
            case OcfAgent agent when SharedStorage.needingFencing(agent).isPresent() -> storage(agent);
            default -> Optional.empty();
        };
        return claim.map(text -> text.length() > MAX_CHARACTERS ? Names.beginning(text, MAX_CHARACTERS) : text);
    }

    private static Optional<String> storage(OcfAgent agent) {
        var subject = AGENTS.get(agent.agent().substring(agent.agent().indexOf(':') + 1));
        var values = subject.parameters().stream().filter(agent.parameters()::containsKey).map(agent.parameters()::get)
                .toList();
        return values.isEmpty() ? Optional.empty() : Optional.of(subject.prefix() + String.join("/", values));
    }

    public static boolean isAddress(String claim) {
        return !claim.contains(" ");
    }

    /// See [AddressRouting#claims].
    public static boolean isRouting(String claim) {
        return claim.startsWith("the ");
    }

    static boolean isVolumeGroup(String claim) {
        return claim.startsWith(VOLUME_GROUP);
    }

    /// A volume group includes its logical volumes.
    static boolean volumesOverlap(String one, String other) {
        return (one + "/").startsWith(other + "/") || other.startsWith(one + "/");
    }

    public static Optional<String> device(String claim) {
        return nameAfter(DISK, claim);
    }

    public static Optional<String> unit(String claim) {
        return nameAfter(UNIT, claim);
    }

    private static Optional<String> nameAfter(String prefix, String claim) {
        return claim.startsWith(prefix) ? Optional.of(claim.substring(prefix.length())) : Optional.empty();
    }
}
