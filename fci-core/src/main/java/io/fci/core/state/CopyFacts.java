package io.fci.core.state;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// What a driver has found out about its server, beyond its role and its position.
///
/// @param persistence empty until the server has answered, and from a driver of an earlier release
/// @param remarks for operators, such as the settings that FCI overrides; no rule reads them
/// @param former present while a copy without a data ID holds the data of another group
/// @param settings of a running PostgreSQL server
public record CopyFacts(Optional<FinalPosition.Persistence> persistence, SortedSet<Fault> faults, String remarks,
        Optional<FormerData> former, Settings settings, LocalState local) {
    public static final CopyFacts NONE = new CopyFacts(Optional.empty(), Sorted.emptySet(), "", Optional.empty());
    public static final int MAX_REMARKS = 1_000;

    public CopyFacts {
        faults = Sorted.copyOf(faults);
    }

    public CopyFacts(Optional<FinalPosition.Persistence> persistence, SortedSet<Fault> faults, String remarks,
            Optional<FormerData> former) {
        this(persistence, faults, remarks, former, Settings.NONE, LocalState.NONE);
    }

    /// @param generation of the definition whose [PostgresSettings] it has loaded or rejected; 0 if that has none
    /// @param pendingRestart the names of the settings that only a restart changes
    public record Settings(long generation, List<String> pendingRestart) {
        public static final Settings NONE = new Settings(0, List.of());
        public static final int MAX_NAMES = 32;

        public Settings {
            pendingRestart = List.copyOf(pendingRestart);
        }
    }

    /// A fault of a server that is alive, so that no kill would help. The names are stored.
    public enum Fault {
        REFUSES_FCI,
        /// For a reason that another primary would have too.
        REFUSES_WRITES,
        /// For a reason of this host.
        CANNOT_STORE, ARCHIVE_FAILS, ARCHIVE_GAP,
        /// A replication slot of the user is on a standby, where it retains the log.
        STRANDED_SLOT,
        /// No other copy could be cloned from this primary.
        NOT_CLONEABLE,
        /// A standby streams, but cannot serve reads yet.
        ADMITS_NO_CLIENTS,
        /// It runs with its last working settings, because the group's do not work.
        SETTINGS_REJECTED,
        /// `ALTER SYSTEM` has set a parameter of the group.
        SETTINGS_OVERRIDDEN,
        /// A declared replication slot is missing or invalid on the primary.
        SLOT_LOST,
        /// The promotion of this standby would lose a declared slot.
        SLOT_NOT_READY,
        /// Other copies could not verify its certificate.
        CERTIFICATE_REJECTED,
        /// New sessions fail, because data files of this copy are missing or cannot be opened.
        DATA_UNREADABLE,
        /// It has acknowledged commits that the primary lacks, so it follows no primary until it is rebuilt.
        HAS_LOST_COMMITS,
        /// A standby streams over an old connection, but cannot open a new one to the primary.
        PRIMARY_LOGIN_FAILS,
        /// A standby could not follow another standby that was promoted.
        STANDBY_LOGIN_FAILS,
        /// It has found or cloned pages with a wrong checksum.
        DAMAGED_PAGES;

        /// What the log needs before it can store this fault.
        public Feature needs() {
            return switch (this) {
                case HAS_LOST_COMMITS -> Feature.ACKNOWLEDGED_POSITIONS;
                case PRIMARY_LOGIN_FAILS, STANDBY_LOGIN_FAILS, DAMAGED_PAGES -> Feature.COPY_SELF_TESTS;
                default -> Feature.COPY_FACTS;
            };
        }
    }

    public boolean has(Fault fault) {
        return faults.contains(fault);
    }

    /// Whether the driver may get no answer from the server, however long it waits.
    public boolean deniesSessions() {
        return has(Fault.REFUSES_FCI) || has(Fault.DATA_UNREADABLE);
    }

    /// Without what the state's feature level cannot store.
    public CopyFacts storableIn(State state) {
        return new CopyFacts(persistence,
                new TreeSet<>(faults.stream().filter(fault -> fault.needs().isIn(state)).toList()), remarks, former,
                settings, Feature.PLANNED_LOSSES.isIn(state) ? local : LocalState.NONE);
    }

    /// Whether the log needs these facts at once, because commands depend on what has changed. That unlogged tables
    /// are empty can wait, since they may be filled and emptied all the time.
    public boolean areUrgentAfter(CopyFacts last) {
        return !settings.equals(last.settings)
                || !local.withUnloggedTables(local.unloggedTables() || last.local.unloggedTables()).equals(last.local);
    }

    public CopyFacts withPersistence(Optional<FinalPosition.Persistence> next) {
        return new CopyFacts(next, faults, remarks, former, settings, local);
    }
}
