package io.fci.core.state;

import java.util.List;

/// A warning of a node. The first four kinds degrade the cluster's health.
///
/// @param text also one of the node's concerns, where earlier releases look for it
public record NodeWarning(Kind kind, String text) {
    public enum Kind {
        /// Another host uses a virtual IP of this node.
        ADDRESS_CONFLICT,
        /// The first of the two networks to a peer has failed.
        FIRST_PATH_FAILED,
        /// The second network to a peer has failed.
        SECOND_PATH_FAILED,
        /// A second machine has a member's identity.
        DUPLICATE_NODE,
        /// The guard lacks a feature or privilege of the machine.
        MACHINE_LIMITED,
        /// The node takes no lease, or has to replace its incarnation.
        LEASE_WITHHELD,
        /// Lease renewals were late or unanswered.
        LEASE_TRAFFIC,
        /// The name server cannot listen.
        NAME_SERVER,
        /// An update of an external name server fails.
        DNS_UPDATE,
        /// The HTTP port cannot be opened.
        HTTP_LISTENER,
        /// A probe port cannot be opened.
        PROBE_PORT,
        /// A certificate expires soon or cannot be used.
        CERTIFICATE,
        /// The node cannot store the member list or register its keys.
        MEMBERSHIP,
        /// A client network cannot be reached.
        CLIENT_NETWORK,
        /// A member does not follow the log.
        FOLLOWER,
        /// This node's log has a problem.
        LOG,
        /// A resource was stopped by force, or ran without a daemon.
        SUPERVISION,
        /// A resource has exited during maintenance.
        RESOURCE_EXITED,
        /// Some clients would not be reset after a crash.
        CLIENT_CONNECTIONS,
        /// The warning is recorded as text only.
        UNCLASSIFIED;

        public List<NodeWarning> of(List<String> texts) {
            return texts.stream().map(text -> new NodeWarning(this, text)).toList();
        }
    }

    /// This warning with a kind that every member can read.
    public NodeWarning atLevelOf(State state) {
        return kind == Kind.CLIENT_CONNECTIONS && !Feature.CONNECTION_WARNINGS.isIn(state)
                ? new NodeWarning(Kind.UNCLASSIFIED, text)
                : this;
    }

    /// The warnings of a node at the state's feature level.
    public static List<NodeWarning> of(State state, Node node) {
        return Feature.TYPED_WARNINGS.isIn(state)
                ? node.health().conditions().warnings()
                : LegacyText.warnings(node.concerns());
    }

    /// Each concern of the node, with its kind.
    public static List<NodeWarning> ofConcerns(State state, Node node) {
        var typed = of(state, node);
        return node.concerns().stream().map(text -> typed.stream().filter(each -> each.text().equals(text))
                .findFirst().orElse(new NodeWarning(Kind.UNCLASSIFIED, text))).toList();
    }
}
