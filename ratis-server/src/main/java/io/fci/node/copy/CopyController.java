package io.fci.node.copy;

import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.reconcile.Orders;
import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.CopyGoals.RoleStep;
import io.fci.core.replication.CopyStatus;
import io.fci.core.replication.CopySupervisor;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.Replication;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import io.fci.resource.Ending;
import io.fci.time.PausableClock;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Makes the daemon's decisions about one group's copy on this node: its goal, what is proposed to the log, and when
/// its process or its primary role has failed. It never blocks, so the simulator runs it too. Not thread-safe.
public final class CopyController {
    /// How often [#demotion] has to be asked.
    public static final long DEMOTION_POLL_MILLIS = 50;
    static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final long MAX_PREPARATION_MILLIS = 30_000;
    /// Enough for an election.
    private static final long MAX_RECORDING_MILLIS = 2_000;
    /// A copy connects within this time if it runs at all.
    private static final long CONNECT_MILLIS = 1_000;

    private final Context context;
    private final GroupName name;
    private final Replication.Secret secret;
    private final Runnable wake;
    private final SerialProposer reports;
    private final SerialProposer changes;
    /// Apart from the changes, which must not wait for a record that got lost.
    private final SerialProposer commits;
    private final SerialProposer preparations;
    private final RoleProgress role;
    private CopySupervisor supervisor;
    private boolean connected;
    private long pausedNanos;
    /// When the copy was last seen to be no primary without a role.
    private long demotedAt;
    /// When the present demotion began, or its server last made progress with a save.
    private long savingAt = Long.MIN_VALUE;
    private Optional<CopyGoal> sent = Optional.empty();
    private Optional<Ending> process = Optional.empty();

    /// @param current whether the state is recent enough to act on
    public record Context(NodeName self, Supplier<State> state, BooleanSupplier current,
            Function<Proposal, CompletionStage<Outcome>> log, PausableClock clock) {}

    public enum Demotion {
        PENDING, DONE,
        /// The caller has to kill the copy.
        FAILED
    }

    /// @param secret for a group that has none yet
    /// @param wake asks for a call of [#decide]; any thread may run it
    public CopyController(Context context, GroupName name, Replication.Secret secret, Runnable wake) {
        this.context = context;
        this.name = name;
        this.secret = secret;
        this.wake = wake;
        this.supervisor = new CopySupervisor(context.self(), now());
        this.reports = new SerialProposer(context.log(), this::now, wake);
        this.changes = new SerialProposer(context.log(), this::now, wake);
        this.commits = new SerialProposer(context.log(), this::now, () -> {});
        this.preparations = new SerialProposer(context.log(), this::now, wake);
        this.role = new RoleProgress(context.self());
        this.demotedAt = now();
    }

    private static Optional<Group> replicated(State state, GroupName name) {
        return state.group(name).filter(group -> group.spec().role().isPresent());
    }

    private Optional<Group> group() {
        return replicated(context.state().get(), name);
    }

    Optional<CopyStatus> status() {
        return supervisor.status().filter(_ -> connected);
    }

    boolean servesReads(OptionalLong maxLagBytes) {
        var state = context.state().get();
        return connected && context.current().getAsBoolean() && replicated(state, name)
                .filter(group -> supervisor.servesReads(state, group, maxLagBytes, now())).isPresent();
    }

    boolean isSaving() {
        return connected && supervisor.isSaving(now());
    }

    /// @param ending of a new start of the copy's process; is ended if that hangs
    public void supervise(Ending ending) {
        process.flatMap(Ending::how).ifPresent(role::processReplaced);
        process = Optional.of(ending);
        if (!connected) {
            supervisor = new CopySupervisor(context.self(), now());
        }
    }

    public void connected(boolean next) {
        connected = next;
        sent = Optional.empty();
        if (next) {
            supervisor = new CopySupervisor(context.self(), now());
        } else {
            var state = context.state().get();
            replicated(state, name).ifPresent(group -> supervisor.disconnected(state, group));
        }
        wake.run();
    }

    public void received(CopyStatus status) {
        notePause();
        group().ifPresent(group -> supervisor.observe(group, status, now()));
        wake.run();
    }

    private void notePause() {
        if (context.clock().pausedSince(pausedNanos)) {
            pausedNanos = context.clock().pausedNanos();
            supervisor.paused();
        }
    }

    /// The longest time until the next [#decide].
    public Duration pause() {
        return reports.awaitsRetry() || changes.awaitsRetry() || preparations.awaitsRetry()
                ? Duration.ofMillis(SerialProposer.RETRY_MILLIS)
                : INTERVAL;
    }

    /// @return a goal that the copy does not have yet
    public Optional<CopyGoal> decide() {
        // Asked before the state is read, which then includes the proposals that are over.
        boolean mayReport = reports.isFree();
        boolean mayChange = changes.isFree();
        var state = context.state().get();
        var found = replicated(state, name).filter(_ -> context.current().getAsBoolean());
        if (found.isEmpty()) {
            return Optional.empty();
        }
        var group = found.get();
        notePause();
        var step = role.stepOf(group);
        if (mayReport) {
            supervisor.report(state, group, secret, now()).ifPresent(report -> {
                supervisor.reported(now());
                reports.propose(report);
            });
        }
        if (mayChange && connected && step != RoleStep.STOPPED) {
            supervisor.changeOfSet(state, group, now()).ifPresent(changes::propose);
        }
        if (commits.isFree()) {
            supervisor.commitToRecord(state, group, now()).ifPresent(commits::propose);
        }
        detectFailures(state, group);
        var goal = Optional.of(supervisor.goal(state, group, step))
                .filter(each -> status().isPresent() && !sent.equals(Optional.of(each)));
        sent = goal.isPresent() ? goal : sent;
        return goal;
    }

