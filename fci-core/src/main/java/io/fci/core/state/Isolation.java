package io.fci.core.state;

/// The concern with which a node reports that it is cut off from networks although their links are up. Rules read
/// [Conditions] instead.
public final class Isolation {
    private Isolation() {}

    /// @param networks separated by a comma and a space
    public static String concern(String networks) {
        return "cut off from " + networks + " although the link is up: machines there answer another node, but not"
                + " this one; check the switch port and its VLANs";
    }
}
