package io.fci.core.replication;

import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.CopyReport;
import io.fci.core.state.CopyReport.Phase;
import io.fci.core.state.FinalPosition;
import io.fci.core.state.FinalPosition.Persistence;
import io.fci.core.state.FormerData;
import io.fci.core.state.LocalState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// A database that does what a driver promises, one small step at a time. Its data is a list of numbered writes.
final class ToyCopy {
    /// A rule that the database can be made to break.
    enum Flaw {
        NONE,
        /// R1.
        WAITS_FOR_ANY_STANDBY,
        /// R3.
        DROPS_SILENT_STANDBYS_ITSELF,
        /// R4.
        CLAIMS_A_SET_BEFORE_IT_APPLIES,
        /// R5.
        KEEPS_ITS_ID_WHEN_WIPED,
        /// R6.
        KEEPS_ITS_UPSTREAM_WHEN_PROMOTED,
        /// R7.
        COMMITS_BEFORE_ITS_FIRST_SET
    }

    final List<Long> writes = new ArrayList<>();
    String dataId = "";
    boolean running;
    boolean refusesConnections;
    /// It reports a rewind whose attempts fail.
    boolean rewindFails;
    /// Empty: it keeps every write, and does not say so, like a driver of 0.3.0.
    Optional<Persistence> persistence = Optional.empty();
    /// It stays connected, but receives nothing.
    boolean lags;
    /// For how many steps it still loads its data.
    int loading;
    CopyReport.Volume volume = CopyReport.Volume.WORKS;
    String trouble = "";
    Optional<FormerData> former = Optional.empty();
    final SortedSet<CopyFacts.Fault> faults = new TreeSet<>();
    CopyFacts.Settings settings = CopyFacts.Settings.NONE;
    LocalState local = LocalState.NONE;
    private List<Long> saved = List.of();
    private final Flaw flaw;
    private final LongSupplier unique;
    private final SortedMap<String, Long> flushed = new TreeMap<>();
    private String run = "";
    private Phase phase = Phase.STARTING;
    private Optional<CopyGoal.Follow> upstream = Optional.empty();
    private Optional<CopyGoal.Lead> lead = Optional.empty();
    private Optional<CopyGoal.WaitSet> set = Optional.empty();
    private Optional<FinalPosition> end = Optional.empty();
    private long claimedVersion;
    private long term;
    private int fork;
    private int committed;

    ToyCopy(Flaw flaw, LongSupplier unique) {
        this.flaw = flaw;
        this.unique = unique;
    }

    void start() {
        running = true;
        run = "run" + unique.getAsLong();
        phase = dataId.isEmpty() ? Phase.EMPTY : Phase.STANDBY;
        upstream = Optional.empty();
        lead = Optional.empty();
        set = Optional.empty();
        end = Optional.empty();
        claimedVersion = 0;
        flushed.clear();
    }

    void save() {
        saved = persistence.equals(Optional.of(Persistence.NONE)) ? List.of() : List.copyOf(writes);
    }

    /// Leaves what its next start would load.
    void stop(boolean saves) {
        if (running && saves) {
            save();
        }
        if (running && persistence.filter(each -> each != Persistence.ALWAYS).isPresent()) {
            writes.clear();
            writes.addAll(saved);
            term = -writes.stream().mapToLong(write -> Math.min(write, 0)).min().orElse(0);
        }
        running = false;
    }

    void wipe() {
        writes.clear();
        dataId = flaw == Flaw.KEEPS_ITS_ID_WHEN_WIPED ? dataId : "";
    }

    boolean isPrimary(long epoch) {
        return running && lead.filter(each -> each.epoch() == epoch).isPresent();
    }

    /// @param hosts the copies that it can reach
    void step(CopyGoal goal, Function<String, Optional<ToyCopy>> hosts) {
        if (loading > 0) {
            loading--;
            return;
        }
        var order = Optional.of(goal.task()).filter(CopyGoal.Lead.class::isInstance).map(CopyGoal.Lead.class::cast)
                .filter(each -> each.run().equals(run) && each.dataId().equals(dataId));
        if (lead.isPresent() ? order.isEmpty() : run.equals(goal.retiredRun())) {
            var last = lead.isPresent()
                    ? Optional.of(new FinalPosition(new CopyPosition(term, writes.size()),
                            persistence.orElse(Persistence.AT_STOP)))
                    : end;
            start();
            end = last;
        } else if (order.isPresent()) {
            lead(order.get());
        } else if (goal.adopt() && dataId.isEmpty()) {
            dataId = "data" + unique.getAsLong();
            start();
        } else if (goal.task() instanceof CopyGoal.Follow next && upstream.filter(each -> !each.equals(next))
                .isEmpty()) {
            hosts.apply(next.host()).filter(primary -> primary.isPrimary(next.epoch()))
                    .ifPresent(primary -> follow(goal, next, primary));
        } else if (flaw != Flaw.KEEPS_ITS_UPSTREAM_WHEN_PROMOTED || goal.task() instanceof CopyGoal.Follow) {
            upstream = Optional.empty();
            phase = dataId.isEmpty() ? Phase.EMPTY : Phase.STANDBY;
        }
    }

