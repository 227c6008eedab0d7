package io.fci.cli.apply;

import io.fci.cli.file.GroupYaml;
import io.fci.v1.Group;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The values that only an administrator may read. Plans hide all of them, whatever their names: plans end up in CI
/// logs, and an argument or a URL can hold a password too.
final class SensitiveFields {
    private static final String HIDDEN = "(hidden)";
    /// What the server sends instead to other roles.
    private static final String REDACTED = "(redacted)";

    private SensitiveFields() {}

    /// Whether the field is a map whose values are all sensitive.
    static boolean isSensitiveMap(String field) {
        return field.equals("environment") || field.equals("parameters");
    }

    /// @param value a part of a [GroupYaml] tree
    static Object hidden(String field, Object value) {
        return switch (value) {
            case Map<?, ?> map when !field.equals("labels") -> {
                var shown = new LinkedHashMap<Object, Object>();
                map.forEach(
                        (key, each) -> shown.put(key, hidden(isSensitiveMap(field) ? field : key.toString(), each)));
                yield shown;
            }
            case List<?> words when (field.endsWith("command") || field.equals("driver")) && words.size() > 1 ->
                List.of(words.getFirst(), HIDDEN);
            case List<?> list -> list.stream().map(each -> hidden(field, each)).toList();
            case String _ when isSensitiveMap(field) || field.equals("options") || field.equals("hba") -> HIDDEN;
            case String path when field.equals("path") -> path.replaceFirst("\\?.*", "?" + HIDDEN);
            default -> value;
        };
    }

    static boolean isRedacted(Group group) {
        var tree = GroupYaml.tree(group.getSpec());
        return marks(tree) > marks(hidden("spec", tree));
    }

    private static long marks(Object value) {
        return switch (value) {
            case Map<?, ?> map -> marks(map.values());
            case Collection<?> values -> values.stream().mapToLong(SensitiveFields::marks).sum();
            case String text when text.equals(REDACTED) || text.endsWith("?" + REDACTED) -> 1;
            default -> 0;
        };
    }
}
