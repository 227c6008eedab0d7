package io.fci.guard.host;

import io.fci.guard.containment.EscapePolicy;
import io.fci.guard.linux.Descriptor;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Places, and how a process gets into one.
public interface Processes extends Places {
    /// Makes a place for the resource and answers the command line that joins it, then becomes the program.
    List<String> joining(GroupEpoch of, String resource, Invocation invocation) throws IOException;

    default List<String> joining(GroupEpoch of, String resource, List<String> argv) throws IOException {
        return joining(of, resource, Invocation.of(argv));
    }

    /// Lets all processes of the resource together have no more than that. Its place has to be there.
    ///
    /// @param memory bytes; 0: no limit
    /// @param pids processes and threads; 0: no limit
    void limit(GroupEpoch of, String resource, long memory, long pids) throws IOException, RefusedException;

    /// Refused when this machine cannot keep such a limit.
    ///
    /// @param name as it was specified: memory_max or pids_max
    void requireLimit(String name) throws IOException, RefusedException;

    /// Refused where nobody could end units of the service manager.
    void requireUnits() throws RefusedException;

    /// Whether the kernel has killed one of its processes because there was no memory for it.
    boolean lackedMemory(GroupEpoch of, String resource) throws IOException;

    /// The numbers of the processes of the resource, without those that look whether it is well.
    Set<Integer> members(GroupEpoch of, String resource) throws IOException;

    /// The same for a program that looks whether the resource is well: in a place of its own within that of the resource, which has to be
    /// there.
    List<String> examining(GroupEpoch of, String resource, Invocation invocation) throws IOException;

    /// Ends that program, with whatever it has started.
    void endExamination(GroupEpoch of, String resource) throws IOException;

    /// Whether the process is among the [#members] of any resource.
    default boolean contains(int pid) throws IOException {
        for (var of : open()) {
            for (var resource : resources(of)) {
                if (members(of, resource).contains(pid)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// What the resource runs outside the lease, with the remedy: at most 300 characters that follow the node's name.
    /// Does not block.
    default Optional<String> uncontained(String group, String resource) {
        return Optional.empty();
    }

    /// Why a killed resource still counts as running, if it is not for its processes. Follows the resource's name.
    default Optional<String> awaitedService(GroupEpoch of, String resource) {
        return Optional.empty();
    }

    /// Whether a process that enters a login session is always recognised, even if PAM resets its limits.
    default boolean followsSessions() {
        return false;
    }

    /// Attaches a [io.fci.guard.linux.ListenFilter] to the resource's place, which has to be there.
    default Descriptor filterListeners(GroupEpoch of, String resource) throws IOException {
        throw new IOException("the guard runs without cgroups");
    }

    /// Sets the reaction to escapes of a resource that is about to start. Only cgroups can detect them.
    default void supervise(GroupEpoch of, String resource, EscapePolicy policy) {}

    /// Calls `then` once it is known whether the resource was failed for an escape, normally at once.
    default void whenExamined(GroupEpoch of, String resource, Consumer<Boolean> then) {
        then.accept(false);
    }

    /// Kills the processes in the resource's own place, but not its containers and scopes.
    ///
    /// @return whether that place is empty
    default boolean interrupt(GroupEpoch of, String resource) throws IOException {
        kill(of, resource);
        return !running(of, resource);
    }
}
