package io.fci.dns.update;

/// Why a name server was not told, in words that follow the name.
final class NotPublished extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean silent;

    private NotPublished(String why, boolean silent) {
        super(why, null, false, false);
        this.silent = silent;
    }

    /// It answered, and will not.
    static NotPublished because(String why) {
        return new NotPublished(why, false);
    }

    /// There is no answer to be had: whatever else is asked now will get none either.
    static NotPublished silent(String why) {
        return new NotPublished(why, true);
    }

    boolean isSilent() {
        return silent;
    }
}
