package io.fci.guard.protocol;

/// The shape of a node's, group's or resource's name. Names become directories of cgroups and of output files, made by
/// a privileged process: no slash, no dot (so `group.epoch` reads in one way only, and no name can be one of the
/// kernel's own `cgroup.*` files), bounded.
final class NameShape {
    private static final int LONGEST = 63;

    private NameShape() {}

    static String check(String what, String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException(
                    what + " '" + name
                            + "' is not a name: 1 to 63 letters, digits, '-' or '_', a letter or digit first");
        }
        return name;
    }

    /// A group that is pinned to one node is named `group@node`.
    static String checkGroup(String name) {
        for (var part : name.split("@", 2)) {
            check("group", part);
        }
        return name;
    }

    /// By hand, because it is asked of every datagram.
    private static boolean isName(String name) {
        if (name.isEmpty() || name.length() > LONGEST || !letterOrDigit(name.charAt(0))) {
            return false;
        }
        for (int i = 1; i < name.length(); i++) {
            char c = name.charAt(i);
            if (!letterOrDigit(c) && c != '-' && c != '_') {
                return false;
            }
        }
        return true;
    }

    private static boolean letterOrDigit(char c) {
        return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9';
    }
}
