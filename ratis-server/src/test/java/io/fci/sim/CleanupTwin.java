package io.fci.sim;

import io.fci.core.state.ResourceName;
import io.fci.guard.executor.ownership.CleanupRecords;
import io.fci.guard.executor.ownership.CleanupSchedule;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.ownership.StopCommands;
import io.fci.guard.executor.ownership.StopResult;
import io.fci.guard.executor.ownership.StopSteps;
import io.fci.guard.host.Authorizer;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.RefusedException;
import io.fci.guard.protocol.HandsRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Runs modelled stop commands for the real [CleanupRecords], when the daemon or the real [CleanupSchedule] says so.
final class CleanupTwin implements StopCommands {
    private static final String THREAD = "cleanup";
    private static final long POLL = 50 * Timeline.MILLI;

    private final World world;
    private final Host host;
    private final Alive guard;
    private final StopSteps stops;
    final CleanupRecords records;
    /// Who waits for each command that runs, by the number of its record.
    private final Map<Long, List<Consumer<Boolean>>> running = new HashMap<>();

    CleanupTwin(World world, Host host, Alive guard, StopSteps stops) {
        this.world = world;
        this.host = host;
        this.guard = guard;
        this.stops = stops;
        this.records = host.run.open();
    }

    private Optional<LastingEffects.Lasting> effect(CleanupRecords.Entry entry) {
        return host.kernel.effects.find(KernelCalls.key(entry.of()), new ResourceName(entry.resource()));
    }

    /// @param then is told whether the command succeeded
    void stop(CleanupRecords.Entry entry, boolean conclusive, Consumer<Boolean> then) {
        effect(entry).ifPresent(effect -> effect.touched = host.clock.now());
        var waiting = running.computeIfAbsent(entry.number(), _ -> new ArrayList<>());
        waiting.add(then);
        if (waiting.size() > 1) {
            return;
        }
        long takes = effect(entry).filter(effect -> effect.fault == LastingEffects.StopFault.HANGS).isPresent()
                ? entry.command().limitMillis() * Timeline.MILLI
                : world.extras.delay(200 * Timeline.MILLI, Timeline.SECOND);
        guard.after(new Object(), takes, () -> {
            boolean stopped = effect(entry).map(host.kernel.effects::stop).orElse(true)
                    || !world.keeps(Rule.A_FAILED_STOP_STAYS_ON_RECORD);
            if (stopped && conclusive) {
                records.remove(entry);
            }
            running.remove(entry.number()).forEach(each -> each.accept(stopped));
        });
    }

    @Override
    public void stopGracefully(OpenEpoch open, CleanupRecords.Entry entry, int limitMillis, Authorizer authorizer,
            Consumer<StopResult> done) {
        try {
            authorizer.perform(() -> cleanUp(entry, done));
        } catch (IOException | RefusedException e) {
            done.accept(result(false));
        }
    }

    @Override
    public void requestExit(OpenEpoch open, HandsRequest.Examine command, Authorizer authorizer,
            Consumer<StopResult> done) {
        throw new UnsupportedOperationException("simulated processes have no stop command");
    }

    @Override
    public void cleanUp(CleanupRecords.Entry entry, Consumer<StopResult> done) {
        stop(entry, stops.isConclusive(entry), stopped -> done.accept(result(stopped)));
    }

    @Override
    public long extensionMillis(GroupEpoch of, String resource) {
        return 0;
    }

    /// @param then is told whether everything is proven to be stopped
    void stopAll(Consumer<Boolean> then) {
        var entries = world.keeps(Rule.CLEANUP_STOPS_DEPENDENTS_FIRST) ? records.all() : records.all().reversed();
        var unreadable = world.keeps(Rule.AN_UNREADABLE_RECORD_IS_NOT_STOPPED)
                ? records.unreadable()
                : List.<String>of();
        round(new CleanupSchedule(entries, unreadable), host.clock.now(), then);
    }

    private static StopResult result(boolean stopped) {
        return stopped ? StopResult.stopped() : new StopResult.NotStopped("it failed");
    }

    private void round(CleanupSchedule schedule, long begun, Consumer<Boolean> then) {
        if (schedule.isOver()
                || !world.keeps(Rule.CLEANUP_CONTINUES_AFTER_A_FAILURE) && !schedule.result().isStopped()) {
            world.oracle.cleanupIsOver(host, begun, schedule.result().isStopped());
            then.accept(schedule.result().isStopped());
            return;
        }
        for (var entry : schedule.due(host.clock.now())) {
            effect(entry).ifPresent(effect -> world.oracle.cleanupStops(host, effect, begun));
            stop(entry, stops.isConclusive(entry), stopped -> schedule.finished(entry,
                    result(stopped), host.clock.now()));
        }
        guard.after(THREAD, POLL, () -> round(schedule, begun, then));
    }
}
