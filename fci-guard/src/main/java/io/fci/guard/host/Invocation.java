package io.fci.guard.host;

import java.util.List;

/// What the shell does once it has joined a cgroup.
///
/// @param setup builtins that end with a semicolon and a blank; they run as root, so they never contain a user's text
/// @param argv replaces the shell
public record Invocation(String setup, List<String> argv) {
    public Invocation {
        argv = List.copyOf(argv);
    }

    public static Invocation of(List<String> argv) {
        return new Invocation("", argv);
    }
}
