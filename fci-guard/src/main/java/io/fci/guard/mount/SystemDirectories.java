package io.fci.guard.mount;

import java.util.List;
import java.util.Set;

/// Directories that the node cannot work without. Only the node can tell that a symbolic link leads to one.
final class SystemDirectories {
    private static final Set<String> ESSENTIAL = Set.of("/", "/bin", "/boot", "/dev", "/etc", "/home", "/lib",
            "/lib64", "/proc", "/root", "/run", "/sbin", "/sys", "/tmp", "/usr", "/var", "/usr/bin", "/usr/lib",
            "/usr/lib64", "/usr/sbin", "/var/lib", "/etc/fci", "/run/fci", "/run/systemd", "/var/lib/fci");

    private SystemDirectories() {}

    /// Includes every directory whose mount would hide what the stop needs.
    static boolean contains(String canonical) {
        return ESSENTIAL.contains(canonical) || List.of(System.getProperty("java.home"),
                System.getProperty("java.class.path"), FileSystemCommand.RECORDS).stream()
                .anyMatch(needed -> Mount.within(needed, canonical));
    }
}
