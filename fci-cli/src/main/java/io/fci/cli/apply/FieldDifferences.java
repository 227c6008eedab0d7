package io.fci.cli.apply;

import io.fci.cli.apply.PlannedChange.Action;
import io.fci.cli.file.GroupYaml;
import io.fci.v1.Group;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// Compares two versions of a group field by field, and resources by their IDs.
final class FieldDifferences {
    private final boolean showSecrets;
    private final List<Difference> found = new ArrayList<>();

    /// A value is null where the field is not set.
    record Difference(String path, Object before, Object after) {}

    /// One place in a group. A changed value is shown even if it is the default, but an added resource is shown short.
    private record Side(Object full, Object brief) {
        static Side of(Group group) {
            var bare = group.toBuilder().clearName().clearMeta().clearStatus().build();
            return new Side(GroupYaml.tree(bare), GroupYaml.shortTree(bare));
        }

        Side child(Object key) {
            return new Side(children(full).get(key), children(brief).get(key));
        }
    }

    private FieldDifferences(boolean showSecrets) {
        this.showSecrets = showSecrets;
    }

    static List<Difference> of(PlannedChange change, boolean showSecrets) {
        var differences = new FieldDifferences(showSecrets);
        var after = Side.of(change.after());
        if (change.action() == Action.CREATE) {
            differences.compare("", "", new Side(null, null), new Side(after.brief(), after.brief()));
        } else if (change.action() != Action.DELETE) {
            differences.compare("", "", Side.of(change.before()), after);
        }
        return differences.found;
    }

    private void compare(String path, String field, Side before, Side after) {
        if (Objects.equals(before.full(), after.full())) {
            return;
        }
        boolean resources = path.equals("spec.resources");
        if (!resources && !Set.of("", "spec", "labels").contains(path)
                && !(before.full() instanceof Map && after.full() instanceof Map)) {
            found.add(new Difference(path, shown(field, before), shown(field, after)));
            return;
        }
        var oldKeys = List.<Object>copyOf(children(before.full()).keySet());
        var newKeys = List.<Object>copyOf(children(after.full()).keySet());
        // Keys that users choose must not be taken for field names.
        boolean userKeys = resources || field.equals("labels") || SensitiveFields.isSensitiveMap(field);
        Stream.concat(oldKeys.stream(), newKeys.stream()).distinct().forEach(key -> compare(
                resources ? path + "[" + key + "]" : (path.isEmpty() ? "" : path + ".") + key,
                userKeys ? (resources ? "" : field) : key.toString(), before.child(key), after.child(key)));
        if (resources && !oldKeys.equals(newKeys) && Set.copyOf(oldKeys).equals(Set.copyOf(newKeys))) {
            found.add(new Difference(path, oldKeys, newKeys));
        }
    }

    private Object shown(String field, Side side) {
        var value = side.brief() == null ? side.full() : side.brief();
        return showSecrets || value == null ? value : SensitiveFields.hidden(field, value);
    }

    private static Map<?, ?> children(Object value) {
        if (value instanceof List<?> resources) {
            var byId = new LinkedHashMap<Object, Object>();
            resources.forEach(resource -> byId.put(children(resource).get("id"), resource));
            return byId;
        }
        return value instanceof Map<?, ?> map ? map : Map.of();
    }
}
