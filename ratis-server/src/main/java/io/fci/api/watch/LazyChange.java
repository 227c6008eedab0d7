package io.fci.api.watch;

import io.fci.api.codec.LabelSelector;
import io.fci.v1.Change;
import io.fci.v1.ObjectKind;
import io.fci.v1.WatchedObject;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A change that can be filtered before it is converted to protobuf, and is converted at most once. Confined to the
/// feed's thread.
final class LazyChange {
    private final ObjectKind kind;
    private final List<String> names;
    private final Change.Type type;
    private final Consumer<WatchedObject.Builder> writer;
    private final Predicate<LabelSelector> selected;
    private @Nullable Change written;

    /// @param names under which a filter selects it
    LazyChange(ObjectKind kind, List<String> names, Change.Type type, Consumer<WatchedObject.Builder> writer) {
        this(kind, names, type, writer, _ -> true);
    }

    /// @param selected whether a watch with that selector receives it
    LazyChange(ObjectKind kind, List<String> names, Change.Type type, Consumer<WatchedObject.Builder> writer,
            Predicate<LabelSelector> selected) {
        this.selected = selected;
        this.kind = kind;
        this.names = names;
        this.type = type;
        this.writer = writer;
    }

    boolean matches(WatchFilter filter) {
        return names.stream().anyMatch(name -> filter.wants(kind, name)) && selected.test(filter.selector());
    }

    Change get() {
        if (written == null) {
            var object = WatchedObject.newBuilder();
            writer.accept(object);
            written = Change.newBuilder().setType(type).setObject(object).build();
        }
        return written;
    }
}
