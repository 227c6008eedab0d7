package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.CHANGED;
import static io.fci.cli.keepalived.ImportNote.Result.IGNORED;
import static io.fci.cli.keepalived.ImportNote.Result.MAPPED;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// A keyword or list entry with its arguments and its block. It collects the notes about itself.
final class ConfigDirective {
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d++\\.?\\d*+|\\.\\d+)");
    private static final Pattern LABEL = Pattern.compile("auth_pass|}|[\\w./:@-]{1,64}");

    private final ConfigLine line;
    private final List<String> words;
    private final List<ConfigDirective> children = new ArrayList<>();
    private final Set<ImportNote> notes = new LinkedHashSet<>();

    ConfigDirective(ConfigLine line) {
        this.line = line;
        this.words = ConfigWords.split(line, "\"");
    }

    ConfigLine line() {
        return line;
    }

    List<String> words() {
        return words;
    }

    String keyword() {
        return words.getFirst();
    }

    String word(int index) {
        if (index >= words.size()) {
            throw line.malformed(label() + ": a value is missing");
        }
        return words.get(index);
    }

    String interfaceName(int index) {
        if (!word(index).matches("\\w[\\w.-]{0,126}(:[\\w.-]+)?")) {
            throw line.malformed(label() + ": not a valid interface name");
        }
        return word(index).split(":")[0];
    }

    /// Like keepalived, falls back to the default for a number that is out of range or has trailing text.
    double number(int index, double min, double max, double fallback) {
        return number(index, min, max, fallback, false);
    }

    /// For weights and thresholds, where keepalived accepts trailing text, as in `weight -20;`.
    double leadingNumber(int index, double min, double max, double fallback) {
        return number(index, min, max, fallback, true);
    }

    private double number(int index, double min, double max, double fallback, boolean lenient) {
        if (index < words.size()) {
            var number = NUMBER.matcher(word(index));
            if (!number.lookingAt()) {
                throw line.malformed(label() + ": expected a number");
            }
            double value = Double.parseDouble(number.group());
            boolean trailing = !number.matches();
            if ((lenient || !trailing) && value >= min && value <= max) {
                if (trailing) {
                    report(CHANGED, "the text after the number is dropped");
                }
                return value;
            }
        }
        report(CHANGED, "the value is missing or not valid; the default is used");
        return fallback;
    }

    List<ConfigDirective> children() {
        return children;
    }

    List<ConfigDirective> all(String... keywords) {
        var wanted = List.of(keywords);
        return children.stream().filter(child -> wanted.contains(child.keyword())).toList();
    }

    /// The occurrence of a setting that keepalived uses, mostly the last. It is reported as mapped to `target`.
    Optional<ConfigDirective> setting(String keyword, String target) {
        var found = keyword().equals("vrrp_track_process") && keyword.matches("process|weight")
                ? all(keyword)
                : all(keyword).reversed();
        found.stream().skip(1).forEach(
                each -> each.report(IGNORED, "keepalived uses the one in line " + found.getFirst().line.number()));
        return found.stream().findFirst().map(each -> each.report(MAPPED, target));
    }

    /// The entries of all lists with one of these keywords, which are reported as mapped to `target`.
    List<ConfigDirective> entries(String target, String... keywords) {
        return all(keywords).stream().flatMap(list -> list.report(MAPPED, target).children.stream()).toList();
    }

    ConfigDirective report(ImportNote.Result result, String reason) {
        notes.add(line.note(label(), result, reason));
        return this;
    }

    void reportBlock(ImportNote.Result result, String reason) {
        report(result, reason);
        reportChildren(result);
    }

    private void reportChildren(ImportNote.Result result) {
        for (var child : children) {
            child.notes.add(new ImportNote(child.line.file().toString(), child.line.number(), child.label(), result,
                    "part of " + label(), true));
            child.reportChildren(result);
        }
    }

    /// A directive counts as mapped only if nothing else was reported about it.
    List<ImportNote> notes() {
        var remarks = notes.stream().filter(note -> note.result() != MAPPED).toList();
        return remarks.isEmpty() ? List.copyOf(notes) : remarks;
    }

    String label() {
        var label = LABEL.matcher(keyword());
        return label.lookingAt() ? label.group() : "(text)";
    }
}
