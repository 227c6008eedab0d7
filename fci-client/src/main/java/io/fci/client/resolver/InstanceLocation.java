package io.fci.client.resolver;

import java.net.InetAddress;
import java.util.List;

/// Where an instance can be reached, or why it cannot.
///
/// @param revision at which the cluster reported the group; 0 if it has reported nothing
/// @param description the state, as a clause that follows the instance's name
/// @param cause of a failed lookup, or null
record InstanceLocation(long revision, Availability availability, Owner owner, Addresses addresses, String description,
        Throwable cause) {
    static final InstanceLocation PENDING = unknown(Availability.EXPECTED, "the cluster has not answered yet", null);

    /// Final, and therefore newer than anything that the cluster reported.
    static final InstanceLocation CLIENT_CLOSED = absent(Long.MAX_VALUE, "the channel's FciClient is closed");

    private static final String OUTDATED = "its current state is unknown; when the cluster last reported, ";

    /// What calls do while the channel has no connection.
    enum Availability {
        /// Ordinary calls wait for a limited time.
        EXPECTED,
        /// Only wait-for-ready calls wait.
        DOWN,
        /// No call waits, because waiting would hide a mistake.
        INVALID
    }

    /// @param node the short name; empty if there is no owner
    /// @param group the short name of the group or copy that it runs
    record Owner(String node, long epoch, String group) {
        static final Owner NONE = new Owner("", 0, "");

        @Override
        public String toString() {
            return node + " (epoch " + epoch + ")";
        }
    }

    /// @param online those to connect to
    /// @param possible those that the instance may have when its state is unknown
    /// @param networkName empty if the group has none
    record Addresses(List<InetAddress> online, List<InetAddress> possible, String networkName) {
        static final Addresses NONE = new Addresses(List.of(), List.of(), "");
    }

    static InstanceLocation unknown(Availability availability, String description, Throwable cause) {
        return new InstanceLocation(0, availability, Owner.NONE, Addresses.NONE, description, cause);
    }

    static InstanceLocation absent(long revision, String description) {
        return new InstanceLocation(revision, Availability.INVALID, Owner.NONE, Addresses.NONE, description, null);
    }

    boolean isKnown() {
        return revision > 0;
    }

    boolean isOutdated() {
        return description.startsWith(OUTDATED);
    }

    /// The instance may have moved or started since this was reported, so any of its addresses may be online.
    InstanceLocation outdated() {
        if (equals(CLIENT_CLOSED) || isOutdated()) {
            return this;
        }
        return new InstanceLocation(revision, addresses.possible.isEmpty() ? availability : Availability.EXPECTED, owner,
                new Addresses(addresses.possible, addresses.possible, addresses.networkName),
                OUTDATED + description, cause);
    }
}
