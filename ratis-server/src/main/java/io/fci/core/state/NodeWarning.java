package io.fci.core.state;

import java.util.List;

/// A warning of a node that degrades the cluster's health.
///
/// @param text also one of the node's concerns, where earlier releases look for it
public record NodeWarning(Kind kind, String text) {
    public enum Kind {
        ADDRESS_CONFLICT, FIRST_PATH_FAILED, SECOND_PATH_FAILED, DUPLICATE_NODE;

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
}
