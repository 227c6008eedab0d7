package io.fci.client.resolver;

import io.fci.client.FciClient;

/// Supplies the client that a watch uses. Equal sources share their watches.
interface ClientSource {
    /// May read files, so only a watch's own thread calls it.
    ///
    /// @throws IllegalStateException if no cluster is configured
    FciClient acquire();

    /// Called once for each successful [#acquire].
    void release();

    /// A client that the application owns.
    record Given(FciClient client) implements ClientSource {
        @Override
        public FciClient acquire() {
            return client;
        }

        @Override
        public void release() {}
    }

    /// One client for all watches, which is open only while it is in use.
    final class FromEnvironment implements ClientSource {
        static final FromEnvironment INSTANCE = new FromEnvironment();

        private FciClient client;
        private int users;

        private FromEnvironment() {}

        @Override
        public synchronized FciClient acquire() {
            if (users == 0) {
                try {
                    client = FciClient.builder().fromEnvironment().build();
                } catch (IllegalArgumentException e) {
                    throw new IllegalStateException("no cluster is configured: call FciChannels.register, or set"
                            + " FCI_ENDPOINTS and either FCI_TLS_DIR or FCI_PLAINTEXT=true (" + e.getMessage() + ")",
                            e);
                }
            }
            users++;
            return client;
        }

        @Override
        public synchronized void release() {
            if (--users == 0) {
                client.close();
                client = null;
            }
        }
    }
}
