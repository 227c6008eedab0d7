package io.fci.resource.logs;

/// What somebody wants to read of what one resource printed on one node.
public record OutputQuery(String resource, From from) {
    /// Where it begins.
    public sealed interface From {
        /// Where an earlier answer ended.
        record Place(String text) implements From {}

        /// With the last lines, so many.
        record Last(int lines) implements From {}

        /// With the start of its last process, if this node's daemon has seen that; else with what comes next.
        record Start() implements From {}
    }
}
