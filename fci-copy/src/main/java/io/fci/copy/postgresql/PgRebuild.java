package io.fci.copy.postgresql;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.driver.CopyDriver;
import io.fci.copy.driver.CopyFailure;
import io.fci.copy.driver.CopyFindings;
import io.fci.copy.driver.CopyIdentity;
import io.fci.copy.driver.CopyPhase.Inactive;
import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.PostgresGoal;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;

/// Rewinds or clones a copy from one primary. Nothing is touched until that primary has answered, and the copy gets its
/// new ID only when it has reached the primary's timeline. A rewind that fails in any way is followed by a clone.
final class PgRebuild implements PgStage {
    private static final long SHUTDOWN_MILLIS = 60_000;
    private static final long MIN_RETRY_MILLIS = 1_000;
    private static final long MAX_RETRY_MILLIS = 60_000;
    private static final long STALL_MILLIS = 30_000;
    /// After this, a clone that still waits has the primary verified again, because it may have been repaired.
    private static final long DAMAGE_MILLIS = 600_000;
    private static final int MAX_UNREADABLE_ATTEMPTS = 3;
    /// Fails if the primary has a file that neither a rewind nor a clone could read, in the directories that match.
    private static final String READ_FILES = """
            with recursive files (name) as (
                select pg_ls_dir('.', true, false)
                union all select name || '/' || pg_ls_dir(name, true, false) from files
                where name ~ '%s' and (pg_stat_file(name, true)).isdir)
            select sum(case when file.isdir then (select count(*) from pg_ls_dir(name, true, false))
                when file.size > 0 then length(pg_read_binary_file(name, 0, 0, true)) end)
            from files, pg_stat_file(name, true) file""";
    private static final String OWN_DIRECTORIES = "^(global|base|base/[0-9]+|pg_xact)$";
    /// The depth is limited, because a link may form a loop.
    private static final String ALL_DIRECTORIES = "^(?!pg_wal$)[^/]+(/[^/]+){0,5}$";

    private final PgDriver driver;
    private final CopyGoal.Follow primary;
    private final PgPrimaryAccess access;

    /// Whether the replay is known to have passed the fork.
    private final boolean diverged;
    private volatile boolean rewinds;
    /// Whether the last attempt got past its checks.
    private volatile boolean began;
    private Optional<BackgroundJob<Boolean>> job = Optional.empty();
    private volatile Optional<PgClone> clone = Optional.empty();
    /// Whether commits cannot do without this copy.
    private volatile boolean needed;
    /// Whether the primary has pages with a wrong checksum.
    private volatile boolean damaged;
    private long damagedSince;
    private int unreadableAttempts;
    private long retryAt;
    private long retryMillis = MIN_RETRY_MILLIS;
    private String problem = "";
    /// Of the last attempt that got past its checks. The next one may take hours to fail in the same way.
    private Optional<String> lastFailure = Optional.empty();

    /// A clone.
    PgRebuild(PgDriver driver, CopyGoal.Follow primary) {
        this(driver, primary, false, false);
    }

    private PgRebuild(PgDriver driver, CopyGoal.Follow primary, boolean rewinds, boolean diverged) {
        this.diverged = diverged;
        this.driver = driver;
        this.primary = primary;
        this.access = driver.access(primary);

        this.rewinds = rewinds;
    }

    /// A rewind needs a server that was shut down in order.
    static long afterShutdown(PgDriver driver, CopyGoal.Follow primary, boolean diverged, long now)
            throws IOException, InterruptedException {
        driver.report(Inactive.STARTING);
        return driver.shutDown(SHUTDOWN_MILLIS, now, new PgRebuild(driver, primary, true, diverged));
    }

    @Override
    public long step(CopyGoal goal, long now) throws IOException, InterruptedException, CopyFailure {
        if (!goal.task().equals(primary)) {
            return driver.enter(driver::open);
        }
        needed = goal.needed();
        damagedSince = damaged ? damagedSince : now;
        if (job.isEmpty() && now >= retryAt) {
            damaged &= now - damagedSince < DAMAGE_MILLIS;
            began = false;
            job = Optional.of(new BackgroundJob<>(() -> rebuild(goal.postgres()), driver.wake));
        }
        driver.report(rewinds ? Inactive.REWINDING : Inactive.CLONING);
        driver.identify(driver.identity().withData(driver.data().id().orElse("")));
        var done = job.filter(BackgroundJob::isDone);
        if (done.isEmpty()) {
            return CopyDriver.IDLE_MILLIS;
        }
        job = Optional.empty();
        try {
            done.get().result();
        } catch (IOException e) {
            failed((damaged ? "the primary has pages with a wrong checksum; " : "") + e.getMessage(), now);
            return 0;
        }
        var id = CopyIdentity.randomId();
        driver.start(goal, new PgConfig.Managed(PgConfig.NOBODY, access.forStreaming(id), access.slot()));
        return driver.enter(new FirstStart(id));
    }

