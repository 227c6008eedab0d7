package io.fci.copy.program;

import io.fci.core.state.CopyPosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The file `fci.position`, which gives the data of a restarted Redis server its term.
///
/// @param group the identifier of the group that wrote it
/// @param histories the server's latest replication IDs, oldest first
/// @param stored the position of the files if they have none themselves, as an append-only file never does
/// @param hadKeys at that position; an empty server has then lost its files
/// @param appended at that position; empty without an append-only file
record RedisPositionFile(String group, List<History> histories, CopyPosition stored, boolean hadKeys,
        Optional<AppendOnlyEnd> appended) {
    static final String NAME = "fci.position";
    private static final int MAX_HISTORIES = 16;
    private static final Pattern HISTORY = Pattern.compile("history (\\w{1,64}) ([0-9]{1,18}) ([0-9]{1,18})");
    private static final Pattern STORED = Pattern
            .compile("stored ([0-9]{1,18}) ([0-9]{1,18}) (keys|empty)(?: ([0-9]{1,18}) ([0-9]{1,18}))?");

    /// @param fork the offset from which the data is of this term
    record History(String id, long term, long fork) {}

    static RedisPositionFile empty(String group) {
        return new RedisPositionFile(group, List.of(), CopyPosition.UNKNOWN, false, Optional.empty());
    }

    /// What is damaged, or is about another group, counts as unknown.
    static RedisPositionFile parse(String text, String group) {
        if (!text.startsWith("group " + group + "\n")) {
            return empty(group);
        }
        var histories = text.lines().map(HISTORY::matcher).filter(Matcher::matches)
                .map(line -> new History(line.group(1), Long.parseLong(line.group(2)), Long.parseLong(line.group(3))))
                .toList();
        var file = new RedisPositionFile(group, histories, CopyPosition.UNKNOWN, false, Optional.empty());
        return text.lines().map(STORED::matcher).filter(Matcher::matches).findFirst()
                .map(line -> file.storing(
                        new CopyPosition(Long.parseLong(line.group(1)), Long.parseLong(line.group(2))),
                        line.group(3).equals("keys"),
                        Optional.ofNullable(line.group(4))
                                .map(sequence -> new AppendOnlyEnd(Long.parseLong(sequence),
                                        Long.parseLong(line.group(5))))))
                .orElse(file);
    }

    String text() {
        return "group " + group + "\n"
                + histories.stream().map(each -> "history " + each.id() + " " + each.term() + " " + each.fork() + "\n")
                        .collect(Collectors.joining())
                + "stored " + stored.term() + " " + stored.offset() + (hadKeys ? " keys" : " empty")
                + appended.map(end -> " " + end.sequence() + " " + end.bytes()).orElse("") + "\n";
    }

    Optional<History> history(String id) {
        return histories.stream().filter(each -> each.id().equals(id)).findFirst();
    }

    RedisPositionFile with(History next) {
        var all = Stream.concat(histories.stream().filter(each -> !each.id().equals(next.id())), Stream.of(next))
                .toList();
        return new RedisPositionFile(group, all.subList(Math.max(0, all.size() - MAX_HISTORIES), all.size()), stored,
                hadKeys, appended);
    }

    RedisPositionFile storing(CopyPosition position, boolean hasKeys, Optional<AppendOnlyEnd> end) {
        return new RedisPositionFile(group, histories, position, hasKeys, end);
    }

    /// False if the append-only file has been shortened since, as by a repair, or has been enabled or disabled.
    boolean describes(Optional<AppendOnlyEnd> present) {
        return present.map(end -> appended.filter(end::reaches).isPresent()).orElse(appended.isEmpty());
    }

    /// Without the stored position, unless that [#describes] the files.
    RedisPositionFile checkedAgainst(Optional<AppendOnlyEnd> present) {
        return describes(present) ? this : storing(CopyPosition.UNKNOWN, false, present);
    }

    /// A replica adopts its new primary's ID before it has received the end of the previous term.
    CopyPosition positionAt(String id, long offset) {
        return new CopyPosition(histories.reversed().stream().dropWhile(each -> !each.id().equals(id))
                .filter(each -> each.fork() <= offset).findFirst().map(History::term).orElse(0L), offset);
    }

    /// The random ID with which a server starts from an append-only file. Its offset is no position: Redis 8 estimates
    /// it from the size of the file, and the other servers begin at 0.
    static Optional<String> inventedId(Map<String, String> firstInfo) {
        return Optional.ofNullable(firstInfo.get("master_replid"))
                .filter(_ -> "1".equals(firstInfo.get("aof_enabled")));
    }

    /// Of the data that a server with this `INFO` has loaded.
    ///
    /// @param inventedId see [#inventedId]
    CopyPosition loaded(Map<String, String> info, Optional<String> inventedId) {
        var id = info.getOrDefault("master_replid", "");
        boolean hasOffset = RedisPositions.offset(info) > 0 && !inventedId.equals(Optional.of(id));
        if (RedisPositions.isPrimary(info) || hasOffset || history(id).isPresent()) {
            return positionAt(id, RedisPositions.offset(info));
        }
        return hadKeys && !RedisFiles.hasKeys(info) ? CopyPosition.UNKNOWN : stored;
    }
}
