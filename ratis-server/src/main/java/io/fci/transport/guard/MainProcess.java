package io.fci.transport.guard;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The main process of a resource: its argument vector (no shell reads it), its whole environment (a clean PATH is added
/// unless given), the user it runs as (a name or a numeric uid; empty: root) and its working directory (empty: `/`).
///
/// @param stopCommand the guard runs it when it hands the group over without a daemon; empty: it sends the stop signal
public record MainProcess(List<String> argv, Map<String, String> environment, Optional<String> user,
        Optional<String> directory, Beginning beginning, Terms terms, List<String> stopCommand) {
    public MainProcess(List<String> argv, Map<String, String> environment, Optional<String> user,
            Optional<String> directory, Beginning beginning, Terms terms) {
        this(argv, environment, user, directory, beginning, terms, List.of());
    }

    /// Ready as soon as it runs.
    public MainProcess(List<String> argv, Map<String, String> environment, Optional<String> user,
            Optional<String> directory) {
        this(argv, environment, user, directory, new Beginning.Started(), Terms.usual());
    }

    public MainProcess {
        argv = List.copyOf(argv);
        environment = Map.copyOf(environment);
        stopCommand = List.copyOf(stopCommand);
    }

    public MainProcess withStopCommand(List<String> command) {
        return new MainProcess(argv, environment, user, directory, beginning, terms, command);
    }
}
