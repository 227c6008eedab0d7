package io.fci.audit;

import io.fci.config.MemberDirectory;
import io.fci.consensus.Journal;
import io.fci.proto.journal.AuditProto.AuditRecord;
import io.fci.time.BackgroundTask;
import io.fci.time.Clock;
import io.fci.transport.PeerChannels;
import io.grpc.BindableService;
import java.io.Flushable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Routes this node's audit records to its files and to the other hosts. Thread-safe; only closing it can block.
public final class AuditLog implements AutoCloseable {
    static final int MAX_REFUSALS_PER_PERIOD = 100;
    static final int MAX_ACCESSES_PER_PERIOD = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final Duration PERIOD = Duration.ofMinutes(1);
    /// The files share a disk with the Raft log, which a move or a failover is using at that moment.
    private static final Duration WRITE_DELAY = Duration.ofMillis(500);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Duration MAX_FINAL_FLUSH = Duration.ofSeconds(2);

    private final String node;
    private final boolean host;
    private final Clock clock;
    private final AuditFile accesses;
    private final AuditFile refusals;
    private final List<AuditQueue> queues;
    private final ChangeRecorder changes;
    private final AuditExchange exchange;
    private final RepeatLimiter accessLimit = new RepeatLimiter(MAX_ACCESSES_PER_PERIOD);
    private final RepeatLimiter refusalLimit = new RepeatLimiter(MAX_REFUSALS_PER_PERIOD);
    /// Anyone on the network can use this one up, which must not hide the refusals of users.
    private final RepeatLimiter strangerLimit = new RepeatLimiter(MAX_REFUSALS_PER_PERIOD);
    private final List<RepeatLimiter> limits = List.of(accessLimit, refusalLimit, strangerLimit);
    private final BackgroundTask writer = new BackgroundTask("audit-writer").onPlatformThread();
    private final BackgroundTask periods = new BackgroundTask("audit-periods");
    private boolean failing;

    /// @param delay for how long records have waited for the disk
    /// @param dropped since the daemon started
    public record Backlog(Duration delay, long dropped) {}

    /// @param channels closed with this
    public AuditLog(MemberDirectory directory, PeerChannels channels, Clock clock) {
        var folder = directory.config().data().resolve("audit");
        var changeFile = new AuditFile(folder.resolve("changes.log"), AuditFile.MAX_BYTES, clock);
        this.clock = clock;
        node = directory.config().node().value();
        host = !directory.config().witness();
        accesses = new AuditFile(folder.resolve("access.log"), AuditFile.MAX_BYTES, clock);
        refusals = new AuditFile(folder.resolve("refusals.log"), AuditFile.MAX_BYTES, clock);
        queues = Stream.of(changeFile, accesses, refusals).map(AuditFile::queue).toList();
        changes = new ChangeRecorder(changeFile, clock);
        exchange = new AuditExchange(directory, channels, clock, this::store);
        writer.debounced(() -> WRITE_DELAY).start(BackgroundTask.UNTIL_WOKEN, this::flush);
        periods.every(PERIOD, this::endPeriod);
    }

    /// Call before the journal applies its first entry. The subscription ends with the journal.
    public void follow(Journal journal) {
        if (host) {
            journal.follow(change -> {
                if (changes.changed(change)) {
                    writer.wake();
                }
            });
        }
    }

    /// Records a call that this node has served or refused, and adds the time and the node.
    public void add(AuditRecord record) {
        var bounded = AuditRecords.bounded(record.toBuilder());
        boolean stranger = record.getKey().isEmpty() || record.getAction().equals("TLS");
        if ((!isRefusal(record) ? accessLimit : stranger ? strangerLimit : refusalLimit).admits(bounded)) {
            publish(bounded);
        }
    }

    /// Receives the records of the other nodes.
    public BindableService service() {
        return exchange;
    }

    public Backlog backlog() {
        return new Backlog(queues.stream().map(AuditQueue::delay).max(Comparator.naturalOrder()).orElseThrow(),
                queues.stream().mapToLong(AuditQueue::dropped).sum()
                        + limits.stream().mapToLong(RepeatLimiter::dropped).sum());
    }

    private void endPeriod() {
        limits.forEach(limit -> limit.endPeriod().forEach(this::publish));
    }

    private void publish(AuditRecord record) {
        var stamped = record.toBuilder().setTime(AuditRecords.time(clock.wallMillis())).setNode(node).build();
        store(stamped);
        exchange.send(stamped);
    }

    private void store(AuditRecord record) {
        if (host) {
            (isRefusal(record) ? refusals : accesses).queue().add(record);
            writer.wake();
        }
    }

    private static boolean isRefusal(AuditRecord record) {
        return record.getType() == AuditRecord.Type.REFUSAL;
    }

    private synchronized Duration flush() {
        var errors = new ArrayList<IOException>();
        for (var file : List.<Flushable>of(changes::flush, accesses::flush, refusals::flush)) {
            try {
                file.flush();
            } catch (IOException e) {
                errors.add(e);
            }
        }
        if (!errors.isEmpty()) {
            if (!failing) {
                LOG.warn("Cannot write the audit log; retrying, and dropping records once its queue is full: error={}",
                        errors.getFirst().toString());
            }
            failing = true;
            return RETRY;
        }
        if (failing) {
            LOG.info("The audit log is written again");
        }
        failing = false;
        return BackgroundTask.UNTIL_WOKEN;
    }

    /// A stalled disk must not delay the daemon's exit.
    @Override
    public void close() {
        periods.close();
        endPeriod();
        writer.close();
        try {
            Thread.ofPlatform().daemon().name("audit-final-flush").start(this::flush).join(MAX_FINAL_FLUSH);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        exchange.close();
    }
}
