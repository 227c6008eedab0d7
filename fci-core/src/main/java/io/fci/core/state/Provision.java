package io.fci.core.state;

import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;

/// What a process is given on its node, and how much it may take there.
///
/// @param environmentFiles absolute paths, read when it is started; with a `-` in front of one that may be missing
/// @param limits of single processes, by their names as `nofile`: `SOFT:HARD`, or one number for both; `infinity` is none
/// @param nice from -20, which is served first, to 19
/// @param memoryMax bytes that all of its processes may have
/// @param pidsMax how many processes and threads it may have
public record Provision(List<String> environmentFiles, SortedMap<String, String> limits, OptionalInt nice,
        OptionalLong memoryMax, OptionalInt pidsMax) {
    public Provision {
        environmentFiles = List.copyOf(environmentFiles);
        limits = Sorted.copyOf(limits);
    }

    /// What every service gets.
    public static Provision usual() {
        return new Provision(List.of(), Sorted.empty(), OptionalInt.empty(), OptionalLong.empty(), OptionalInt.empty());
    }
}
