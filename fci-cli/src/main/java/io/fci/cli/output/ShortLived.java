package io.fci.cli.output;

import io.fci.v1.Group;

/// A program that ends as soon as it was started has its group online for a moment, and the operation has succeeded.
public final class ShortLived {
    private ShortLived() {}

    /// Says so when a group that was brought online is not online any more.
    public static int exit(Group group, Terminal terminal) {
        var status = group.getStatus();
        return switch (status.getState()) {
            case STATE_ONLINE, STATE_PARTIALLY_ONLINE -> ExitCode.OK.number();
            default -> {
                var name = ShortNames.of(group.getName());
                terminal.error(name + " did not stay online and is " + Words.of(status.getState()) + ": "
                        + status.getLastChange().getMessage() + "; 'fci explain " + name + "' shows what happens next");
                yield ExitCode.OPERATION_FAILED.number();
            }
        };
    }
}
