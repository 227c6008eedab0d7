package io.fci.consensus.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.fci.core.Cluster;
import io.fci.core.command.Command;
import io.fci.core.command.Proposal;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.proto.journal.EntryProto;
import io.fci.proto.journal.StateProto;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node stops at an entry with a field or value that its release does not know. So a proposal must be admitted only
/// from the level of the first release whose schema has all of it. If this fails, name the feature in `needs()`.
class ReleasedSchemaTest {
    private final Map<String, Integer> released = LogSchema.released();
    private final int unreleasedLevel = Collections.max(released.values()) + 1;

    /// @param path the elements that lead to the addition
    private record Addition(String path, Object value) {}

    ReleasedSchemaTest() throws IOException {}

    @Test
    void everyReleasedFieldAndValueRemains() {
        var removed = new TreeSet<>(released.keySet());
        removed.removeAll(LogSchema.declared(EntryProto.Entry.getDescriptor(), StateProto.Snapshot.getDescriptor()));
        assertThat(removed).isEmpty();
    }

    /// No `needs()` can hold these back.
    @Test
    void theFieldsAroundTheProposalsAreThoseOfTheFirstRelease() {
        var around = LogSchema.declared(EntryProto.Entry.getDescriptor());
        around.removeAll(LogSchema.declared(EntryProto.Proposal.getDescriptor()));
        assertThat(around).isNotEmpty().allMatch(element -> level(element) == Feature.FIRST);
    }

    @Test
    void aProposalIsAdmittedFromTheFirstLevelThatCanReadIt() {
        proposals().forEach(proposal -> check("a generated proposal", proposal));
    }

    /// In a proposal with several new fields, the check of one would hide that another has none.
    @Test
    void eachAdditionToTheSchemaNeedsItsLevelOnItsOwn() {
        var found = new TreeSet<String>();
        var checked = new TreeSet<String>();
        proposals().flatMap(proposal -> additions(proposal, Feature.FIRST).stream())
                .forEach(addition -> {
                    found.add(addition.path());
                    if (addition.value() instanceof EntryProto.Proposal message && isWellFormed(message)) {
                        check(addition.path(), message);
                        checked.add(addition.path());
                    }
                });
        assertThat(checked).as("additions that could be tried on their own").isNotEmpty().containsAll(found);
    }

    /// The schema cannot show this: earlier releases parse such a unit, but decide otherwise.
    @ParameterizedTest
    @CsvSource({"job.service, 2", "job.timer, 4", "job.path, 4", "job.socket, 4"})
    void theTypeOfAUnitNeedsItsLevel(String unit, int level) {
        var resource = new ResourceSpec(new ResourceName("job"), List.of(), ResourcePolicy.DEFAULT,
                new ResourceKind.SystemdUnit(unit));
        var spec = new GroupSpec(List.of(), List.of(), GroupSpec.FailoverPolicy.DEFAULT, List.of(resource), "");
        var create = new Command.CreateGroup(new GroupName("jobs"), spec, Sorted.empty(), Group.Desired.ONLINE);
        assertThat(admittedFrom(Proposal.of(create))).isEqualTo(level);
    }

    /// Earlier releases parse such a name, but their decoder refuses it as it does any invalid name.
    @Test
    void theNameOfACopyNeedsLevelFourInEveryField() {
        var tried = new HashSet<String>();
        var checked = new ArrayList<String>();
        proposals().forEach(proposal -> forEachText(proposal, 3, "", message -> message, (path, withText) -> {
            if (!tried.contains(path) && isWellFormed((EntryProto.Proposal) withText.apply("db"))) {
                tried.add(path);
                var withCopy = (EntryProto.Proposal) withText.apply("db@n1");
                if (isWellFormed(withCopy) && !isWellFormed((EntryProto.Proposal) withText.apply("db@@n1"))) {
                    assertThat(admittedFrom(EntryCodec.decode(withCopy))).as(path).isEqualTo(4);
                    checked.add(path);
                }
            }
        }));
        assertThat(checked).contains("/target/group", "/command/take_offline/group",
                "/command/update_group/spec/requires/online_group");
    }

    /// Visits each text of the level, with a function that returns the reduced outer message with another text there.
    private void forEachText(Message message, int level, String path, Function<Message, Message> outer,
            BiConsumer<String, Function<Object, Message>> visitor) {
        LogSchema.forEachValue(message, (field, value) -> {
            if (level(LogSchema.element(field, value)) > level) {
                return;
            }
            Function<Object, Message> with = other -> outer
                    .apply(put(reduced(message, level).clearField(field), field, other).build());
            if (value instanceof Message nested) {
                forEachText(nested, level, path + "/" + field.getName(), with::apply, visitor);
            } else if (value instanceof String) {
                visitor.accept(path + "/" + field.getName(), with);
            }
        });
    }

    /// `RaiseLevel` is exempt, because the leader first asks every node for its level.
    private static Stream<EntryProto.Proposal> proposals() {
        return SampleProposals.GENERATED.messages().stream().filter(each -> !each.getCommand().hasRaiseLevel());
    }

    private void check(String what, EntryProto.Proposal message) {
        int readableFrom = LogSchema.used(message).stream().mapToInt(this::level).max().orElseThrow();
        assertThat(admittedFrom(EntryCodec.decode(message))).as("the first level that admits %s:%n%s", what, message)
                .isEqualTo(readableFrom);
    }

    private static int admittedFrom(Proposal proposal) {
        return IntStream.rangeClosed(Feature.FIRST, Feature.NEWEST)
                .filter(level -> Cluster.early(State.EMPTY.atLevel(level), proposal).isEmpty()).findFirst()
                .orElseThrow();
    }

    private int level(String element) {
        return released.getOrDefault(element, unreleasedLevel);
    }

    /// For each element that is newer than the fields around it: the message with that one, and no other such element.
    private List<Addition> additions(Message message, int level) {
        var additions = new ArrayList<Addition>();
        LogSchema.forEachValue(message, (field, value) -> {
            var element = LogSchema.element(field, value);
            int own = Math.max(level, level(element));
            var inner = new ArrayList<>(value instanceof Message nested ? additions(nested, own) : List.of());
            if (own > level) {
                inner.add(new Addition("", value instanceof Message nested ? reduced(nested, own).build() : value));
            }
            inner.forEach(each -> additions.add(new Addition("/" + element + each.path(),
                    put(reduced(message, level), field, each.value()).build())));
        });
        return additions;
    }

    /// Without the elements of higher levels, and without lists of messages.
    private Message.Builder reduced(Message message, int level) {
        var out = message.newBuilderForType();
        LogSchema.forEachValue(message, (field, value) -> {
            if (!(field.isRepeated() && value instanceof Message) && level(LogSchema.element(field, value)) <= level) {
                put(out, field, value instanceof Message nested ? reduced(nested, level).build() : value);
            }
        });
        return out;
    }

    private static Message.Builder put(Message.Builder out, FieldDescriptor field, Object value) {
        return field.isRepeated() ? out.addRepeatedField(field, value) : out.setField(field, value);
    }

    /// The reduction may have removed something required, such as a new type of resource.
    private static boolean isWellFormed(EntryProto.Proposal message) {
        try {
            return EntryCodec.encode(EntryCodec.decode(message)).equals(message);
        } catch (CodecException _) {
            return false;
        }
    }
}
