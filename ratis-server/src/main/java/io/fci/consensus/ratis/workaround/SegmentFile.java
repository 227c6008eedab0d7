package io.fci.consensus.ratis.workaround;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/// The intact entries of one file of the log, including those behind a damaged region.
///
/// The format is [#HEADER], then for each entry its length as a varint, the entry, and a CRC32C of both. Ratis
/// preallocates the file with zeros.
///
/// @param start the index of the first entry, according to the file name
/// @param end the index of the last entry, according to the file name; empty for the open segment
/// @param dataEnd the offset behind the last byte that is not zero
record SegmentFile(Path path, long start, OptionalLong end, boolean hasHeader, List<Frame> frames, int dataEnd) {
    static final String HEADER = "RaftLog1";

    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");
    /// Enough for 2 MiB, four times the entry limit.
    private static final int MAX_LENGTH_BYTES = 3;
    /// Every entry starts with the tag of its term.
    private static final byte TERM_TAG = LogEntryProto.TERM_FIELD_NUMBER << 3;

    /// An intact entry at the offsets `from` (inclusive) to `to` (exclusive).
    ///
    /// @param commitIndex the index in a commit record; -1 for any other entry
    record Frame(int from, int to, long term, long index, long commitIndex) {
        TermIndex position() {
            return TermIndex.valueOf(term, index);
        }
    }

    /// Scans all segments, holding the bytes of one at a time. The result is in log order.
    static List<SegmentFile> scanAll(Path directory) throws IOException {
        var segments = new ArrayList<SegmentFile>();
        try (var files = Files.newDirectoryStream(directory)) {
            for (var file : files) {
                var name = NAME.matcher(file.getFileName().toString());
                if (name.matches()) {
                    boolean open = name.group(1) != null;
                    segments.add(scan(file, Long.parseLong(name.group(open ? 1 : 2)),
                            open ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(name.group(3)))));
                }
            }
        }
        segments.sort(Comparator.comparingLong(SegmentFile::start));
        return segments;
    }

    /// The start of the first segment, by the names of the files; empty without one.
    static OptionalLong firstIndex(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> NAME.matcher(file.getFileName().toString())).filter(Matcher::matches)
                    .mapToLong(name -> Long.parseLong(name.group(name.group(1) != null ? 1 : 2))).min();
        }
    }

    static String name(long first, long last, boolean open) {
        return open ? "log_inprogress_" + first : "log_" + first + "-" + last;
    }

    /// The adjacent, consecutive entries that start with `index`; empty if that entry is not intact.
    List<Frame> runFrom(long index) {
        var run = new ArrayList<Frame>();
        for (var frame : frames) {
            if (frame.index() == index + run.size() && frame.index() <= end.orElse(Long.MAX_VALUE)
                    && (run.isEmpty() || frame.from() == run.getLast().to())) {
                run.add(frame);
            }
        }
        return run;
    }

    /// Whether fragments follow the last intact entry.
    boolean hasTrailingData() {
        return dataEnd > (frames.isEmpty() ? HEADER.length() : frames.getLast().to());
    }

    private static SegmentFile scan(Path file, long start, OptionalLong end) throws IOException {
        var bytes = Files.readAllBytes(file);
        int dataEnd = bytes.length;
        while (dataEnd > 0 && bytes[dataEnd - 1] == 0) {
            dataEnd--;
        }
        var frames = new ArrayList<Frame>();
        int offset = HEADER.length();
        while (offset < dataEnd) {
            var frame = frameAt(bytes, offset);
            if (frame.isPresent()) {
                frames.add(frame.get());
                offset = frame.get().to();
            } else {
                offset++;
            }
        }
        var header = new String(bytes, 0, Math.min(bytes.length, HEADER.length()), StandardCharsets.US_ASCII);
        return new SegmentFile(file, start, end, header.equals(HEADER), frames, dataEnd);
    }

    private static Optional<Frame> frameAt(byte[] bytes, int from) {
        int length = 0;
        for (int i = 0; i < MAX_LENGTH_BYTES && from + i < bytes.length; i++) {
            length |= (bytes[from + i] & 0x7f) << (7 * i);
            if (bytes[from + i] >= 0) {
                return verified(bytes, from, from + i + 1, length);
            }
        }
        return Optional.empty();
    }

    private static Optional<Frame> verified(byte[] bytes, int from, int body, int length) {
        int to = body + length + Integer.BYTES;
        if (length == 0 || to > bytes.length || bytes[body] != TERM_TAG) {
            return Optional.empty();
        }
        var checksum = new CRC32C();
        checksum.update(bytes, from, body + length - from);
        if ((int) checksum.getValue() != ByteBuffer.wrap(bytes).getInt(body + length)) {
            return Optional.empty();
        }
        try {
            var entry = LogEntryProto.parser().parseFrom(bytes, body, length);
            return Optional.of(new Frame(from, to, entry.getTerm(), entry.getIndex(),
                    entry.hasMetadataEntry() ? entry.getMetadataEntry().getCommitIndex() : -1));
        } catch (InvalidProtocolBufferException e) {
            // The checksum matched by chance inside a damaged region.
            return Optional.empty();
        }
    }
}