    @Override
    public CopyFindings findings() {
        boolean working = began && job.isPresent();
        return CopyFindings.remark(clone.map(PgClone::progress).orElse(""))
                .plus(lastFailure.filter(_ -> working)
                        .map(why -> CopyFindings.remark("an earlier attempt failed: " + why)).orElse(CopyFindings.NONE))
                .withNote(working ? "" : problem);
    }

    private void failed(String why, long now) {
        System.err.println("fci-copy: " + why);
        problem = why;
        lastFailure = began ? Optional.of(why) : lastFailure;
        retryAt = rewinds && began ? now : now + retryMillis;
        retryMillis = Math.min(began ? MAX_RETRY_MILLIS : 4 * MIN_RETRY_MILLIS, 2 * retryMillis);
        rewinds &= !began;
    }

    private boolean rebuild(PostgresGoal goal) throws IOException, InterruptedException {
        var settings = goal.settings();
        var source = PgSource.of(access, !rewinds, PgPrimary.UNBOUNDED);
        var layout = driver.layout;
        if (source.version() != layout.version()) {
            throw new IOException("the primary runs PostgreSQL " + source.version() + ", and " + layout.bin()
                    + " has version " + layout.version());
        }
        if (PgData.runningServer(layout.data()).isPresent()) {
            throw new IOException("PostgreSQL is running in " + layout.data() + " outside FCI; stop it");
        }
        if (rewinds && !source.matches(layout.data())) {
            rewinds = false;
            throw new IOException("its tablespaces are not where the primary's are, so it cannot be rewound");
        }
        var replacement = PgReplacement.prepare(layout, driver.data(), source, goal.wasMember());
        boolean readable = isAllReadable();
        if (rewinds) {
            requireConnection();
        }
        replacement.clearWork();
        var hostFiles = new PgHostFiles(layout);
        hostFiles.save(driver.data().mayErase());
        driver.archive().beforeRebuild();
        if (driver.data().mayErase()) {
            driver.divergedWal.save(driver.data().id().orElse("rebuilt"), access.history(), primary.term(), diverged);
        } else {
            driver.archive().beforeSettingAside(access);
        }
        // The stale copy may have the primary's damaged pages intact.
        boolean setsAside = damaged && driver.data().id().isPresent();
        if (setsAside) {
            replacement.requireRoomToSetAside("an older copy of the primary's damaged data");
        }
        if (rewinds) {
            rewind(source, replacement, hostFiles);
        } else {
            clone(new PgClone(driver, access, source, replacement), readable && !setsAside, settings.cloneRateBytes());
        }
        new SlotTransfer(access, replacement.work, () -> needed).fetch(settings.slots());
        ArchiveLedger.endTerm(replacement.work);
        hostFiles.restoreInto(replacement.work);
        if (setsAside) {
            driver.data().disown();
        }
        replacement.install();
        hostFiles.forget();
        return true;
    }

    private void clone(PgClone next, boolean mayErase, long rateBytes) throws IOException, InterruptedException {
        boolean erases = next.requireRoom(mayErase);
        if (erases) {
            requireIntactPages(rateBytes);
        }
        began = true;
        if (erases) {
            next.replacement().erase();
        }
        clone = Optional.of(next);
        try {
            next.run(rateBytes, !damaged);
        } catch (IOException e) {
            // The tool removes its files after other failures.
            if (Files.exists(next.replacement().work.resolve("global/pg_control"))) {
                requireIntactPages(rateBytes);
            }
            throw e;
        }
        PgChecksums.recordClone(driver.layout, damaged);
    }

    private void requireIntactPages(long rateBytes) throws IOException, InterruptedException {
        if (!damaged && PgChecksums.areDamaged(access, rateBytes)) {
            damaged = true;
            throw new IOException("the next clone copies them as they are, and keeps the data that is here");
        }
    }

