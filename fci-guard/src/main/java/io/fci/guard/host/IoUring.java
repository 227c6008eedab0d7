package io.fci.guard.host;

import io.fci.guard.containment.ProcFiles;
import io.fci.guard.linux.DescriptorTables;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// Finds the use of io_uring, whose requests the kernel continues while their process is frozen.
///
/// @param requestCache the directory of the slab cache from which the kernel allocates all requests
record IoUring(Path requestCache) {
    static final IoUring KERNEL = new IoUring(Path.of("/sys/kernel/slab/io_kiocb"));

    private static final String RING = "anon_inode:[io_uring]";
    /// The number of `io_uring_enter` on amd64 and arm64.
    private static final String ENTER = "426 ";
    private static final Pattern PINNED = Pattern.compile("\nVmPin:\\s*[1-9]");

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
        var threads = process.resolve("task");
        // A main thread that has exited no longer shows the memory, and any thread may have its own descriptors.
        boolean memorySearched = false;
        int tableSearched = 0;
        for (var name : list(threads)) {
            var thread = threads.resolve(name);
            int id = Integer.parseInt(name);
            try {
                if (isInsideRing(id, thread)) {
                    return true;
                }
                if (!memorySearched) {
                    var maps = read(thread, "maps");
                    if (maps.contains(RING) || hasRegisteredBuffers(thread, maps)) {
                        return true;
                    }
                    memorySearched = !maps.isEmpty();
                }
                if (tableSearched == 0 || !DescriptorTables.isShared(tableSearched, id)) {
                    if (hasRingDescriptor(thread)) {
                        return true;
                    }
                    tableSearched = id;
                }
            } catch (IOException e) {
                if (Files.exists(thread)) {
                    throw e;
                }
            }
        }
        return false;
    }

    /// Whether the thread waits in `io_uring_enter`, or is a ring's worker or polling thread. Both reveal a ring that is
    /// only registered.
    private static boolean isInsideRing(int id, Path thread) throws IOException {
        // Empty where ptrace is forbidden, which must not make every group a suspect.
        var call = ProcFiles.read(id, "syscall");
        if (call.startsWith(ENTER)) {
            return true;
        }
        // The last field is the program counter, which the kernel's threads lack. This saves a read for all others.
        boolean runsUserCode = call.contains(" 0x") && !call.endsWith(" 0x0\n");
        return !runsUserCode && read(thread, "comm").startsWith("iou-");
    }

    /// RDMA and perf events count as pinned memory too.
    private static boolean hasRegisteredBuffers(Path thread, String maps) throws IOException {
        return PINNED.matcher(read(thread, "status")).find() && !maps.contains("/dev/infiniband/")
                && !maps.contains("anon_inode:[perf_event]");
    }

    private static String read(Path thread, String file) throws IOException {
        return Files.readString(thread.resolve(file), StandardCharsets.ISO_8859_1);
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
