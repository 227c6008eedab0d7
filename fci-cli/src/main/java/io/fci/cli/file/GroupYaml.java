package io.fci.cli.file;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.fci.v1.Group;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Writes a group as short YAML that [GroupFile] reads back: no defaults, no status, short names.
public final class GroupYaml {
    private static final int MAX_COLUMNS = 100;
    private static final Set<String> NAMES = Set.of("fci.v1.Group.name", "fci.v1.Placement.possible_nodes",
            "fci.v1.Placement.preferred_nodes", "fci.v1.Requirement.OnlineGroup.name", "fci.v1.Replication.data_from");
    /// The long parts, which read better after the short ones.
    private static final Set<String> LAST = Set.of("spec", "resources", "policy");
    /// Strings in YAML 1.2 and also in YAML 1.1, which Ansible and other tools that process these files use. The
    /// library's emitter knows only 1.2, and would leave `no` and `22:00` unquoted.
    private static final Pattern PLAIN = Pattern.compile("(?!(?i:y|n|yes|no|on|off|true|false|null)$)"
            + "(-{0,2}[A-Za-z/]([\\w./=@+ -]*[\\w./=@+-])?|\\d+(ms|s|m|h)|\\d+(\\.\\d+){3}(/\\d+)?)");
    private static final Pattern ESCAPED = Pattern.compile("[\"\\\\\\p{C}\\p{Z}&&[^ ]]");

    private GroupYaml() {}

    /// One document without a `---` line. It ends with a newline.
    public static String write(Group group) {
        var text = new StringBuilder();
        block(text, shortTree(group), "", "");
        return text.toString();
    }

    /// The fields that [#write] writes, as maps, lists, strings, numbers and booleans.
    public static Map<String, Object> shortTree(Group group) {
        return tree(GroupDefaults.removedFrom(group));
    }

    /// Like [#shortTree], with all fields that are set.
    public static Map<String, Object> tree(Message message) {
        var fields = new LinkedHashMap<String, Object>();
        message.getAllFields().keySet().stream().sorted(Comparator.comparing(field -> LAST.contains(field.getName())))
                .forEach(field -> fields.put(field.getName(), value(field, message.getField(field))));
        return fields;
    }

    /// A part of a tree on one line.
    public static String inline(Object value) {
        return switch (value) {
            case Map<?, ?> map -> map.entrySet().stream()
                    .map(entry -> inline(entry.getKey()) + ": " + inline(entry.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
            case List<?> list -> list.stream().map(GroupYaml::inline).collect(Collectors.joining(", ", "[", "]"));
            case String text when !PLAIN.matcher(text).matches() -> '"' + ESCAPED.matcher(text)
                    .replaceAll(found -> Matcher.quoteReplacement(escape(found.group().codePointAt(0)))) + '"';
            default -> value.toString();
        };
    }

    private static String escape(int character) {
        return "\\" + switch (character) {
            case '"', '\\' -> Character.toString(character);
            case '\n' -> "n";
            case '\t' -> "t";
            default -> Character.isBmpCodePoint(character)
                    ? "u" + HexFormat.of().toHexDigits((char) character)
                    : "U" + HexFormat.of().toHexDigits(character);
        };
    }

    private static Object value(FieldDescriptor field, Object value) {
        return switch (value) {
            case List<?> entries when field.isMapField() -> {
                var map = new TreeMap<String, Object>();
                entries.stream().map(entry -> (MapEntry<?, ?>) entry)
                        .forEach(entry -> map.put(entry.getKey().toString(), entry.getValue()));
                yield map;
            }
            case List<?> list -> list.stream().map(each -> value(field, each)).toList();
            case Duration duration -> duration(duration);
            case Message message -> tree(message);
            case EnumValueDescriptor choice -> choice.getName();
            case Integer number when field.getType() == FieldDescriptor.Type.UINT32 -> Integer.toUnsignedLong(number);
            case String name when NAMES.contains(field.getFullName()) -> name.replaceFirst("^(groups|nodes)/", "");
            default -> value;
        };
    }

    private static String duration(Duration duration) {
        long seconds = duration.getSeconds();
        int nanos = duration.getNanos();
        if (nanos == 0 && seconds > 0 && seconds % 60 == 0) {
            return seconds % 3_600 == 0 ? seconds / 3_600 + "h" : seconds / 60 + "m";
        }
        return nanos > 0 && nanos % 1_000_000 == 0 && seconds < 60
                ? Durations.toMillis(duration) + "ms"
                : Durations.toString(duration);
    }

    /// @param first the indentation of the first line, which has the dash of a list item
    private static void block(StringBuilder text, Map<?, ?> map, String first, String indent) {
        var prefix = first;
        for (var entry : map.entrySet()) {
            var key = prefix + inline(entry.getKey()) + ":";
            var line = key + " " + inline(entry.getValue());
            boolean fits = line.length() <= MAX_COLUMNS
                    && (isFlat(entry.getValue()) || entry.getKey().equals("depends_on"));
            if (!fits && entry.getValue() instanceof Map<?, ?> inner) {
                block(text.append(key).append('\n'), inner, indent + "  ", indent + "  ");
            } else if (!fits && entry.getValue() instanceof List<?> list) {
                items(text.append(key).append('\n'), list, indent + "  ");
            } else {
                text.append(line).append('\n');
            }
            prefix = indent;
        }
    }

    private static void items(StringBuilder text, List<?> list, String indent) {
        for (var item : list) {
            if (item instanceof Map<?, ?> map && !map.isEmpty()) {
                block(text, map, indent + "- ", indent + "  ");
            } else {
                text.append(indent).append("- ").append(inline(item)).append('\n');
            }
        }
    }

    private static boolean isFlat(Object value) {
        var parts = value instanceof Map<?, ?> map ? map.values() : value instanceof List<?> list ? list : List.of();
        return parts.stream().noneMatch(part -> part instanceof Map || part instanceof List);
    }
}
