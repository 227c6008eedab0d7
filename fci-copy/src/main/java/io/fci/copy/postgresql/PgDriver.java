package io.fci.copy.postgresql;

import io.fci.copy.driver.CopyDriver;
import io.fci.copy.driver.CopyFailure;
import io.fci.copy.driver.CopyObservation;
import io.fci.copy.driver.DurableFile;
import io.fci.core.replication.CopyGoal;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.CopyReport;
import io.fci.core.state.FinalPosition;
import io.fci.core.state.FormerData;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/// Runs one copy of a PostgreSQL database through its stages, and holds what they share.
public final class PgDriver implements CopyDriver {
    /// How often a shutdown is checked for an archiver that holds it up. A quick one finishes within this time.
    private static final long ARCHIVER_MILLIS = 200;

    final PgLayout layout;
    final String node;
    final CopyObservation seen;
    final Runnable wake;
    final PgTimelines timelines;
    private PgStage stage = this::open;
    private Optional<PgData> data = Optional.empty();
    private Optional<PgRole> role = Optional.empty();
    private Optional<PgServer> server = Optional.empty();
    private Optional<PgHealth> health = Optional.empty();
    private Optional<PgArchive> archive = Optional.empty();
    private OptionalLong unreportedTerm = OptionalLong.empty();

    /// @param wake causes the next step at once
    public PgDriver(PgLayout layout, String node, CopyObservation seen, Runnable wake)
            throws CopyFailure, IOException, InterruptedException {
        this.layout = layout;
        this.node = node;
        this.seen = seen;
        this.wake = wake;
        this.timelines = new PgTimelines(layout.wal());
        seen.persistence = Optional.of(FinalPosition.Persistence.ALWAYS);
        PgChecks.beforeStart(layout);
    }

    @Override
    public long step(CopyGoal goal, long now) throws IOException, InterruptedException, CopyFailure {
        seen.faults.clear();
        seen.remarks = "";
        try {
            if (health.isPresent()) {
                server().process.requireAlive();
                data().requirePresent();
                server().config.setPeers(goal.peers());
            }
            archive.ifPresent(each -> each.follow(goal.task() instanceof CopyGoal.Follow primary
                    ? Optional.of(access(primary))
                    : Optional.empty()));
            long pause = stage.step(goal, now);
            if (health.isPresent()) {
                health.get().describe(seen);
            }
            if (archive.isPresent()) {
                archive().describe(seen);
            }
            return pause;
        } catch (IOException e) {
            if (e instanceof PgSession.Rejected rejected && rejected.isRefusal()) {
                // The server is alive, and the open session may be the last one that FCI gets.
                seen.faults.add(CopyFacts.Fault.REFUSES_FCI);
                seen.note = e.getMessage();
                seen.commitsWait = false;
                return IDLE_MILLIS;
            }
            if (server.isPresent()) {
                server().closeSession();
            }
            throw new IOException("PostgreSQL: " + (e instanceof FileSystemException ? e : e.getMessage()), e);
        }
    }

    /// @return the pause before the new stage's first step
    long enter(PgStage next) throws InterruptedException {
        stage.leave();
        stage = next;
        return 0;
    }

    PgData data() {
        return data.orElseThrow();
    }

    PgRole role() {
        return role.orElseThrow();
    }

    PgServer server() {
        return server.orElseThrow();
    }

    PgArchive archive() {
        return archive.orElseThrow();
    }

    PgHealth health() {
        return health.orElseThrow();
    }

    PgPrimaryAccess access(CopyGoal.Follow primary) {
        return new PgPrimaryAccess(layout, primary, node);
    }

    /// The stage of a copy without a server: it starts one if it has data, and otherwise waits for a primary to clone.
    long open(CopyGoal goal, long now) throws IOException, InterruptedException, CopyFailure {
        if (data.isEmpty()) {
            prepare(goal);
            // Only a group without a primary may be about to adopt other data in place of this.
            if (data().id().isEmpty() && goal.task() instanceof CopyGoal.Seal) {
                seen.former = formerData();
            }
        }
        if (goal.adopt() && data().id().isEmpty()) {
            PgChecks.beforeAdoption(layout);
            if (goal.protectsUnlogged()) {
                PgChecks.requireNoUnloggedRows(layout);
            }
            data().identify(CopyObservation.randomId());
            archive().adopted();
        }
        seen.dataId = data().id().orElse("");
        if (goal.task() instanceof CopyGoal.Follow primary
                && (seen.dataId.isEmpty() || seen.dataId.equals(goal.discard()))) {
            if (!data().mayErase()) {
                // This node may have been down when the group was created.
                PgChecks.requireOwnConfiguration(layout);
            }
            return enter(new PgRebuild(this, primary));
        }
        seen.enter(seen.dataId.isEmpty() ? CopyReport.Phase.EMPTY : CopyReport.Phase.STARTING);
        if (seen.dataId.isEmpty()) {
            return IDLE_MILLIS;
        }
        start(goal, PgConfig.Managed.SEALED);
        return enter(new PgStartup(this));
    }

