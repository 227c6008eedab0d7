package io.fci.consensus.ratis.recovery;

/// Why a recovery was not begun. Nothing was changed.
public final class RecoveryRefused extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean invalidInput;

    private RecoveryRefused(String reason, boolean invalidInput) {
        super(reason);
        this.invalidInput = invalidInput;
    }

    public static RecoveryRefused invalid(String reason) {
        return new RecoveryRefused(reason, true);
    }

    public static RecoveryRefused notNow(String reason) {
        return new RecoveryRefused(reason, false);
    }

    /// False if the state of this node or of the cluster is the obstacle.
    public boolean invalidInput() {
        return invalidInput;
    }
}
