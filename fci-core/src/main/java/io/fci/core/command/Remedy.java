package io.fci.core.command;

import java.util.Locale;

/// What would make a refused request succeed. Clients choose their hints by this fact instead of the message.
public enum Remedy {
    NONE,
    /// Defer the change to the next start.
    DEFER,
    /// Stop groups that have no other eligible node.
    FORCE,
    /// Resume the node that the fact `node` names.
    RESUME;

    /// The key of the fact.
    public static final String FACT = "remedy";

    public String value() {
        return name().toLowerCase(Locale.ROOT);
    }
}
