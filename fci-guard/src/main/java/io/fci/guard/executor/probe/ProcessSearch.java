package io.fci.guard.executor.probe;

import static io.fci.guard.executor.probe.ProcessFiles.hasEnvironment;
import static io.fci.guard.executor.probe.ProcessFiles.read;
import static io.fci.guard.executor.probe.ProcessFiles.requireGone;

import io.fci.guard.executor.service.PidFile;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.Processes;
import io.fci.guard.protocol.HandsRequest;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Finds a copy of a process resource that runs on this node outside FCI, by its pid file, command line or sockets.
final class ProcessSearch {
    private static final Path PROC = Path.of("/proc");
    /// Start times derive from the boot time, which has whole seconds.
    private static final Duration START_TIME_ERROR = Duration.ofSeconds(2);

    /// Marks the fingerprint of a program that overwrites its environment, as many do to make room for their title.
    private static final String ANY_ENVIRONMENT = "\0any environment";

    private final Processes managed;
    private final Function<String, Optional<GroupEpoch>> openEpoch;
    private final Set<Integer> supervised;
    private final ProcessTable table;
    private final FileLookup files = new FileLookup();

    /// The processes that one search need not read. On the owner, a server may have hundreds of workers.
    private final class OwnProcesses implements ProcessTable.Filter {
        private final HandsRequest.Spawn program;
        private final Set<Integer> pids = new HashSet<>();
        private boolean hasMembers;

        OwnProcesses(HandsRequest.Spawn program) {
            this.program = program;
        }

        /// Most searches meet no other candidate, and so never list the cgroups.
        @Override
        public boolean accepts(int pid) throws IOException {
            if (supervised.contains(pid)) {
                return true;
            }
            if (!hasMembers) {
                pids.addAll(members(program));
                hasMembers = true;
            }
            return pids.contains(pid);
        }
    }

    /// @param openEpoch of a group; listing the cgroups would take time in proportion to their number
    /// @param supervised the current pids of the guard's own processes, which the search need not read
    ProcessSearch(Processes managed, Function<String, Optional<GroupEpoch>> openEpoch, Set<Integer> supervised,
            ProcessTable table) {
        this.openEpoch = openEpoch;
        this.table = table;
        this.supervised = supervised;
        this.managed = managed;
    }

    /// @return text that follows the node's name
    Optional<String> find(HandsRequest.Spawn program, List<String> fingerprints) throws IOException {
        if (program.beginning() instanceof HandsRequest.Forked(var pidFile) && pidFile.isPresent()) {
            var file = Path.of(pidFile.get());
            int pid = PidFile.read(file);
            if (pid > 1 && wrote(pid, file) && !isManaged(pid)) {
                return Optional.of("runs process " + pid + ", named in " + file + ", outside of the group");
            }
        }
        table.update();
        var own = new OwnProcesses(program);
        for (var form : CommandForms.of(program)) {
            var found = findCommand(new CommandMatcher(form, files), program, own);
            if (found.isPresent()) {
                return Optional.of("runs " + program.argv().getFirst() + " with the same arguments outside of the group"
                        + " (process " + found.getAsInt() + ")");
            }
        }
        for (var fingerprint : fingerprints) {
            var name = CommandFingerprint.name(fingerprint);
            var query = "fingerprint\0" + fingerprint + "\0" + new TreeMap<>(program.env()).entrySet().stream()
                    .map(Object::toString).collect(Collectors.joining("\0"));
            for (int pid : table.select(Optional.of(name), own, query,
                    each -> hasFingerprint(each, name, fingerprint, program))) {
                if (isSameNamespace(pid) && !isManaged(pid)) {
                    return Optional.of("runs " + name + " outside of the group, with the command line that "
                            + program.argv().getFirst() + " gives it (process " + pid + ")");
                }
            }
        }
        return findListener(program, fingerprints, own);
    }

    private OptionalInt findCommand(CommandMatcher command, HandsRequest.Spawn program, OwnProcesses own)
            throws IOException {
        var executables = command.executablesAmong(table.executables());
        var name = command.processName();
        // Only a pid file tells the instances of a daemon apart once they have changed to the root directory.
        boolean orRoot = program.beginning() instanceof HandsRequest.Forked(var pidFile) && pidFile.isEmpty();
        for (int pid : table.select((each, executable) -> each.equals(name) || executables.contains(executable), own,
                "command\0" + command.key(), command::mayMatch)) {
            if (command.matches(pid) && command.hasDirectory(pid, orRoot) && isSameNamespace(pid) && !isManaged(pid)) {
                return OptionalInt.of(pid);
            }
        }
        return OptionalInt.empty();
    }

    private Optional<String> findListener(HandsRequest.Spawn program, List<String> fingerprints, OwnProcesses own)
            throws IOException {
        var search = new ListenerSearch();
        if (!search.anyInUse(fingerprints) || search.allHeldBy(members(program), fingerprints)) {
            return Optional.empty();
        }
        var configured = new File(program.argv().getFirst()).getCanonicalPath();
        for (int pid : table.select(Optional.empty(), own, "listener\0" + configured + "\0" + fingerprints,
                each -> ListenerSearch.mayMatch(each, fingerprints, configured))) {
            var match = search.match(pid, fingerprints, configured);
            // The units of groups run in that slice. In a container, the path names another file.
            if (match.isPresent() && !isInContainer(pid) && !read(pid, "cgroup").contains("/fci.slice/")
                    && !isManaged(pid)) {
                return Optional.of("runs " + match.get() + " outside of the group (process " + pid + ")");
            }
        }
        return Optional.empty();
    }

