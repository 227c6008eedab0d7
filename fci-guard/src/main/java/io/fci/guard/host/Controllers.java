package io.fci.guard.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/// Limits of single control groups. The kernel's controllers are passed on from each control group to those below it, and from none that has
/// processes of its own.
final class Controllers {
    /// Under systemd the guard and its launcher are in the control group of the unit, and that of every group is below it.
    private static final String OWN_PLACE = "fci.node";
    private static final int TRIES = 10;

    private Controllers() {}

    /// @param what the limit is called by whoever wants it, as "memory_max"
    /// @param file of the controller, as "memory.max"
    static void limit(Path place, String what, String file, long most) throws IOException, RefusedException {
        var controller = require(place, what, file);
        var above = above(place);
        for (var each : above) {
            passOn(each, controller, what);
        }
        Files.writeString(place.resolve(file), Long.toString(most));
    }

    /// Whether the highest that can be reached from here has the controller; all others can have it from there.
    ///
    /// @return its name
    static String require(Path place, String what, String file) throws IOException, RefusedException {
        var controller = file.substring(0, file.indexOf('.'));
        if (!words(above(place).getFirst().resolve("cgroup.controllers")).contains(controller)) {
            throw refused(what, "its control groups have no " + controller + " controller");
        }
        return controller;
    }

    /// All above it that can be reached from here, the highest first.
    private static Deque<Path> above(Path place) {
        var above = new ArrayDeque<Path>();
        for (var next = place.getParent(); next != null
                && Files.exists(next.resolve("cgroup.controllers")); next = next.getParent()) {
            above.addFirst(next);
        }
        return above;
    }

    private static void passOn(Path from, String controller, String what) throws IOException, RefusedException {
        var control = from.resolve("cgroup.subtree_control");
        if (words(control).contains(controller)) {
            return;
        }
        try {
            Files.writeString(control, "+" + controller);
        } catch (IOException e) {
            if (!leave(from)) {
                throw refused(what, from + " does not delegate the " + controller + " controller: " + e.getMessage());
            }
            Files.writeString(control, "+" + controller);
        }
    }

    /// Moves this guard, and what is beside it, a step down.
    ///
    /// @return false: it is not there, and others are not moved
    private static boolean leave(Path from) throws IOException {
        var processes = from.resolve("cgroup.procs");
        if (!words(processes).contains(Long.toString(ProcessHandle.current().pid()))) {
            return false;
        }
        var below = from.resolve(OWN_PLACE);
        Files.createDirectories(below);
        for (int i = 0; i < TRIES && !words(processes).isEmpty(); i++) {
            for (var process : words(processes)) {
                try {
                    Files.writeString(below.resolve("cgroup.procs"), process);
                } catch (IOException e) {
                    // It has ended, or it is still there at the next look.
                    continue;
                }
            }
        }
        return words(processes).isEmpty();
    }

    private static List<String> words(Path file) throws IOException {
        return Arrays.stream(Files.readString(file).split("\\s+")).filter(word -> !word.isEmpty()).toList();
    }

    private static RefusedException refused(String what, String why) {
        return RefusedException.lacking("cannot enforce " + what + ": " + why, "limit", what);
    }
}
