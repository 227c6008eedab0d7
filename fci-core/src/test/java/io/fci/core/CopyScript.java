package io.fci.core;

import io.fci.core.Words.Line;
import io.fci.core.command.Command;
import io.fci.core.explain.CopySummary;
import io.fci.core.explain.CopyView;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.CopyReport;
import io.fci.core.state.FinalPosition;
import io.fci.core.state.FormerData;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.Replicated;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The words of scenarios for replicated data.
final class CopyScript {
    private CopyScript() {}

    /// postgresql:a, postgresql:a:3 or redis:a:async: the engine, `data_from`, and `min_copies` or the mode. A
    /// last part such as `:v2` changes the definition of the copies.
    static Replicated replicated(String value) {
        var parts = value.replaceFirst(":v[0-9]$", "").split(":", -1);
        boolean asynchronous = value.contains(":async");
        int version = value.matches(".*:v[0-9]") ? value.charAt(value.length() - 1) - '0' : 0;
        var minCopies = parts.length == 2 || asynchronous
                ? OptionalInt.empty()
                : OptionalInt.of(Integer.parseInt(parts[2]));
        var engine = parts[0].equals("postgresql")
                ? new Replicated.Postgresql("15/main", "", "", "", "postgres", version)
                : new Replicated.Driven(new ResourceKind.Process(List.of("/usr/bin/redis-server"), Sorted.empty(),
                        Optional.empty(), Optional.empty(), ResourceKind.Process.SIGTERM), Replicated.Driven.REDIS);
        return new Replicated(engine, new Replicated.Policy(new NodeName(parts[1]), minCopies,
                Replicated.Policy.STANDBY_TIMEOUT_MILLIS, asynchronous));
    }

    /// Empty for a word of another script.
    static Optional<Command> parse(State state, String word, Line line) {
        return Optional.ofNullable(switch (word) {
            case "copy" -> report(state, group(state, line), node(line), line);
            case "set-copies" -> set(group(state, line), line);
            case "confirm-copy" -> {
                var group = group(state, line);
                yield new Command.ConfirmCopy(group.name(), node(line), version(group, line));
            }
            case "caught-up", "behind" -> {
                var group = group(state, line);
                var node = node(line);
                yield new Command.SetMember(group.name(), node, version(group, line), group.replication().copy(node)
                        .report().map(CopyReport::run).filter(_ -> word.equals("caught-up")));
            }
            case "record-commit" -> {
                var group = group(state, line);
                yield new Command.RecordCommit(group.name(), group.owner().orElseThrow().node(),
                        group.replication().version(), Long.parseLong(line.word()));
            }
            case "prepared" -> CopyProgress.prepared(group(state, line));
            case "accept-data-loss" ->
                new Command.AcceptDataLoss(new GroupName(line.word()), node(line), OptionalLong.empty());
            case "rebuild" -> new Command.RebuildCopy(new GroupName(line.word()), node(line));
            default -> null;
        });
    }

    /// copy db b PHASE [data ID] [offers OFFSET] [backlog MEGABYTES] [commits-wait] [note TEXT] [catching-up]
    /// [ended OFFSET|unknown PERSISTENCE] [stalled] [volatile] [fault NAME] [former OFFSET]. A standby or a primary
    /// keeps its data ID by default.
    private static Command report(State state, Group group, NodeName node, Line line) {
        var phase = CopyReport.Phase.valueOf(line.word().toUpperCase(Locale.ROOT));
        boolean hasData = phase == CopyReport.Phase.STANDBY || phase == CopyReport.Phase.PRIMARY;
        var dataId = line.next("data") ? line.word() : hasData ? CopyProgress.dataId(group, node) : "";
        var offset = line.next("offers") ? Optional.of(Long.parseLong(line.word())) : Optional.<Long>empty();
        long backlog = line.next("backlog") ? Long.parseLong(line.word()) << 20 : 0;
        return CopyProgress.report(group, ChildGroups.on(state, group, node).orElseThrow(), phase, dataId, offset,
                new CopyReport.Details(0, backlog, line.next("commits-wait"), "",
                        line.next("note") ? line.word() : "", line.next("catching-up"),
                        line.next("ended") ? Optional.of(end(group, line)) : Optional.empty(),
                        line.next("stalled") ? CopyReport.Volume.STALLED : CopyReport.Volume.WORKS,
                        facts(line)));
    }

    private static CopyFacts facts(Line line) {
        return new CopyFacts(Optional.of(FinalPosition.Persistence.NONE).filter(_ -> line.next("volatile")),
                line.next("fault")
                        ? Sorted.with(Sorted.emptySet(), CopyFacts.Fault.valueOf(line.word()))
                        : Sorted.emptySet(),
                "", line.next("former")
                        ? Optional.of(new FormerData("db", new CopyPosition(1, Long.parseLong(line.word())), List.of()))
                        : Optional.empty());
    }

    private static FinalPosition end(Group group, Line line) {
        long term = group.replication().term().number();
        return line.next("unknown")
                ? FinalPosition.unknown(term, FinalPosition.Persistence.ALWAYS)
                : new FinalPosition(new CopyPosition(term, Long.parseLong(line.word())),
                        FinalPosition.Persistence.valueOf(line.word().toUpperCase(Locale.ROOT)));
    }

    /// set-copies db [stale] [reconfirm] a b c: the owner proposes these members.
    private static Command set(Group group, Line line) {
        return CopyProgress.set(group, version(group, line), line.next("reconfirm"),
                line.words().stream().map(NodeName::new).toList());
    }

    private static long version(Group group, Line line) {
        return group.replication().version() - (line.next("stale") ? 1 : 0);
    }

    static String status(State state, Group group) {
        return Stream.concat(CopyView.of(state, group).stream().map(CopyView::sentence),
                CopySummary.of(state, group).stream()).map(text -> "  " + text + "\n").collect(Collectors.joining());
    }

    private static Group group(State state, Line line) {
        return state.group(new GroupName(line.word())).orElseThrow();
    }

    private static NodeName node(Line line) {
        return new NodeName(line.word());
    }
}
