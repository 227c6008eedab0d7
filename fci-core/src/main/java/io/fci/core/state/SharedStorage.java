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

    private SharedStorage() {}

    /// @param type an agent's name without its provider
    public static boolean isStorageAgent(String type) {
        return STORAGE_AGENTS.contains(type);
    }

    /// The agent or type of such a resource; empty for any other.
    public static Optional<String> needingFencing(ResourceKind kind) {
        if (kind instanceof OcfAgent ocf && !ocf.safeWithoutFencing()
                && isStorageAgent(ocf.agent().substring(ocf.agent().indexOf(':') + 1))) {
            return Optional.of(ocf.agent());
        }
        return kind instanceof FileSystem system && system.needsFencing()
                ? Optional.of(system.type())
                : Optional.empty();
    }
}
