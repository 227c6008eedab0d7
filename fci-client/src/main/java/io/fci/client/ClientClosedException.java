package io.fci.client;

/// The client is closed, so retrying is pointless. A mutation fails with [NotDoneException] or [MaybeDoneException]
/// instead, with this exception as the cause.
public final class ClientClosedException extends UnavailableException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception.
    public ClientClosedException() {
        super("the client is closed");
    }
}
