package io.fci.consistency;

import io.fci.consistency.ApiReply.Rejected;
import io.fci.consistency.ApiRequest.Write;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The sequential specification of offline groups. Immutable.
record GroupModel(Map<String, GroupVersion> groups) {
    static final GroupModel EMPTY = new GroupModel(Map.of());

    /// Every true reason to reject the write. Empty: it must be applied.
    Set<Rejected> objections(Write write) {
        var reasons = new HashSet<Rejected>();
        var current = groups.get(write.name());
        if (write instanceof ApiRequest.Create) {
            return current == null ? Set.of() : Set.of(Rejected.EXISTS);
        }
        if (current == null) {
            reasons.add(Rejected.NOT_FOUND);
        } else if (write.etag().filter(etag -> !etag.of().equals(current)).isPresent()) {
            reasons.add(Rejected.ETAG_MISMATCH);
        }
        if (write instanceof ApiRequest.Rename rename && groups.containsKey(rename.to())) {
            reasons.add(Rejected.EXISTS);
        }
        return reasons;
    }

    /// The state after a write that has no objections.
    GroupModel apply(Write write) {
        var next = new HashMap<>(groups);
        var current = next.remove(write.name());
        switch (write) {
            case ApiRequest.Create(var name, var description, var labels) ->
                next.put(name, new GroupVersion(description, labels, 1));
            case ApiRequest.Replace(var name, var description, var labels, var _) ->
                next.put(name, updated(current, description, labels));
            case ApiRequest.Label(var name, var key, var value) -> {
                var labels = new HashMap<>(current.labels());
                value.ifPresentOrElse(text -> labels.put(key, text), () -> labels.remove(key));
                next.put(name, updated(current, current.description(), labels));
            }
            case ApiRequest.Rename rename -> next.put(rename.to(),
                    new GroupVersion(current.description(), current.labels(), current.generation() + 1));
            case ApiRequest.Delete _ -> {
                // Removed above.
            }
        }
        return new GroupModel(Map.copyOf(next));
    }

    private static GroupVersion updated(GroupVersion current, String description, Map<String, String> labels) {
        return description.equals(current.description()) && labels.equals(current.labels())
                ? current
                : new GroupVersion(description, labels, current.generation() + 1);
    }

    /// The state after the write, if the model gives this reply to it. A `MaybeDone` fits any write that succeeds.
    Optional<GroupModel> write(Write write, ApiReply reply) {
        if (!objections(write).isEmpty()) {
            return Optional.empty();
        }
        var next = apply(write);
        var stored = next.groups.get(write.names().getLast());
        if (stored != null && reply instanceof ApiReply.Written written
                && (written.generation() != stored.generation() || !written.group().orElse(stored).equals(stored))) {
            return Optional.empty();
        }
        return Optional.of(next);
    }

    /// Whether the model gives this reply, which changes nothing.
    ///
    /// @param scope the names that this model holds; a list is compared on those only
    boolean explains(ApiRequest request, ApiReply reply, Set<String> scope) {
        if (request instanceof Write write) {
            return reply instanceof Rejected rejected && objections(write).contains(rejected);
        }
        if (reply instanceof ApiReply.Found found) {
            var names = request instanceof ApiRequest.Get(var name) ? Set.of(name) : scope;
            return names.stream().allMatch(name -> get(name).equals(Optional.ofNullable(found.groups().get(name))));
        }
        return request instanceof ApiRequest.Get(var name) && reply.equals(Rejected.NOT_FOUND) && get(name).isEmpty();
    }

    Optional<GroupVersion> get(String name) {
        return Optional.ofNullable(groups.get(name));
    }

    @Override
    public String toString() {
        return new TreeMap<>(groups).toString();
    }
}
