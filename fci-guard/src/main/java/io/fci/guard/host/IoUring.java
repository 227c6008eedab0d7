package io.fci.guard.host;

import io.fci.guard.containment.ProcFiles;
import io.fci.guard.linux.DescriptorTables;
import io.fci.guard.linux.RegisteredRings;
import io.fci.guard.log.Log;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds the use of io_uring, whose requests the kernel continues while their process is frozen. A ring lives only as
/// long as it has a descriptor, a mapping or a registration.
final class IoUring {
    private static final String RING = "anon_inode:[io_uring]";
    /// The releases before Linux 5.18, which cannot register rings.
    private static final Pattern OLD_KERNEL = Pattern.compile("([34]\\.|5\\.(1[0-7]|[0-9])\\b).*");

    private final Path requestCache;
    private final Path btf;
    private final Log log;
    private final boolean mayRegister;
    /// Empty if the guard cannot see registrations.
    private volatile Optional<RegisteredRings> registrations = Optional.empty();
    private boolean loaded;

    /// @param requestCache the directory of the slab cache from which the kernel allocates all requests
    IoUring(Path requestCache, Path btf, String kernelRelease, Log log) {
        this.requestCache = requestCache;
        this.mayRegister = !OLD_KERNEL.matcher(kernelRelease).matches();
        this.btf = btf;
        this.log = log;
    }

    static IoUring ofKernel(Log log) {
        return new IoUring(Path.of("/sys/kernel/slab/io_kiocb"), Path.of("/sys/kernel/btf/vmlinux"),
                System.getProperty("os.version"), log);
    }

    /// Too slow for the verification of a freeze, so call it earlier.
    synchronized void prepare() {
        if (!loaded) {
            registrations = load();
            loaded = true;
        }
    }

    private Optional<RegisteredRings> load() {
        try {
            return Optional.of(RegisteredRings.load(btf));
        } catch (IOException e) {
            if (mayRegister) {
                log.warn("Cannot see registered io_uring rings, so groups with the takeover policy lease are suspended"
                        + " only while nothing on this machine uses io_uring", "error", e.getMessage());
            }
            return Optional.empty();
        }
    }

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
    boolean mayBeUsedBy(int pid) {
        try {
            return pid == 0 || mayHaveRegisteredRing(pid) || hasRing(Path.of("/proc/" + pid));
        } catch (IOException e) {
            return ProcFiles.exists(pid);
        }
    }

    private boolean mayHaveRegisteredRing(int pid) throws IOException {
        prepare();
        return registrations.isPresent() ? registrations.get().anyOf(pid) : mayRegister;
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
                if (!memorySearched) {
                    var maps = Files.readString(thread.resolve("maps"), StandardCharsets.ISO_8859_1);
                    if (maps.contains(RING)) {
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