    private Optional<FormerData> formerData() throws InterruptedException {
        try {
            return PgWalEnd.formerData(layout);
        } catch (IOException e) {
            System.err.println("fci-copy: cannot read the data of a former group: " + e.getMessage());
            return Optional.of(new FormerData("", CopyPosition.UNKNOWN, List.of()));
        }
    }

    private void prepare(CopyGoal goal) throws CopyFailure {
        try {
            Files.createDirectories(layout.home());
            Files.setPosixFilePermissions(layout.home(), PosixFilePermissions.fromString("rwx------"));
            DurableFile.sync(layout.home().getParent());
            var file = PgPrimaryAccess.passwordFile(layout);
            var line = "*:*:*:" + PgPrimaryAccess.ROLE + ":" + goal.secret().value() + "\n";
            // The volume may be full.
            if (!DurableFile.read(file).equals(line)) {
                Files.writeString(file, line);
            }
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        } catch (IOException e) {
            throw new CopyFailure("cannot write to " + layout.home() + ": " + e);
        }
        seen.volume = Optional.of(layout.home());
        role = Optional.of(new PgRole(goal.secret()));
        data = Optional.of(new PgData(layout, CopyObservation.ownerOf(goal) + " " + node));
        archive = Optional.of(new PgArchive(layout, CopyObservation.ownerOf(goal), node));
    }

    void start(CopyGoal goal, PgConfig.Managed managed) throws InterruptedException, CopyFailure {
        try {
            archive().beforeStart();
            server = Optional.of(new PgServer(layout, goal, managed, wake));
            archive().start(server());
        } catch (IOException e) {
            throw new CopyFailure(
                    "PostgreSQL cannot be started: " + (e instanceof FileSystemException ? e : e.getMessage()));
        }
        seen.port = server().port;
    }

    /// The server accepts connections, and has to keep doing so.
    void beginChecks() {
        if (health.isEmpty()) {
            health = Optional.of(new PgHealth(layout, server(), role()));
        }
    }

    /// Shuts the server down, and kills it after the time limit. The next stage has a new run.
    long shutDown(long limitMillis, long now, PgStage next) throws IOException, InterruptedException {
        return shutDown(limitMillis, now, OptionalLong.empty(), next);
    }

    /// @param endingTerm of an asynchronous primary, which reports its final position
    long shutDown(long limitMillis, long now, OptionalLong endingTerm, PgStage next)
            throws IOException, InterruptedException {
        unreportedTerm = endingTerm;
        endChecks();
        seen.offer = Optional.empty();
        seen.primary = Optional.empty();
        var stopping = server();
        var checkedAt = new AtomicLong(now);
        enter((_, later) -> {
            if (stopping.process.isAlive() && later - now < limitMillis) {
                if (later - checkedAt.get() >= ARCHIVER_MILLIS) {
                    checkedAt.set(later);
                    stopping.abandonArchiver();
                }
                return BUSY_MILLIS;
            }
            stopping.kill();
            server = Optional.empty();
            noteFinalPosition();
            seen.run = CopyObservation.randomId();
            seen.enter(CopyReport.Phase.STARTING);
            return enter(next);
        });
        stopping.shutDown();
        return 0;
    }

    /// The checkpoint of a shutdown is the last record, so a standby that has a part of it has every commit.
    private void noteFinalPosition() throws InterruptedException {
        if (unreportedTerm.isEmpty()) {
            return;
        }
        long term = unreportedTerm.getAsLong();
        unreportedTerm = OptionalLong.empty();
        try {
            layout.shutdownCheckpoint().ifPresent(start -> seen.end = Optional
                    .of(new FinalPosition(new CopyPosition(term, start + 1), FinalPosition.Persistence.ALWAYS)));
        } catch (IOException e) {
            System.err.println("fci-copy: the final position is unknown: " + e.getMessage());
        }
    }

    private void endChecks() throws InterruptedException {
        if (archive.isPresent()) {
            archive().stop();
        }
        if (health.isPresent()) {
            health.get().cancel();
            health = Optional.empty();
        }
    }

    @Override
    public void stop() throws IOException, InterruptedException {
        stage.leave();
        endChecks();
        if (server.isPresent()) {
            server().shutDown();
            // A node without a daemon stops its primary this way. A suspension uses up only one of these waits.
            for (long waited = ARCHIVER_MILLIS; !server().process
                    .awaitExit(ARCHIVER_MILLIS); waited += ARCHIVER_MILLIS) {
                server().abandonArchiver();
                if (server().isSynchronousPrimary && waited >= PgPrimary.SHUTDOWN_MILLIS) {
                    System.err.println("fci-copy: the primary's shutdown takes too long; killing it");
                    server().kill();
                }
            }
            server().config.discard();
            noteFinalPosition();
        }
        if (data.isPresent() && data().id().isPresent()) {
            PgServer.removeSlots(layout.data());
        }
    }
}