    private void lead(CopyGoal.Lead order) {
        if (lead.isEmpty()) {
            lead = Optional.of(order);
            upstream = upstream.filter(_ -> flaw == Flaw.KEEPS_ITS_UPSTREAM_WHEN_PROMOTED);
            phase = Phase.PRIMARY;
            term = order.term();
            end = Optional.of(FinalPosition.unknown(term, persistence.orElse(Persistence.AT_STOP)));
            fork = writes.size();
            committed = fork;
            writes.add(-term);
        } else if (flaw == Flaw.CLAIMS_A_SET_BEFORE_IT_APPLIES && set.isPresent()) {
            claimedVersion = order.set().version();
        } else {
            set = Optional.of(order.set());
            claimedVersion = order.set().version();
        }
    }

    private void follow(CopyGoal goal, CopyGoal.Follow next, ToyCopy primary) {
        if (phase == Phase.CLONING) {
            writes.addAll(primary.writes);
            dataId = "data" + unique.getAsLong();
            term = next.term();
            save();
            start();
        } else if (dataId.isEmpty() || dataId.equals(goal.discard()) || writes.size() > primary.writes.size()
                || !writes.equals(primary.writes.subList(0, writes.size()))) {
            dataId = "";
            writes.clear();
            upstream = Optional.empty();
            phase = Phase.CLONING;
        } else {
            upstream = Optional.of(next);
        }
    }

    /// Receives one write, and acknowledges its position.
    void stream(Function<String, Optional<ToyCopy>> hosts) {
        upstream.flatMap(from -> hosts.apply(from.host()).filter(primary -> primary.isPrimary(from.epoch())))
                .ifPresent(primary -> {
                    if (lead.isEmpty() && !lags && writes.size() < primary.writes.size()) {
                        writes.add(primary.writes.get(writes.size()));
                        term = Math.max(term, -writes.getLast());
                    }
                    primary.flushed.put(dataId, lead.isEmpty() ? (long) writes.size() : primary.writes.size());
                });
    }

    void write() {
        lead.filter(_ -> running).ifPresent(_ -> writes.add(unique.getAsLong()));
    }

    /// The writes of its own term whose commits return now.
    List<Long> commit() {
        if (!running || lead.isEmpty() || (set.isEmpty() && flaw != Flaw.COMMITS_BEFORE_ITS_FIRST_SET)) {
            return List.of();
        }
        var positions = set.map(CopyGoal.WaitSet::dataIds).orElse(List.of()).stream()
                .filter(id -> flaw != Flaw.DROPS_SILENT_STANDBYS_ITSELF || flushed.getOrDefault(id,
                        0L) > writes.size() - 3)
                .mapToLong(id -> flushed.getOrDefault(id, 0L));
        int before = committed;
        committed = (int) Math.max(committed, (flaw == Flaw.WAITS_FOR_ANY_STANDBY ? positions.max() : positions.min())
                .orElse(writes.size()));
        return writes.subList(before, committed).stream().filter(write -> write > 0).toList();
    }

    CopyStatus status() {
        var position = new CopyPosition(term, writes.size());
        var followers = new TreeMap<String, CopyStatus.Follower>();
        flushed.forEach((id, offset) -> followers.put(id, new CopyStatus.Follower(offset, offset)));
        boolean sealed = phase == Phase.STANDBY && (upstream.isEmpty()
                || flaw == Flaw.KEEPS_ITS_UPSTREAM_WHEN_PROMOTED);
        if (loading > 0) {
            return new CopyStatus(run, Phase.STARTING, "", CopyPosition.UNKNOWN, Optional.empty(), "",
                    CopyReport.Details.NONE, Optional.empty());
        }
        if (rewindFails) {
            return new CopyStatus(run, Phase.REWINDING, dataId, position, Optional.empty(), "",
                    new CopyReport.Details(0, 0, false, "", "connection refused"), Optional.empty());
        }
        return new CopyStatus(run, phase, dataId, position, Optional.of(new CopyReport.Offer(position, term))
                .filter(_ -> sealed), trouble,
                new CopyReport.Details(0, 0, lead.isPresent() && committed < writes.size(), "", "", false, end,
                        volume,
                        new CopyFacts(persistence, faults, "", former.filter(_ -> dataId.isEmpty()), settings, local)),
                lead.map(each -> new CopyStatus.Primary(each.epoch(), new CopyPosition(term - 1, fork), claimedVersion,
                        committed > fork, false, true, followers, false, committed > fork ? committed : 0)));
    }
}
