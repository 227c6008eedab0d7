package io.fci.core.placement;

import io.fci.core.state.Message;

/// What a rule says of one node as a place for one group.
///
/// @param words to follow the node's name: "is down (not heard for 405 ms by n2, n3)"
/// @param remedy a command that would change it, or empty: it takes more than a command
public record Finding(Rule rule, Message words, String remedy) {
    /// The rules that are looked at for each node, in this order.
    public enum Rule {
        /// It only votes.
        WITNESS(true),
        /// A wall that the group's configuration sets.
        NOT_POSSIBLE_OWNER(true),
        /// Persons keep the node free.
        PAUSED(true),
        /// It never had a life in this cluster.
        NOT_JOINED(true),
        /// Its life is over.
        DOWN(true),
        /// It is up, but its guard does not speak.
        DOES_NOT_REPORT(true),
        /// It is up until its revoked lease has expired.
        LEASE_REVOKED(true),
        /// An address of the group fits none of its networks.
        NO_NETWORK(true),
        /// The group has an IPv6 tunnel, and the node's guard cannot make one.
        NO_TUNNEL(true),
        /// It said that it lacks something that the group needs.
        LACKS(true),
        /// It fails one of the group's requirements.
        REQUIREMENT_FAILED(true),
        /// Its present incarnation has not reported a result for one of the group's requirements.
        REQUIREMENT_UNKNOWN(true),
        /// A required group is neither online nor about to be.
        REQUIRED_GROUP(true),
        /// Its copy of the group's data may lack commits, or does not run.
        NO_COMPLETE_COPY(true),
        /// Its copy should have every commit, but is not ready to be promoted yet.
        COPY_STARTING(true),
        /// Its copy sorts text with other library versions than the last primary did.
        COLLATION_DIFFERS(true),
        /// A resource of the group is, or may be, active outside the group on one of its possible owners.
        ACTIVE_OUTSIDE_GROUP(true),
        /// It runs a group that must not run beside this one.
        APART(true),
        /// It runs a group that should not run beside this one: other nodes come first.
        BESIDE(false),
        /// It fails a requirement that has a weight: other nodes come first.
        PREFERENCE_FAILED(false),
        /// It owns the group.
        CURRENT_OWNER(false),
        /// It owned it last, so it goes there first when it starts and nobody says where.
        LAST_OWNER(false),
        /// An order that the group's configuration sets.
        PREFERRED(false);

        private final boolean blocks;

        Rule(boolean blocks) {
            this.blocks = blocks;
        }
    }

    /// Whether the group may not run there because of it.
    public boolean blocks() {
        return rule.blocks;
    }
}
