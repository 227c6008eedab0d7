package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.MAPPED;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The report for people. A block is one entry, and so is a note that the files of several nodes share.
public final class ImportReport {
    private ImportReport() {}

    /// @param occurrence tells apart equal notes of one file, such as those on two instances
    private record Subject(String directive, ImportNote.Result result, String reason, int occurrence) {}

    /// @param verbose also lists what is mapped, and the directives inside a block
    /// @return the entries, and then their totals
    public static List<String> lines(KeepalivedImport imported, boolean verbose) {
        var entries = entries(imported.notes());
        var lines = new ArrayList<String>();
        entries.stream().filter(same -> verbose || !(same.getFirst().nested() || same.getFirst().result() == MAPPED))
                .forEach(same -> lines.add(line(same)));
        int groups = imported.groups().size();
        lines.add(groups + (groups == 1 ? " group: " : " groups: ") + Stream.of(ImportNote.Result.values())
                .map(result -> entries.stream().map(List::getFirst)
                        .filter(note -> !note.nested() && note.result() == result).count() + " " + result.word())
                .collect(Collectors.joining(", ")) + ".");
        return lines;
    }

    private static List<List<ImportNote>> entries(List<ImportNote> notes) {
        var entries = new LinkedHashMap<Subject, List<ImportNote>>();
        var occurrences = new HashMap<Map.Entry<String, Subject>, Integer>();
        for (var note : notes) {
            int occurrence = occurrences.merge(Map.entry(note.file(), subject(note, 0)), 1, Integer::sum);
            entries.computeIfAbsent(subject(note, occurrence), _ -> new ArrayList<>()).add(note);
        }
        return List.copyOf(entries.values());
    }

    private static Subject subject(ImportNote note, int occurrence) {
        return new Subject(note.directive(), note.result(), note.reason(), occurrence);
    }

    private static String line(List<ImportNote> same) {
        return same.size() == 1
                ? same.getFirst().toString()
                : same.getFirst() + same.stream().skip(1).map(ImportNote::place)
                        .collect(Collectors.joining(", ", " (also ", ")"));
    }
}
