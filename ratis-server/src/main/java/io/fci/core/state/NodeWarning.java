package io.fci.core.state;

import java.util.List;

/// A warning of a node. The first four kinds degrade the cluster's health.
///
/// @param text also one of the node's concerns, where earlier releases look for it
public record NodeWarning(Kind kind, String text) {
    public enum Kind {
        ADDRESS_CONFLICT, FIRST_PATH_FAILED, SECOND_PATH_FAILED, DUPLICATE_NODE,
        /// The guard lacks a feature or privilege of the machine.
        MACHINE_LIMITED,
        /// The node takes no lease, or has to replace its incarnation.
        LEASE_WITHHELD,
        /// Renewals were late, went unanswered or could not be exchanged.
        LEASE_TRAFFIC,
        NAME_SERVER, DNS_UPDATE, HTTP_LISTENER, PROBE_PORT, CERTIFICATE, MEMBERSHIP, CLIENT_NETWORK, FOLLOWER, LOG,
        /// A resource was stopped by force, or ran without a daemon.
        SUPERVISION,
        RESOURCE_EXITED,
        /// Recorded as text only.
        UNCLASSIFIED;

        public List<NodeWarning> of(List<String> texts) {
            return texts.stream().map(text -> new NodeWarning(this, text)).toList();
        }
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