    /// An unreadable file outside the server's own directories may be behind a link, which only a clone skips.
    /// That is then tried, beside the old data.
    private boolean isAllReadable() throws IOException, InterruptedException {
        try {
            access.run(READ_FILES.formatted(ALL_DIRECTORIES), PgPrimary.UNBOUNDED);
            return true;
        } catch (IOException e) {
            access.run(READ_FILES.formatted(OWN_DIRECTORIES), PgPrimary.UNBOUNDED);
            if (rewinds) {
                // The first failure may have been that of the connection, or the file may just have been removed.
                rewinds = ++unreadableAttempts < MAX_UNREADABLE_ATTEMPTS;
                throw e;
            }
            return false;
        }
    }

    private void rewind(PgSource source, PgReplacement replacement, PgHostFiles hostFiles)
            throws IOException, InterruptedException {
        var layout = driver.layout;
        // pg_rewind takes the primary's timeline from its last checkpoint.
        access.run("checkpoint", PgPrimary.UNBOUNDED);
        boolean needsCheckpoint = diverged && PgRewindTarget.needsCheckpoint(layout);
        began = true;
        replacement.moveToWork();
        if (needsCheckpoint) {
            PgRewindTarget.writeCheckpoint(layout, replacement.work, driver.settings.current());
        }
        replacement.stageVolumes(source);
        hostFiles.removeFrom(replacement.work);
        layout.run(PgPrimary.UNBOUNDED, "pg_rewind", "--no-ensure-shutdown", "--target-pgdata",
                replacement.work.toString(), "--source-server", access.forTools());
    }

    /// A rewind needs an ordinary connection. It can wait for one, unless commits hold them all and wait for this copy.
    private void requireConnection() throws IOException, InterruptedException {
        try {
            access.requireOrdinaryConnection();
        } catch (IOException e) {
            rewinds = !access.ask(PgPrimary.COMMITS_WAIT, PgLayout.TOOL_TIMEOUT).equals("true");
            throw e;
        }
    }

    @Override
    public void leave() throws InterruptedException {
        if (job.isPresent()) {
            job.get().cancel();
        }
    }

    /// A rewound copy accepts no connection until it has streamed, so it starts with its upstream.
    private final class FirstStart implements PgStage {
        private final String id;
        private final PgProgress progress = new PgProgress();
        private final PgQuestions questions = new PgQuestions(driver);
        /// A position of the primary that is past the end of the rebuild.
        private Optional<String> mark = Optional.empty();

        FirstStart(String id) {
            this.id = id;
        }

        @Override
        public long step(CopyGoal goal, long now) throws IOException, InterruptedException, CopyFailure {
            var server = driver.server();
            if (!goal.task().equals(primary)) {
                return driver.shutDown(0, now, driver::open);
            }
            if (!server.process.isAlive() && driver.restartWithEarlierSettings(goal)) {
                return driver.enter(new FirstStart(id));
            }
            if (!server.process.isAlive() || progress.stalledMillis(driver, now) >= STALL_MILLIS) {
                failed("the rebuilt copy " + (server.process.isAlive() ? "makes no progress" : "does not start")
                        + "; see its log", now);
                return driver.shutDown(0, now, PgRebuild.this);
            }
            try {
                if (server.identify().term() != primary.term()) {
                    return progress.pause(now);
                }
            } catch (IOException e) {
                if (PgSession.isMisconfigured(e) && driver.restartWithEarlierSettings(goal)) {
                    return driver.enter(new FirstStart(id));
                }
                // It accepts no connection until it is consistent, or during a transaction with many savepoints.
                return progress.pause(now) > CopyDriver.IDLE_MILLIS && hasReplayedTheMark(now)
                        ? identified(new PgClosedStandby(driver, Optional.of(primary)))
                        : progress.pause(now);
            }
            return identified(new PgStandby(driver, Optional.of(primary)));
        }

        private boolean hasReplayedTheMark(long now) throws InterruptedException, CopyFailure {
            try {
                if (mark.isEmpty()) {
                    mark = questions.ask(primary, "pg_current_wal_flush_lsn()", now);
                    return false;
                }
                return questions.ask(primary, "exists (select from pg_stat_replication where application_name = '" + id
                        + "' and replay_lsn >= " + PgConfig.quoted(mark.get()) + ")", now).equals(Optional.of("true"));
            } catch (IOException e) {
                problem = "it cannot reach the primary: " + e.getMessage();
                return false;
            }
        }

        private long identified(PgStage next) throws IOException, InterruptedException {
            driver.data().identify(id);
            driver.identify(driver.identity().withData(id));
            return driver.enter(next);
        }

        @Override
        public void leave() throws InterruptedException {
            questions.cancel();
        }
    }
}
