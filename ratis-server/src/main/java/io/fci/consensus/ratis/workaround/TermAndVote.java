package io.fci.consensus.ratis.workaround;

import io.fci.config.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// The file in which Ratis notes the term of this node and whom it voted for in it.
///
/// Ratis writes a new file and puts it in the place of the old one, also when the disk was full and the new one is empty. Then the node
/// has forgotten its vote, while its log is as it was.
public final class TermAndVote {
    private static final Pattern TERM = Pattern.compile("^term=(\\d{1,18})$", Pattern.MULTILINE);
    private static final Pattern VOTE = Pattern.compile("^votedFor=[!-~]*$", Pattern.MULTILINE);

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

    /// Whether the file is empty or damaged, or missing beside a log or a snapshot.
    public boolean isForgotten() throws IOException {
        if (!exists()) {
            return Files.isDirectory(current) && (SegmentFile.firstIndex(current).isPresent()
                    || SnapshotDirectory.latestFile(current.getParent()).isPresent());
        }
        var text = Files.readString(file, StandardCharsets.ISO_8859_1);
        return !TERM.matcher(text).find() || !VOTE.matcher(text).find();
    }

    /// The recorded term; 0 if it is forgotten.
    long term() throws IOException {
        var term = TERM.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        return term.find() ? Long.parseLong(term.group(1)) : 0;
    }

    /// Notes the term of the newest entry, and a vote for this node, so that it gives no other one in that term. In a later one it may have
    /// voted: it has to catch up before it does so again.
    ///
    /// @param self this node's Raft ID
    public void mend(String self) throws IOException {
        if (isForgotten()) {
            DurableFiles.write(file,
                    ("term=" + lastTerm() + "\nvotedFor=" + self + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private long lastTerm() throws IOException {
        return SegmentFile.scanAll(current).stream().flatMap(segment -> segment.frames().stream())
                .mapToLong(SegmentFile.Frame::term)
                .reduce(SnapshotDirectory.latest(current.getParent()).getTerm(), Math::max);
    }
}
