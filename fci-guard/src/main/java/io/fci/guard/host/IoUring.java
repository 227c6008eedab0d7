package io.fci.guard.host;

import io.fci.guard.containment.ProcFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Finds the use of io_uring, whose requests the kernel continues while their process is frozen.
///
/// @param requestCache the directory of the slab cache from which the kernel allocates all requests
record IoUring(Path requestCache) {
    static final IoUring KERNEL = new IoUring(Path.of("/sys/kernel/slab/io_kiocb"));

    private static final String RING = "anon_inode:[io_uring]";

    /// Whether the whole machine is known to have no request, which saves the search. A frozen process cannot submit
    /// one. The setting `kernel.io_uring_disabled` would prove nothing, because existing rings keep working.
    boolean hasNoRequests() {
        try {
            // The capacity of the cache's slabs, possibly followed by a figure for each NUMA node.
            return Files.readString(requestCache.resolve("total_objects")).strip().split(" ", 2)[0].equals("0");
        } catch (IOException e) {
            return false;
        }
    }

    /// Also true if the process cannot be examined.
    ///
    /// @param pid 0 for a process outside this pid namespace
    static boolean mayBeUsedBy(int pid) {
        try {
            return pid == 0 || hasRing(Path.of("/proc/" + pid));
        } catch (IOException e) {
            return ProcFiles.exists(pid);
        }
    }

    private static boolean hasRing(Path process) throws IOException {
        var threads = list(process.resolve("task"));
        if (threads.length > 1 && hasKernelThread(process, threads)) {
            return true;
        }
        var maps = maps(process);
        if (!maps.isEmpty()) {
            return maps.contains(RING) || hasRingDescriptor(process);
        }
        // The main thread has exited, and only the others still show the mappings and descriptors.
        for (var name : threads) {
            var thread = process.resolve("task").resolve(name);
            if (maps(thread).contains(RING) || hasRingDescriptor(thread)) {
                return true;
            }
        }
        return false;
    }

    /// The workers and the polling thread of a ring reveal it even if it is only registered.
    private static boolean hasKernelThread(Path process, String[] threads) throws IOException {
        for (var name : threads) {
            var thread = process.resolve("task").resolve(name);
            try {
                if (Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1).startsWith("iou-")) {
                    return true;
                }
            } catch (IOException e) {
                if (Files.exists(thread)) {
                    throw e;
                }
            }
        }
        return false;
    }

    private static String maps(Path task) throws IOException {
        return Files.readString(task.resolve("maps"), StandardCharsets.ISO_8859_1);
    }

    private static boolean hasRingDescriptor(Path task) throws IOException {
        var descriptors = task.resolve("fd");
        for (var name : list(descriptors)) {
            try {
                if (Files.readSymbolicLink(descriptors.resolve(name)).toString().equals(RING)) {
                    return true;
                }
            } catch (NoSuchFileException closed) {
                continue;
            }
        }
        return false;
    }

    private static String[] list(Path directory) throws IOException {
        var names = new File(directory.toString()).list();
        if (names == null) {
            throw new IOException("cannot list " + directory);
        }
        return names;
    }
}
