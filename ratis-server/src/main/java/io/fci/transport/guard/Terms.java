package io.fci.transport.guard;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// What a process is given on this node, and how much it may take.
///
/// @param environmentFiles absolute paths, with a `-` in front of one that may be missing
/// @param limits of single processes, by their names as `nofile`: `SOFT:HARD`, or one number for both; `infinity` is none
/// @param memoryMax bytes for all its processes together
/// @param pidsMax processes and threads
public record Terms(List<String> environmentFiles, Map<String, String> limits, OptionalInt nice, OptionalLong memoryMax,
        OptionalInt pidsMax) {
    public Terms {
        environmentFiles = List.copyOf(environmentFiles);
        limits = Map.copyOf(limits);
    }

    /// What every service gets.
    public static Terms usual() {
        return new Terms(List.of(), Map.of(), OptionalInt.empty(), OptionalLong.empty(), OptionalInt.empty());
    }
}
