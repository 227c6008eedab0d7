package io.fci.consensus.ratis.workaround;

import io.fci.config.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records, for each other voter, the last committed entry that both it and this node are known to have stored.
///
/// A leader sends the commit index of every voter with each request, and a voter's commit index never passes what it
/// has flushed. Raft never truncates such an entry, so a voter whose log ends before it has lost data. The record is by
/// Raft ID and lies in the log's directory, so a replaced voter and a recovered cluster begin without one. Thread-safe.
public final class PeerAcknowledgements {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAcknowledgements.class);
    private static final String FILE = "acknowledged-by-peers";
    private static final String END = "crc ";

    private final Path file;
    private volatile Map<String, TermIndex> entries;
    private Map<String, TermIndex> saved;

    /// @param log the directory of the log and its snapshots
    /// @param own the last entry of this node. Of entries that it has lost itself, [VoteFloor] keeps track
    PeerAcknowledgements(Path log, TermIndex own) {
        this.file = log.resolve(FILE);
        this.saved = read(log);
        var backed = new HashMap<>(saved);
        backed.replaceAll((_, entry) -> entry.compareTo(own) > 0 ? own : entry);
        this.entries = Map.copyOf(backed);
    }

    /// Empty if the file is missing or damaged.
    public static Map<String, TermIndex> read(Path log) {
        var file = log.resolve(FILE);
        try {
            return Files.exists(file) ? parse(Files.readString(file, StandardCharsets.ISO_8859_1)) : Map.of();
        } catch (IOException e) {
            LOG.warn("Ignoring the record of the other voters' entries: file={} error={}", file, e.getMessage());
            return Map.of();
        }
    }

    private static Map<String, TermIndex> parse(String text) throws IOException {
        var content = text.substring(0, text.indexOf("\n" + END) + 1);
        if (!text.startsWith(withChecksum(content))) {
            throw new IOException("its checksum is wrong");
        }
        var entries = new HashMap<String, TermIndex>();
        content.lines().map(line -> line.split(" ", -1)).forEach(
                words -> entries.put(words[0], TermIndex.valueOf(Long.parseLong(words[1]), Long.parseLong(words[2]))));
        return Map.copyOf(entries);
    }

    private static String withChecksum(String content) {
        var checksum = new CRC32C();
        checksum.update(content.getBytes(StandardCharsets.ISO_8859_1));
        return content + END + checksum.getValue() + "\n";
    }

    Map<String, TermIndex> entries() {
        return entries;
    }

    synchronized void observe(RaftServer.Division division) {
        var log = division.getRaftLog();
        var next = new HashMap<>(entries);
        for (var info : division.getCommitInfos()) {
            long index = Math.min(info.getCommitIndex(), log.getLastCommittedIndex());
            // Null if a snapshot has replaced the entry; the earlier record then stays true.
            var entry = index > 0 ? log.getTermIndex(index) : null;
            if (entry != null) {
                next.merge(info.getServer().getId().toStringUtf8(), entry, (a, b) -> a.compareTo(b) >= 0 ? a : b);
            }
        }
        next.keySet().retainAll(division.getRaftConf().getAllPeers().stream().map(peer -> peer.getId().toString())
                .filter(id -> !id.equals(division.getId().toString())).toList());
        entries = Map.copyOf(next);
    }

    /// Overwrites in place: a rename would commit the file system's journal, for which the log's syncs would wait.
    synchronized void save() throws IOException {
        var current = entries;
        if (current.equals(saved)) {
            return;
        }
        var content = new StringBuilder();
        new TreeMap<>(current).forEach(
                (id, entry) -> content.append(id + " " + entry.getTerm() + " " + entry.getIndex() + "\n"));
        boolean created = !Files.exists(file);
        try (var output = new RandomAccessFile(file.toFile(), "rw")) {
            output.write(withChecksum(content.toString()).getBytes(StandardCharsets.ISO_8859_1));
            output.getChannel().force(false);
        }
        if (created) {
            DurableFiles.syncDirectory(file.getParent());
        }
        saved = current;
    }
}