    List<String> identifyListeners(HandsRequest.Spawn program) throws IOException {
        return new ListenerSearch().identify(oldestFirst(members(program)));
    }

    private List<Integer> members(HandsRequest.Spawn program) throws IOException {
        var epoch = openEpoch.apply(program.claim().group());
        return epoch.isEmpty() ? List.of() : List.copyOf(managed.members(epoch.get(), program.resource()));
    }

    /// Reads each start time once, because a process may exit during the sort.
    private static List<Integer> oldestFirst(List<Integer> pids) {
        return pids.stream().sorted().map(pid -> Map.entry(pid, startTime(pid))).sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey).toList();
    }

    /// The fingerprint of the resource's oldest process, if a script has replaced itself or the program has changed its
    /// title.
    Optional<String> identify(HandsRequest.Spawn program) throws IOException {
        var oldest = oldestFirst(members(program)).stream().findFirst();
        if (oldest.isEmpty()) {
            return Optional.empty();
        }
        int pid = oldest.get();
        var configured = new CommandMatcher(CommandForms.of(program).getFirst(), files);
        if (configured.matches(pid) && configured.hasDirectory(pid, false)) {
            return Optional.empty();
        }
        var name = read(pid, "comm").replaceFirst("\n\\z", "");
        var commandLine = read(pid, "cmdline");
        if (commandLine.isEmpty() || CommandForms.isIdle(commandLine)) {
            return Optional.empty();
        }
        // A copy that somebody starts by hand has the same directory only if the program itself chooses it.
        var directory = directory(pid);
        var initial = Path.of(program.directory().orElse("/"));
        boolean chosen = !directory.isEmpty() && !Files.isSameFile(ProcessFiles.of(pid).resolve("cwd"), initial);
        // Without an absolute path in the arguments, only the configured directory tells instances apart.
        boolean relative = program.directory().isPresent() && !commandLine.contains("\0/");
        return Optional.of(CommandFingerprint.of(name, commandLine,
                (chosen || relative ? directory : "") + (hasEnvironment(pid, program.env()) ? "" : ANY_ENVIRONMENT)));
    }

    private static Instant startTime(int pid) {
        return ProcessHandle.of(pid).flatMap(process -> process.info().startInstant()).orElse(Instant.MAX);
    }

    private static boolean hasFingerprint(int pid, String name, String fingerprint, HandsRequest.Spawn program)
            throws IOException {
        var commandLine = read(pid, "cmdline");
        for (var directory : List.of("", directory(pid))) {
            if (fingerprint.equals(CommandFingerprint.of(name, commandLine, directory + ANY_ENVIRONMENT))
                    || (fingerprint.equals(CommandFingerprint.of(name, commandLine, directory))
                            && hasEnvironment(pid, program.env()))) {
                return true;
            }
        }
        return false;
    }

    /// One character per byte.
    private static String directory(int pid) throws IOException {
        return ProcessFiles.bytes(ProcessFiles.directory(pid));
    }

    /// A stale pid file, or one that the owner wrote to shared storage, may name an unrelated process. A daemon writes
    /// the file after its start, and has a command line, unlike a zombie or a kernel thread.
    private static boolean wrote(int pid, Path file) throws IOException {
        var started = ProcessHandle.of(pid).flatMap(process -> process.info().startInstant());
        if (started.isEmpty() || read(pid, "cmdline").isEmpty()
                || !read(pid, "status").contains("\nTgid:\t" + pid + "\n")) {
            return false;
        }
        try {
            var owner = Files.getAttribute(file, "unix:uid");
            return started.get().isBefore(Files.getLastModifiedTime(file).toInstant().plus(START_TIME_ERROR))
                    && (owner.equals(0) || read(pid, "status").contains("\nUid:\t" + owner + "\t"));
        } catch (NoSuchFileException e) {
            // The daemon removed the file on exit.
            return false;
        }
    }

    private static boolean isSameNamespace(int pid) throws IOException {
        var process = ProcessFiles.of(pid);
        try {
            return Files.isSameFile(process.resolve("ns/pid"), PROC.resolve("self/ns/pid"))
                    && Files.isSameFile(process.resolve("root"), Path.of("/"));
        } catch (FileSystemException e) {
            requireGone(pid, e);
            return false;
        }
    }

    /// Unlike a server that only calls `chroot`.
    private static boolean isInContainer(int pid) throws IOException {
        var process = ProcessFiles.of(pid);
        try {
            return !Files.isSameFile(process.resolve("ns/pid"), PROC.resolve("self/ns/pid"))
                    && !Files.isSameFile(process.resolve("root"), Path.of("/"));
        } catch (FileSystemException e) {
            requireGone(pid, e);
            return false;
        }
    }

    private boolean isManaged(int pid) throws IOException {
        // A managed process that exited during the search is in no list either.
        return managed.contains(pid) || read(pid, "cmdline").isEmpty() || isChildOfGuard(read(pid, "stat"));
    }

    /// The parent's pid follows the name and the one-letter state: `42 (name) S 1 ...`.
    private static boolean isChildOfGuard(String stat) {
        return stat.startsWith(ProcessHandle.current().pid() + " ", stat.lastIndexOf(')') + 4);
    }
}
