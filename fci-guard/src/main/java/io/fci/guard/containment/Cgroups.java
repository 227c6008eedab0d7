package io.fci.guard.containment;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Operations on cgroups that their managers may remove at any moment. A removed cgroup is empty.
public final class Cgroups {
    private static final Set<String> FILE_PREFIXES = Set.of("cgroup.", "cpu.", "cpuset.", "hugetlb.", "io.", "irq.",
            "memory.", "misc.", "pids.", "rdma.");

    private Cgroups() {}

    /// The top of the hierarchy as this process sees it.
    static Path mountOf(Path cgroup) throws IOException {
        var top = cgroup;
        // Below a tmpfs, where a stray file may have any name, are also the hierarchies of cgroup v1.
        while (top.getParent() != null && Files.exists(top.resolveSibling("cgroup.procs"))
                && (!Files.exists(top) || device(top) == device(top.getParent()))) {
            top = top.getParent();
        }
        return top;
    }

    private static long device(Path path) throws IOException {
        return (long) Files.getAttribute(path, "unix:dev");
    }

    static String name(Path cgroup) {
        return cgroup.getFileName().toString();
    }

    /// Tells a cgroup from a later one with the same path; 0 if there is none.
    static long id(Path cgroup) throws IOException {
        try {
            return (long) Files.getAttribute(cgroup, "unix:ino");
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    public static List<Path> children(Path cgroup) throws IOException {
        var children = new ArrayList<Path>();
        try {
            // Most cgroups are leaves; the link count saves a listing.
            int count = (int) Files.getAttribute(cgroup, "unix:nlink") - 2;
            if (count != 0) {
                var likelyFiles = new ArrayList<Path>();
                try (var entries = Files.newDirectoryStream(cgroup)) {
                    for (var entry : entries) {
                        if (isNamedLikeFile(name(entry))) {
                            likelyFiles.add(entry);
                        } else if (Files.isDirectory(entry)) {
                            children.add(entry);
                        }
                    }
                }
                // A stat of each file would take most of the time that the verification of a freeze has.
                if (children.size() != count) {
                    likelyFiles.stream().filter(Files::isDirectory).forEach(children::add);
                }
            }
        } catch (IOException e) {
            rethrowUnlessRemoved(cgroup, e);
        } catch (DirectoryIteratorException e) {
            rethrowUnlessRemoved(cgroup, e.getCause());
        }
        return children;
    }

    private static boolean isNamedLikeFile(String name) {
        return FILE_PREFIXES.contains(name.substring(0, name.indexOf('.') + 1));
    }

    /// A process outside this pid namespace is listed as 0.
    public static List<Integer> processes(Path cgroup) throws IOException {
        try {
            return numbers(read(cgroup, "cgroup.procs"));
        } catch (IOException e) {
            // The processes of a threaded cgroup are listed by an ancestor.
            if (!read(cgroup, "cgroup.type").startsWith("threaded")) {
                throw e;
            }
            return new ArrayList<>();
        }
    }

    public static List<Integer> threads(Path cgroup) throws IOException {
        return numbers(read(cgroup, "cgroup.threads"));
    }

    private static List<Integer> numbers(String lines) {
        var numbers = new ArrayList<Integer>();
        for (var line : lines.split("\n", -1)) {
            if (!line.isEmpty()) {
                numbers.add(Integer.valueOf(line));
            }
        }
        return numbers;
    }

    public static List<Integer> processesBelow(Path cgroup) throws IOException {
        var pids = processes(cgroup);
        for (var child : children(cgroup)) {
            pids.addAll(processesBelow(child));
        }
        return pids;
    }

    public static boolean isPopulated(Path cgroup) throws IOException {
        return read(cgroup, "cgroup.events").contains("populated 1");
    }

    /// The kernel counts this without the `cpu` controller too.
    public static long cpuMicros(Path cgroup) throws IOException {
        return read(cgroup, "cpu.stat").lines().filter(line -> line.startsWith("usage_usec "))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1))).sum();
    }

    public static boolean isFrozen(Path cgroup) throws IOException {
        return !read(cgroup, "cgroup.events").contains("frozen 0");
    }

    /// Whether a freeze was requested for this cgroup itself.
    public static boolean isFreezerSet(Path cgroup) throws IOException {
        return read(cgroup, "cgroup.freeze").startsWith("1");
    }

    public static void setFrozen(Path cgroup, boolean frozen) throws IOException {
        write(cgroup, "cgroup.freeze", frozen ? "1" : "0");
    }

    public static void kill(Path cgroup) throws IOException {
        write(cgroup, "cgroup.kill", "1");
    }

    private static void write(Path cgroup, String file, String value) throws IOException {
        try {
            Files.writeString(cgroup.resolve(file), value, StandardOpenOption.WRITE);
        } catch (IOException e) {
            rethrowUnlessRemoved(cgroup, e);
        }
    }

    /// False if the process or the cgroup is gone, or if the kernel refuses.
    static boolean move(int pid, Path cgroup) {
        try {
            Files.writeString(cgroup.resolve("cgroup.procs"), Integer.toString(pid), StandardOpenOption.WRITE);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static String read(Path cgroup, String file) throws IOException {
        try {
            return Files.readString(cgroup.resolve(file));
        } catch (IOException e) {
            rethrowUnlessRemoved(cgroup, e);
            return "";
        }
    }

    private static void rethrowUnlessRemoved(Path cgroup, IOException e) throws IOException {
        // During the removal the files still exist but return ENODEV, for which Java has no exception type.
        boolean removed = e instanceof NoSuchFileException || String.valueOf(e.getMessage()).endsWith("No such device");
        if (!removed && Files.exists(cgroup.resolve("cgroup.procs"))) {
            throw e;
        }
    }
}
