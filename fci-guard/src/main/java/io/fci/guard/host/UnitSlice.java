package io.fci.guard.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// The control group of a slice in which the service manager runs the units of groups, and nothing else. It makes it with the first of them,
/// and moves processes there itself, also those of a start that was asked for before everything had to end: so the slice is frozen with the
/// kill, and such a process stands still there before its first step.
///
/// @param path may not be there
record UnitSlice(Path path) {
    private static final String FREEZE = "cgroup.freeze";

    /// Waits for nothing, throws nothing.
    void end() {
        try {
            Files.writeString(path.resolve(FREEZE), "1");
            Files.writeString(path.resolve("cgroup.kill"), "1");
        } catch (IOException e) {
            // There is none. Otherwise the teardown, which writes again, finds what is left.
            return;
        }
    }

    void thaw() throws IOException {
        try {
            Files.writeString(path.resolve(FREEZE), "0");
        } catch (NoSuchFileException e) {
            // The first unit brings it, and nothing has ended there yet.
            return;
        }
    }

    static RefusedException none() {
        return RefusedException.lacking(
                "cannot run systemd units: FCI is not running as fci.service, so it could not stop them in time",
                "service", "fci.service");
    }
}
