package io.fci.core.state;

import java.util.List;
import java.util.Locale;

/// What a PostgreSQL server has that replication does not carry to the other copies. A plain restart keeps it.
///
/// @param unloggedTables whether any has data; only a primary reports it
/// @param logicalSlots the first few that the group does not declare; only a primary reports them
/// @param accessRules a digest of the rules and user maps in force; empty if it is unknown
public record LocalState(boolean unloggedTables, List<String> logicalSlots, String accessRules,
        CollationVersions collations) {
    public static final LocalState NONE = new LocalState(false, List.of(), "", CollationVersions.NONE);
    public static final int MAX_SLOTS = 8;

    public LocalState {
        logicalSlots = List.copyOf(logicalSlots);
    }

    /// The names are stored.
    public enum Kind {
        UNLOGGED_TABLES, LOGICAL_SLOTS, ACCESS_RULES, COLLATION_VERSIONS;

        /// As users write it.
        public String key() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public LocalState withUnloggedTables(boolean next) {
        return new LocalState(next, logicalSlots, accessRules, collations);
    }

    public LocalState withLogicalSlots(List<String> next) {
        return new LocalState(unloggedTables, next, accessRules, collations);
    }

    public LocalState withAccessRules(String next) {
        return new LocalState(unloggedTables, logicalSlots, next, collations);
    }

    public LocalState withCollations(CollationVersions next) {
        return new LocalState(unloggedTables, logicalSlots, accessRules, next);
    }
}
