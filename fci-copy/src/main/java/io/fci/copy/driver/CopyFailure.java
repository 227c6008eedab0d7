package io.fci.copy.driver;

/// The copy cannot go on. Its program exits with this reason, and the daemon restarts it after a delay.
public final class CopyFailure extends Exception {
    private static final long serialVersionUID = 1L;

    public CopyFailure(String reason) {
        super(reason);
    }
}
