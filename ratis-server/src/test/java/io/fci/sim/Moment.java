package io.fci.sim;

/// The points at which a fault does the most harm, and which a fault at a random time would seldom meet.
enum Moment {
    /// A start or an address has been authorised, and has not happened yet.
    STEP_AUTHORISED,
    /// The lease thread has decided to thaw a group, and has not written the freezer yet.
    GUARD_THAWS,
    /// The same for the launcher and the node's freezer.
    LAUNCHER_THAWS,
    /// The daemon has asked for a stop command.
    STOP_COMMAND
}
