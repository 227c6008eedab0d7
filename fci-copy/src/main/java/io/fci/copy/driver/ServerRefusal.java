package io.fci.copy.driver;

import java.io.IOException;

/// An error that a server has sent. The server is alive, so this is no reason to kill it.
public class ServerRefusal extends IOException {
    private static final long serialVersionUID = 1L;

    public ServerRefusal(String message) {
        super(message);
    }
}
