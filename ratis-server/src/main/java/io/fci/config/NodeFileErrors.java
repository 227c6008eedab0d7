package io.fci.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Collects the errors of independent checks, so that one run reports all of them.
final class NodeFileErrors {
    private final Map<String, NodeFileException> byMessage = new LinkedHashMap<>();

    interface Validator {
        void run() throws NodeFileException;
    }

    void check(Validator... validators) {
        for (var validator : validators) {
            try {
                validator.run();
            } catch (NodeFileException e) {
                // Checks that share a prerequisite fail with the same message.
                byMessage.putIfAbsent(e.getMessage(), e);
            }
        }
    }

    List<NodeFileException> all() {
        return List.copyOf(byMessage.values());
    }
}
