package io.fci.api.codec;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// A label selector in Kubernetes syntax. All of its requirements must hold.
///
/// @param text as the caller sent it
public record LabelSelector(String text, List<Requirement> requirements) {
    public LabelSelector {
        requirements = List.copyOf(requirements);
    }

    /// @param values empty: any value
    /// @param negated holds exactly if the plain requirement does not, so also without the label
    public record Requirement(String key, Set<String> values, boolean negated) {
        public Requirement {
            values = Set.copyOf(values);
        }

        boolean matches(Map<String, String> labels) {
            var value = labels.get(key);
            return negated != (value != null && (values.isEmpty() || values.contains(value)));
        }
    }

    /// @throws Malformed with the position of the first error
    public static LabelSelector parse(String field, String text) {
        return new LabelSelector(text, new SelectorParser(field, text).requirements());
    }

    public boolean matches(Map<String, String> labels) {
        return requirements.stream().allMatch(requirement -> requirement.matches(labels));
    }
}
