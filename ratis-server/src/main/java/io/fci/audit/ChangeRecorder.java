package io.fci.audit;

import io.fci.consensus.Change;
import io.fci.core.command.AppliedRequest;
import io.fci.core.command.CommandSubject;
import io.fci.core.command.Proposal;
import io.fci.core.state.Event;
import io.fci.core.state.EventCode;
import io.fci.core.state.State;
import io.fci.proto.journal.AuditProto.AuditRecord;
import io.fci.time.Clock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records each applied request once, although a restart replays the Raft log.
final class ChangeRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeRecorder.class);
    private static final int TAIL_BYTES = 16 << 10;
    /// JSON escapes the quotes in a text, so no name can imitate these keys.
    private static final Pattern LINE = Pattern.compile("\\{\"time\":\"([^\"]+)\".*\"revision\":\"(\\d{1,18})\".*}");

    private final AuditFile file;
    private final Path positionFile;
    private final Clock clock;
    /// Written by the applying thread, after it has queued the records up to there.
    private volatile Position position;
    private Position saved;

    /// @param revision up to which every request is recorded, or covered by a gap
    /// @param wallMillis of the latest request
    private record Position(long revision, long wallMillis) {
        static final Position START = new Position(0, 0);

        /// A cluster that is created again, or whose voters are restored, uses revisions a second time.
        boolean covers(AppliedRequest request) {
            return request.revision() <= revision && request.wallMillis() <= wallMillis;
        }

        Position max(Position other) {
            return new Position(Math.max(revision, other.revision), Math.max(wallMillis, other.wallMillis));
        }
    }

    ChangeRecorder(AuditFile file, Clock clock) {
        this.file = file;
        this.clock = clock;
        positionFile = file.path().resolveSibling("position");
        saved = read(positionFile);
        // The daemon may have died between writing the lines and the position.
        position = saved.max(read(file.path()));
    }

    /// Called on the applying thread.
    ///
    /// @return whether there is something to flush
    boolean changed(Change change) {
        var next = position;
        long revision = change.after().revision();
        if (change instanceof Change.Advanced advanced) {
            for (var request : advanced.requests()) {
                if (!next.covers(request)) {
                    file.queue().add(record(request, advanced.events()));
                    next = new Position(request.revision(), Math.max(next.wallMillis(), request.wallMillis()));
                }
            }
        } else {
            recordSnapshot(change.after());
        }
        var previous = position;
        position = next.max(new Position(revision, 0));
        return !position.equals(previous);
    }

    /// A recovery changes the state outside the Raft log, and skips revisions that never existed.
    private void recordSnapshot(State state) {
        long covered = position.revision();
        for (var event : state.events().values()) {
            if (event.is(EventCode.CLUSTER_RECOVERED) && event.revision() > covered) {
                recordGap(covered, Long.parseLong(event.facts().getOrDefault("source_revision", "0")));
                file.queue().add(AuditRecords.of(AuditRecord.Type.CHANGE, event.wallMillis()).setAuthor(event.author())
                        .setAction("Recover").setObject(event.subject()).setEvent(event.reason())
                        .setRevision(event.revision()).build());
                covered = event.revision();
            }
        }
        recordGap(covered, state.revision());
    }

    private void recordGap(long covered, long reached) {
        if (reached > covered) {
            file.queue().add(AuditRecords.of(AuditRecord.Type.GAP, clock.wallMillis()).setFirstRevision(covered + 1)
                    .setRevision(reached).build());
        }
    }

    private static AuditRecord record(AppliedRequest request, List<Event> events) {
        var proposal = request.proposal();
        var event = events.stream().filter(each -> each.revision() == request.revision()).findFirst();
        var names = CommandSubject.names(proposal.command());
        return AuditRecords.bounded(AuditRecords.of(AuditRecord.Type.CHANGE, request.wallMillis())
                .setAuthor(proposal.principal()).setAction(CommandSubject.kind(proposal.command()))
                .setObject(names.isEmpty() ? event.map(Event::subject).orElse("") : names)
                .setEvent(event.map(Event::reason).orElse("")).setRevision(request.revision())
                .setRequestId(proposal.request().map(Proposal.Request::id).orElse("")));
    }

    /// The position is not synced: losing it can only cause the record of a gap in which nothing is missing.
    void flush() throws IOException {
        var reached = position;
        file.flush();
        if (!reached.equals(saved)) {
            try (var out = AuditFile.open(positionFile)) {
                out.writeBytes("{\"time\":\"" + AuditRecords.time(reached.wallMillis()) + "\",\"revision\":\""
                        + reached.revision() + "\"}\n");
                out.setLength(out.getFilePointer());
            }
            saved = reached;
        }
    }

    /// The position of the last whole line that has one.
    private static Position read(Path path) {
        if (Files.notExists(path)) {
            return Position.START;
        }
        try (var in = new RandomAccessFile(path.toFile(), "r")) {
            var tail = new byte[(int) Math.min(TAIL_BYTES, in.length())];
            in.seek(in.length() - tail.length);
            in.readFully(tail);
            return LINE.matcher(new String(tail, StandardCharsets.US_ASCII)).results()
                    .map(line -> new Position(Long.parseLong(line.group(2)),
                            Instant.parse(line.group(1)).toEpochMilli()))
                    .reduce((_, later) -> later).orElse(Position.START);
        } catch (IOException | DateTimeParseException e) {
            LOG.warn("Cannot read the audit log, so it may repeat changes: file={} error={}", path, e.toString());
            return Position.START;
        }
    }
}
