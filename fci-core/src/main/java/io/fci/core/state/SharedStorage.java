package io.fci.core.state;

import java.util.List;
import java.util.Optional;

/// Which resources write to storage that a lease alone does not protect.
public final class SharedStorage {
    /// Agents that mount, assemble or export storage, which the kernel keeps writing to after a lease has expired.
    /// The provider is ignored because sites copy agents. Replicas decide by this list: a change needs a new [Feature].
    private static final List<String> STORAGE_AGENTS = List.of("AoEtarget", "EvmsSCC", "Filesystem", "ICP", "LVM",
            "LVM-activate", "ManageRAID", "Raid1", "ServeRAID", "ZFS", "crypt", "iSCSILogicalUnit", "mdraid",
            "nvmet-namespace", "oraasm", "rbd", "vdo-vol");
    /// They keep a former owner from writing.
    private static final List<String> RESERVATION_AGENTS = List.of("mpathpersist", "scsi2reservation", "sg_persist");

    private SharedStorage() {}

    /// @param type an agent's name without its provider
    public static boolean isStorageAgent(String type) {
        return STORAGE_AGENTS.contains(type);
    }

    /// The device or image that the resource mounts for writing, as far as its definition tells.
    public static Optional<FileSystem> writableDisk(ResourceKind kind) {
        var mount = switch (kind) {
            case FileSystem system -> Optional.of(system);
            case OcfAgent agent when AgentTypes.type(agent).equals("Filesystem") -> Optional.of(mountOf(agent));
            default -> Optional.<FileSystem>empty();
        };
        return mount.filter(system -> system.isWritable() && (system.isOnDevice() || (system.device().startsWith("/")
                && !system.device().startsWith("//") && !system.options().matches("(?:.*,)?r?bind(?:,.*)?"))));
    }

    public static boolean isDisk(GroupSpec spec, ResourceName resource) {
        return spec.resource(resource).flatMap(each -> writableDisk(each.kind())).isPresent();
    }

    /// The disks that fail over without fencing only because of `safe_without_fencing`.
    public static List<ResourceSpec> disksRelyingOnLease(GroupName name, GroupSpec spec) {
        return !AgentTypes.failsOverByLease(name, spec) || spec.resources().stream().anyMatch(
                each -> each.kind() instanceof OcfAgent agent && RESERVATION_AGENTS.contains(AgentTypes.type(agent)))
                        ? List.of()
                        : spec.resources().stream()
                                .filter(each -> writableDisk(each.kind()).filter(FileSystem::safeWithoutFencing)
                                        .isPresent())
                                .toList();
    }

    private static FileSystem mountOf(OcfAgent agent) {
        var parameters = agent.parameters();
        var device = parameters.getOrDefault("device", "").replaceFirst("^-U *", "UUID=")
                .replaceFirst("^-L *", "LABEL=");
        return new FileSystem(device, parameters.getOrDefault("directory", "/"),
                parameters.getOrDefault("fstype", "auto"), parameters.getOrDefault("options", ""), false,
                agent.safeWithoutFencing());
    }

    /// The agent or type of such a resource; empty for any other.
    public static Optional<String> needingFencing(ResourceKind kind) {
        if (kind instanceof OcfAgent ocf && !ocf.safeWithoutFencing()
                && isStorageAgent(AgentTypes.type(ocf))) {
            return Optional.of(ocf.agent());
        }
        return kind instanceof FileSystem system && system.needsFencing()
                ? Optional.of(system.type())
                : Optional.empty();
    }
}
