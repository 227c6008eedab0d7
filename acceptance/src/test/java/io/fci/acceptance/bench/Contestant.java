package io.fci.acceptance.bench;

/// A running cluster manager that keeps the [Service] available.
sealed interface Contestant permits FciContestant, Keepalived, Pacemaker {
    Testbed testbed();

    /// Returns when nothing is under way and every node could take the service.
    void settle();

    /// Orders a planned move, and need not wait for it.
    void moveFrom(String owner);

    default String nodeAfter(String node) {
        return testbed().nodeAfter(node);
    }
}
