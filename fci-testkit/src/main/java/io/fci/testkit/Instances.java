package io.fci.testkit;

import io.fci.core.state.Group;
import io.fci.core.state.ResourceKind;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The services that the user has registered with one cluster, and the addresses of their instances. Thread-safe.
final class Instances {
    /// In place of a resource name: the group's only process.
    static final String ONLY_PROCESS = "";

    private final Map<Key, InstanceFactory> factories = new ConcurrentHashMap<>();
    private final Map<Port, InetSocketAddress> addresses = new ConcurrentHashMap<>();
    private final Map<String, Throwable> startFailures = new ConcurrentHashMap<>();

    private record Key(String group, String resource) {}

    private record Port(String group, long epoch, int number) {}

    synchronized void register(String group, String resource, InstanceFactory factory) {
        if (factories.keySet().stream().anyMatch(key -> key.group().equals(group) && (key.resource().equals(resource)
                || key.resource().equals(ONLY_PROCESS) || resource.equals(ONLY_PROCESS)))) {
            throw new IllegalStateException("a service is already registered for group '" + group
                    + "'; to run several, register each for another resource");
        }
        factories.put(new Key(group, resource), factory);
    }

    /// Empty if the process is only simulated.
    ///
    /// @throws IllegalStateException if a registration does not fit the group
    Optional<InstanceFactory> factory(Group group, String resource) {
        requireFit(group);
        return Optional.ofNullable(factories.get(new Key(group.name().value(), resource)))
                .or(() -> Optional.ofNullable(factories.get(new Key(group.name().value(), ONLY_PROCESS))));
    }

    /// Otherwise a misspelt resource would come online without the user's service.
    void requireFit(Group group) {
        var processes = processes(group);
        for (var key : factories.keySet()) {
            boolean only = key.resource().equals(ONLY_PROCESS);
            if (key.group().equals(group.name().value())
                    && (only ? processes.size() != 1 : !processes.contains(key.resource()))) {
                throw new IllegalStateException("a service is registered for "
                        + (only ? "the only process" : "process '" + key.resource() + "'") + " of group '"
                        + key.group() + "', but its processes are " + processes
                        + (processes.isEmpty()
                                ? "; add a process to the group"
                                : "; name one of them in register(group, resource, factory)"));
            }
        }
    }

    private static List<String> processes(Group group) {
        return group.spec().resources().stream().filter(resource -> resource.kind() instanceof ResourceKind.Program)
                .map(resource -> resource.name().value()).toList();
    }

    /// The same for a client that asks before the instance has started.
    InetSocketAddress address(String group, long epoch, int port) {
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("a port is between 1 and 65535, not " + port);
        }
        return addresses.computeIfAbsent(new Port(group, epoch, port), _ -> LoopbackPorts.next());
    }

    void startFailed(String group, Throwable cause) {
        startFailures.put(group, cause);
    }

    Optional<Throwable> lastStartFailure(String group) {
        return Optional.ofNullable(startFailures.get(group));
    }
}
