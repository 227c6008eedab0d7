package io.fci.copy.program;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// How far the append-only files of a Redis server reach. It falls only if something shortens or replaces them.
///
/// @param sequence of the newest incremental file; 0 before Redis 7, which numbers none
record AppendOnlyEnd(long sequence, long bytes) {
    /// Empty if the server does not append.
    static Optional<AppendOnlyEnd> of(Path directory, RedisSettings settings) {
        return settings.appendFile().map(directory::resolve).map(AppendOnlyEnd::of);
    }

    /// @param base the files' path without their endings
    static AppendOnlyEnd of(Path base) {
        var incremental = Pattern
                .compile(Pattern.quote(base.getFileName().toString()) + "\\.([0-9]{1,18})\\.incr\\.aof");
        return Stream.ofNullable(base.getParent().toFile().list()).flatMap(Stream::of).map(incremental::matcher)
                .filter(Matcher::matches)
                .map(name -> new AppendOnlyEnd(Long.parseLong(name.group(1)),
                        base.resolveSibling(name.group()).toFile().length()))
                .max(Comparator.comparingLong(AppendOnlyEnd::sequence)).orElse(new AppendOnlyEnd(0, 0));
    }

    Path file(Path base) {
        return Path.of(base + "." + sequence + ".incr.aof");
    }

    /// As in the files that a server creates if it finds none.
    boolean isBeginning() {
        return sequence <= 1 && bytes == 0;
    }

    boolean reaches(AppendOnlyEnd other) {
        return sequence > other.sequence || (sequence == other.sequence && bytes >= other.bytes);
    }
}
