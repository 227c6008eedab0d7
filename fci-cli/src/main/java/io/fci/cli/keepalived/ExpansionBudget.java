package io.fci.cli.keepalived;

/// Limits what a configuration can make the importer read and generate, through includes, parameters and loops together.
final class ExpansionBudget {
    static final int MAX_BYTES = 8 << 20;
    static final int MAX_DEPTH = 32;
    private static final int MAX_STEPS = 100_000;

    private long bytes;
    private int steps;

    void spend(ConfigLine line, int size) {
        bytes += size;
        if (++steps > MAX_STEPS || bytes > MAX_BYTES) {
            throw line.malformed(
                    "the configuration expands to more than " + MAX_STEPS + " items or " + (MAX_BYTES >> 20) + " MiB");
        }
    }
}
