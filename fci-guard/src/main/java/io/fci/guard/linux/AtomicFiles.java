package io.fci.guard.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// Replaces files in the run directory so that a reader never sees a part of one. Nothing is synced, because these
/// files mean nothing after a reboot.
public final class AtomicFiles {
    private AtomicFiles() {}

    /// @param temporary on the same file system, and not used by another writer
    public static void replace(Path file, byte[] content, Path temporary) throws IOException {
        Files.move(Files.write(temporary, content), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
