package io.fci.consensus.ratis.workaround;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// Writes segments with Ratis' own writer, and damages them.
public final class LogFiles {
    public static final int SECTOR = 512;

    private static final ByteBuffer BUFFER = ByteBuffer.allocateDirect(1 << 20);

    private LogFiles() {}

    public static LogEntryProto entry(long term, long index, byte[] data) {
        return LogEntryProto.newBuilder().setTerm(term).setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setCallId(index)
                        .setClientId(ClientId.emptyClientId().toByteString()).setLogData(ByteString.copyFrom(data)))
                .build();
    }

    public static LogEntryProto commitRecord(long term, long index) {
        return LogEntryProto.newBuilder().setTerm(term).setIndex(index)
                .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(index - 1)).build();
    }

    /// An open segment is padded, as after a crash.
    public static synchronized Path write(Path current, List<LogEntryProto> entries, boolean open) throws IOException {
        var file = current.resolve(SegmentFile.name(entries.getFirst().getIndex(), entries.getLast().getIndex(), open));
        try (var out = new SegmentedRaftLogOutputStream(file.toFile(), false, 8 << 20, SECTOR, BUFFER)) {
            for (var entry : entries) {
                out.write(entry);
            }
        }
        if (open) {
            pad(file);
        }
        return file;
    }

    /// Restores the preallocated zeros, which a clean shutdown removes.
    public static void pad(Path file) throws IOException {
        resize(file, Files.size(file) + (1 << 20));
    }

    public static void resize(Path file, long size) throws IOException {
        try (var out = new RandomAccessFile(file.toFile(), "rw")) {
            out.setLength(size);
        }
    }

    public static void overwrite(Path file, long offset, byte[] bytes) throws IOException {
        try (var out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(offset);
            out.write(bytes);
        }
    }

    /// Appends the first sectors of a large entry to the last segment.
    public static void tear(Path current) throws IOException {
        var segment = SegmentFile.scanAll(current).getLast();
        var last = segment.frames().getLast();
        var bytes = new ByteArrayOutputStream();
        entry(last.term(), last.index() + 1, "x".repeat(9_000).getBytes(StandardCharsets.US_ASCII))
                .writeDelimitedTo(bytes);
        overwrite(segment.path(), last.to(), Arrays.copyOf(bytes.toByteArray(), 4 * SECTOR - last.to() % SECTOR));
        pad(segment.path());
    }

    /// Zeroes the first entry that contains `text`.
    ///
    /// @param toEnd also the rest of its file, so that no trace remains
    public static void erase(Path current, String text, boolean toEnd) throws IOException {
        for (var segment : SegmentFile.scanAll(current)) {
            int offset = Files.readString(segment.path(), StandardCharsets.ISO_8859_1).indexOf(text);
            if (offset >= 0) {
                var frame = segment.frames().stream().filter(each -> each.to() > offset).findFirst().orElseThrow();
                overwrite(segment.path(), frame.from(),
                        new byte[(toEnd ? segment.dataEnd() : frame.to()) - frame.from()]);
                return;
            }
        }
        throw new AssertionError("no entry contains " + text);
    }
}
