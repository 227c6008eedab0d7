package io.fci.transport.tls;

/// Why a file cannot be used for TLS: a clause that names it.
public final class Unusable extends Exception {
    private static final long serialVersionUID = 1L;

    Unusable(String why) {
        super(why);
    }

    Unusable(String why, Throwable cause) {
        super(why, cause);
    }
}
