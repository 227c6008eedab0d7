package io.fci.resource.ocf;

import io.fci.core.state.Names;
import io.fci.core.state.OcfAgent;
import io.fci.resource.exec.AgentProcess;
import io.fci.resource.exec.ProgramFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// The OCF agents of this node. Safe for use by any thread; blocks the calling one.
public final class InstalledAgents {
    /// Anybody who may look at the cluster may ask, and each is a program that runs.
    private static final int MOST_AT_ONCE = 4;

    /// In the place of a byte that is no UTF-8.
    private static final char REPLACED = '\uFFFD';

    private final Path root;
    private final Duration patience;
    private final Semaphore room = new Semaphore(MOST_AT_ONCE);

    /// @param root what agents find in OCF_ROOT
    /// @param patience how long one may take to describe itself
    public InstalledAgents(Path root, Duration patience) {
        this.root = root;
        this.patience = patience;
    }

    public static InstalledAgents ofThisMachine() {
        return new InstalledAgents(Path.of(OcfAgent.ROOT), Duration.ofSeconds(10));
    }

    /// By provider and type, "heartbeat:pgsql". None of them is run.
    SortedSet<String> names() throws IOException {
        var names = new TreeSet<String>();
        for (var provider : entries(root.resolve("resource.d"))) {
            for (var type : entries(provider)) {
                var name = provider.getFileName() + ":" + type.getFileName();
                if (Names.ocfAgent(name).equals(Optional.of(name)) && isProgram(type)) {
                    names.add(name);
                }
            }
        }
        return names;
    }

    boolean callsPacemaker(String agent) {
        return PacemakerCalls.foundIn(program(agent));
    }

    private Path program(String agent) {
        return root.resolve("resource.d").resolve(agent.replace(':', '/'));
    }

    /// None of what is no directory.
    private static List<Path> entries(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /// For root, who runs it when it has a resource; this user may not be able to.
    private static boolean isProgram(Path file) throws IOException {
        return Files.isRegularFile(file)
                && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OWNER_EXECUTE);
    }

    /// What the agent says of itself: XML.
    String describe(String agent) throws ProgramFailed, IOException, InterruptedException {
        if (!names().contains(agent)) {
            throw new ProgramFailed("the agent is not there");
        }
        // A refusal skips the check of the parameters, and `fci apply` validates several groups at once.
        if (!room.tryAcquire(1, TimeUnit.SECONDS)) {
            throw new ProgramFailed(MOST_AT_ONCE + " metadata requests are already running there; try again");
        }
        try {
            var said = AgentProcess.description(new AgentProcess.Call(program(agent), List.of("meta-data"),
                    Map.of("OCF_ROOT", root.toString()), ""), patience);
            if (said.indexOf(REPLACED) >= 0) {
                throw new ProgramFailed("the agent's metadata is not UTF-8");
            }
            return said;
        } finally {
            room.release();
        }
    }
}