    private void detectFailures(State state, Group group) {
        var child = ChildGroups.on(state, group, context.self()).filter(RoleProgress::runs);
        var orders = Orders.of(state, context.self(), name.on(context.self()));
        boolean maintained = child
                .filter(each -> orders.maintains(new EpochKey(each.name(), each.owner().orElseThrow().epoch()),
                        each.resources().firstKey()))
                .isPresent();
        boolean undemoted = CopyStates.undemoted(state, group).equals(Optional.of(context.self()));
        demotedAt = undemoted && !isSaving() ? demotedAt : now();
        if (child.isPresent() && !undemoted && !maintained && group.holds().maintained().isEmpty()) {
            supervisor.hang(state, group, now()).ifPresent(why -> process.ifPresent(ending -> ending.end(why)));
        }
        if (role.shouldServe(group)) {
            process.flatMap(Ending::how).filter(_ -> !supervisor.isDemoted(group))
                    .or(() -> supervisor.roleFailure(state, group))
                    .or(() -> Optional.of("its copy has stopped").filter(_ -> child.isEmpty()))
                    .ifPresent(role::fail);
        }
    }

    /// Whether the caller has to kill the copy, because it has outlived its role (B3).
    public boolean mustHalt() {
        return context.current().getAsBoolean() && now() - demotedAt >= CopySupervisor.FAILURE_MILLIS
                && group().flatMap(group -> CopyStates.undemoted(context.state().get(), group))
                        .equals(Optional.of(context.self()));
    }

    /// The caller has killed the copy, so another one may be promoted.
    public void halted() {
        if (mustHalt()) {
            process.ifPresent(ending -> ending.end("it could not be demoted"));
        }
        demotedAt = now();
        supervisor.killed();
        wake.run();
    }

    /// @param ending is ended if the role fails
    public void beginRole(long epoch, Ending ending) {
        role.begin(epoch, ending);
        wake.run();
    }

    /// Whether the role has neither come online nor failed. That is not bounded: the role waits for as long as the set
    /// needs a copy that is away. The supervisor bounds the promotion.
    public boolean isStarting(Ending ending) {
        return ending.how().isEmpty() && group().filter(supervisor::isServing).isEmpty();
    }

    /// Lets the primary prepare a planned stop.
    ///
    /// @return the deadline for [#advancePreparation]; empty if there is nothing to prepare
    public OptionalLong beginPreparation(long epoch, Duration limit) {
        if (group().filter(group -> role.mayPrepare(context.state().get(), group, epoch)).isEmpty()) {
            return OptionalLong.empty();
        }
        long deadline = role.leave(now()) + Math.min(limit.toMillis(), MAX_PREPARATION_MILLIS);
        wake.run();
        return OptionalLong.of(deadline);
    }

    /// The primary also serves until the log has recorded the end of the preparation. The outage counts from that
    /// entry, and a stop while the log has no leader would make clients wait for the election too.
    ///
    /// @return whether the stop has to wait, and ask again after the next [#decide]
    public boolean advancePreparation(long epoch, long deadline) {
        var primary = servingPrimary().filter(_ -> role.isLeaving());
        if (primary.isEmpty()) {
            return false;
        }
        if (now() < deadline && !primary.get().prepared()) {
            return true;
        }
        boolean first = role.finishPreparation(now());
        if (now() - role.preparedAt() >= MAX_RECORDING_MILLIS) {
            return false;
        }
        if (first || (preparations.isFree() && !preparations.wasAccepted())) {
            preparations.propose(new Command.PrimaryPrepared(name, context.self(), epoch));
        }
        return !preparations.wasAccepted();
    }

    private Optional<CopyStatus.Primary> servingPrimary() {
        return status().filter(status -> status.trouble().isEmpty())
                .flatMap(CopyStatus::primary).filter(CopyStatus.Primary::acknowledged);
    }

    /// @return the start time for [#demotion]
    public long beginDemotion(long epoch) {
        role.stop(epoch);
        wake.run();
        return now();
    }

    public Demotion demotion(long epoch, long began) {
        if (role.hasExited(epoch)
                || group().filter(group -> role.owns(group, epoch) && !supervisor.isDemoted(group)).isEmpty()) {
            return Demotion.DONE;
        }
        savingAt = isSaving() ? now() : Math.max(savingAt, began);
        if (process.flatMap(Ending::how).isPresent()
                || now() - savingAt >= (connected ? CopySupervisor.FAILURE_MILLIS : CONNECT_MILLIS)) {
            process.ifPresent(ending -> ending.end("it could not be demoted"));
            return Demotion.FAILED;
        }
        return Demotion.PENDING;
    }

    private long now() {
        return context.clock().monotonicNanos() / 1_000_000;
    }
}
