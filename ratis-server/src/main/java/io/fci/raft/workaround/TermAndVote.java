package io.fci.raft.workaround;

import io.fci.core.state.NodeName;
import io.fci.raft.support.Durable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.SizeInBytes;

/// The file in which Ratis notes the term of this node and whom it voted for in it.
///
/// Ratis writes a new file and puts it in the place of the old one, also when the disk was full and the new one is empty. Then the node
/// has forgotten its vote, while its log is as it was.
public final class TermAndVote {
    private final Path current;
    private final Path file;

    /// @param current the directory of the log's files
    public TermAndVote(Path current) {
        this.current = current;
        this.file = current.resolve("raft-meta");
    }

    /// Ratis writes it last when it makes a log.
    public boolean exists() {
        return Files.exists(file);
    }

    public boolean isForgotten() throws IOException {
        return exists() && Files.size(file) == 0;
    }

    /// Notes the term of the newest entry, and a vote for this node, so that it gives no other one in that term. In a later one it may have
    /// voted: it has to catch up before it does so again.
    public void mend(NodeName self) throws IOException {
        if (isForgotten()) {
            Durable.write(file, ("term=" + lastTerm() + "\nvotedFor=" + self + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private long lastTerm() throws IOException {
        var last = new AtomicLong();
        try (var files = Files.newDirectoryStream(current)) {
            for (var each : files) {
                var segment = LogSegmentPath.matchLogSegment(each);
                if (segment != null) {
                    LogSegment.readSegmentFile(each.toFile(), segment.getStartEnd(),
                            SizeInBytes.ONE_MB, CorruptionPolicy.EXCEPTION, null,
                            entry -> last.accumulateAndGet(entry.getTerm(), Math::max));
                }
            }
        }
        var snapshots = current.resolveSibling("sm");
        if (Files.isDirectory(snapshots)) {
            try (var files = Files.newDirectoryStream(snapshots)) {
                for (var each : files) {
                    var name = SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(each.getFileName().toString());
                    if (name.matches()) {
                        last.accumulateAndGet(Long.parseLong(name.group(1)), Math::max);
                    }
                }
            }
        }
        return last.get();
    }
}
