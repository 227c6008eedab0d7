package io.fci.core.state;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;

/// The parts of a PostgreSQL group's definition that reach its copies while they run.
///
/// @param hba lines of `pg_hba.conf`
/// @param cloneRateBytes per second; 0: no limit
/// @param discard what planned changes may lose; only the rules read it
public record PostgresSettings(SortedMap<String, String> parameters, List<String> hba, List<Slot> slots,
        long cloneRateBytes, SortedSet<LocalState.Kind> discard) {
    public static final String LISTEN_ADDRESSES = "listen_addresses";
    public static final PostgresSettings NONE = of(Sorted.empty(), List.of());

    public PostgresSettings {
        parameters = Sorted.copyOf(parameters);
        hba = List.copyOf(hba);
        slots = List.copyOf(slots);
        discard = Sorted.copyOf(discard);
    }

    public PostgresSettings(SortedMap<String, String> parameters, List<String> hba, List<Slot> slots,
            long cloneRateBytes) {
        this(parameters, hba, slots, cloneRateBytes, Sorted.emptySet());
    }

    public record Slot(String name, boolean logical) {}

    public static PostgresSettings of(SortedMap<String, String> parameters, List<String> hba) {
        return new PostgresSettings(parameters, hba, List.of(), 0);
    }

    public boolean hasLogicalSlots() {
        return slots.stream().anyMatch(Slot::logical);
    }

    public List<String> slotNames() {
        return slots.stream().map(Slot::name).toList();
    }

    /// Every text that it stores.
    public List<String> texts() {
        return Stream.of(parameters.keySet(), parameters.values(), hba, slotNames()).flatMap(Collection::stream)
                .toList();
    }
}
