package io.fci.guard.linux;

import java.lang.foreign.Linker;

/// Checks the C library before any class links against it.
public final class LibcVersion {
    private LibcVersion() {}

    /// Whether it has the newest function that the guard calls, which came with glibc 2.34.
    public static boolean isSupported() {
        return Linker.nativeLinker().defaultLookup().find("posix_spawn_file_actions_addclosefrom_np").isPresent();
    }
}
