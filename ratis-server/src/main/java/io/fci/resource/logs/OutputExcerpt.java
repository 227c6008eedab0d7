package io.fci.resource.logs;

import java.util.List;

/// What a resource printed on one node.
///
/// @param place where the next lines are
/// @param writtenMillis when it printed last, by the clock of that node; 0: never
/// @param more there are some already
public record OutputExcerpt(String resource, List<String> lines, String place, long writtenMillis, boolean more) {
    public OutputExcerpt {
        lines = List.copyOf(lines);
    }
}
