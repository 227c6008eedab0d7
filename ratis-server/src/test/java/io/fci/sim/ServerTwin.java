package io.fci.sim;

import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.CopyStatus;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A database server with streaming replication. It knows nothing of the cluster, and obeys its driver.
final class ServerTwin {
    final CopyDisk disk;
    private final Database database;
    private final World world;
    private final CopyProgramTwin program;
    private Optional<Term> term = Optional.empty();
    private Optional<Connection> upstream = Optional.empty();

    /// What a server remembers while it is the primary.
    private static final class Term {
        final CopyGoal.Lead order;
        final Commit fork;
        final SortedMap<String, Connection> followers = new TreeMap<>();
        /// Empty: no commit returns.
        Optional<List<String>> awaited = Optional.empty();
        Commit visible;
        boolean writesPaused;

        Term(CopyGoal.Lead order, Commit fork) {
            this.order = order;
            this.fork = fork;
            this.visible = fork;
        }

        long flushed(String dataId) {
            return followers.containsKey(dataId) ? followers.get(dataId).flushed : -1;
        }
    }

    /// This server's stream from a primary. One batch of commits is under way at a time.
    private final class Connection {
        final ServerTwin primary;
        final Term source;
        /// As far as the primary knows.
        long flushed = disk.end().offset();
        private boolean sending;

        Connection(ServerTwin primary) {
            this.primary = primary;
            this.source = primary.term.orElseThrow();
        }

        private boolean isOpen() {
            return upstream.orElse(null) == this && !program.process.gone();
        }

        boolean isSeenClosed() {
            return !isOpen() && disk.host.isUp() && hasRouteTo(primary);
        }

        void send() {
            var batch = primary.disk.end();
            if (sending || flushed >= batch.offset() || !isOpen() || !primary.isIn(source) || !reaches(primary)) {
                return;
            }
            sending = true;
            if (!world.keeps(Rule.R1_A_STANDBY_FLUSHES_FIRST)) {
                acknowledge(batch);
            }
            program.after(world.wire.delay() + disk.lagNanos
                    + database.dice.delay(5 * Timeline.MILLI, 200 * Timeline.MILLI), () -> {
                        sending = false;
                        if (isOpen()) {
                            disk.append(batch);
                            acknowledge(batch);
                        }
                    });
        }

        /// It may arrive after this standby has left, and after the primary has been frozen throughout a failover.
        private void acknowledge(Commit batch) {
            if (hasRouteTo(primary)) {
                primary.program.after(world.wire.delay(), () -> {
                    flushed = Math.max(flushed, batch.offset());
                    if (primary.isIn(source)) {
                        primary.releaseCommits();
                        send();
                    }
                });
            }
        }
    }

    ServerTwin(Database database, CopyDisk disk, CopyProgramTwin program) {
        this.database = database;
        this.world = database.world;
        this.disk = disk;
        this.program = program;
    }

    boolean acts() {
        return program.acts();
    }

    boolean reaches(ServerTwin other) {
        return other.acts() && hasRouteTo(other);
    }

    private boolean hasRouteTo(ServerTwin other) {
        return !disk.isolated && !other.disk.isolated && world.wire.bothWays(disk.host.name, other.disk.host.name);
    }

    /// Makes it a standby without an upstream.
    void seal() {
        term = Optional.empty();
        upstream = Optional.empty();
    }

    boolean hasUpstream() {
        return upstream.isPresent();
    }

    /// A standby notices that its primary has gone only if the network tells it.
    void dropBrokenStream() {
        upstream = upstream.filter(stream -> stream.sending || !stream.primary.disk.host.isUp()
                || !hasRouteTo(stream.primary)
                || (stream.primary.isIn(stream.source) && !stream.primary.program.process.gone()));
    }

    /// @param primary whose history contains this one
    void follow(ServerTwin primary) {
        var connection = new Connection(primary);
        upstream = Optional.of(connection);
        connection.source.followers.put(database.isRedis() ? disk.address : disk.dataId(), connection);
        primary.releaseCommits();
        connection.send();
    }

    void promote(CopyGoal.Lead order) {
        upstream = Optional.empty();
        term = Optional.of(new Term(order, disk.end()));
        write();
    }

    boolean isPrimary() {
        return term.isPresent();
    }

    boolean isPrimaryOf(long epoch) {
        return promotedBy().filter(order -> order.epoch() == epoch).isPresent();
    }

    Optional<CopyGoal.Lead> promotedBy() {
        return term.map(each -> each.order);
    }

    private boolean isIn(Term asked) {
        return term.orElse(null) == asked;
    }

    // ---- only for a primary

    void waitFor(List<String> dataIds) {
        term.orElseThrow().awaited = Optional.of(dataIds);
        releaseCommits();
    }

    void pauseWrites() {
        term.orElseThrow().writesPaused = true;
    }

    boolean allFollowersAreLevel() {
        return term.orElseThrow().followers.values().stream().allMatch(each -> each.flushed >= disk.end().offset());
    }

    boolean anyFollowerIsLevel() {
        return term.orElseThrow().followers.values().stream().anyMatch(each -> each.flushed >= disk.end().offset());
    }

    void write() {
        var current = term.orElseThrow();
        if (!current.writesPaused) {
            disk.append(disk.end().next(current.order.term(), database.commitBytes));
        }
        current.followers.values().removeIf(Connection::isSeenClosed);
        current.followers.values().forEach(Connection::send);
        releaseCommits();
    }

    private void releaseCommits() {
        var current = term.orElseThrow();
        current.awaited.ifPresent(dataIds -> {
            var offsets = dataIds.stream().mapToLong(current::flushed)
                    .filter(offset -> offset >= 0 || world.keeps(Rule.R3_THE_LOG_DROPS_FIRST));
            long offset = (world.keeps(Rule.R1_COMMITS_WAIT_FOR_ALL_MEMBERS) ? offsets.min() : offsets.max())
                    .orElse(disk.end().offset());
            if (offset > current.visible.offset()) {
                current.visible = disk.end().upTo(offset);
                database.oracle.acknowledged(disk, current.visible);
            }
        });
    }

    Commit fork() {
        return term.orElseThrow().fork;
    }

    /// What a client reads: all that it had at its promotion, and its own commits that have returned.
    Commit visible() {
        return term.orElseThrow().visible;
    }

    SortedMap<String, CopyStatus.Follower> followers() {
        var followers = new TreeMap<String, CopyStatus.Follower>();
        term.orElseThrow().followers.forEach((id, connection) -> {
            long offset = world.keeps(Rule.R4_A_COPY_CATCHES_UP_FIRST) ? connection.flushed : disk.end().offset();
            followers.put(id, new CopyStatus.Follower(offset, offset));
        });
        return followers;
    }
}
