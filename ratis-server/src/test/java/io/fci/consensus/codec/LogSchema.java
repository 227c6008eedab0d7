package io.fci.consensus.codec;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.fci.core.command.UpdateMask;
import io.fci.core.state.ClusterSetting;
import io.fci.core.state.Copy;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyReport;
import io.fci.core.state.CopyStanding;
import io.fci.core.state.Event;
import io.fci.core.state.Feature;
import io.fci.core.state.FinalPosition;
import io.fci.core.state.GroupRequirement;
import io.fci.core.state.Interruption;
import io.fci.core.state.LocalState;
import io.fci.core.state.LossReason;
import io.fci.core.state.NodeWarning;
import io.fci.core.state.RequirementState;
import io.fci.core.state.StopReason;
import io.fci.proto.journal.EntryProto;
import io.fci.proto.journal.StateProto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Names the elements of entries and snapshots: each field, and each value of an enumerated field.
public final class LogSchema {
    /// Each line has an element and the level of the first release that could read it.
    private static final Path RELEASED = Path.of("src/test/resources/golden/schema.txt");

    /// The string fields whose decoder refuses a name that it does not know.
    private static final Map<String, List<String>> NAMES = Map.ofEntries(
            names("Conditions.Warning.kind", NodeWarning.Kind.values()),
            names("CopyReport.faults", CopyFacts.Fault.values()),
            names("CopyReport.persistence", FinalPosition.Persistence.values()),
            names("CopyReport.phase", CopyReport.Phase.values()),
            names("CopyReport.volume",
                    new CopyReport.Volume[]{CopyReport.Volume.STALLED, CopyReport.Volume.FAILS,
                            CopyReport.Volume.FULL}),
            names("Dead.reason", LossReason.values()),
            names("EpochState.obstacle", StopReason.values()),
            names("FinalPosition.persistence", FinalPosition.Persistence.values()),
            names("GuardStop.reason", LossReason.values()),
            names("GuardStop.stop_reason", StopReason.values()),
            names("NotificationSpec.min_severity", Event.Severity.values()),
            names("Proposal.discard", LocalState.Kind.values()),
            names("Replicated.Postgresql.discard", LocalState.Kind.values()),
            names("Replication.Copy.membership", Copy.Membership.values()),
            names("Replication.restart", io.fci.core.state.Replication.Restart.values()),
            names("Replication.Standing.level", CopyStanding.Level.values()),
            names("ReportSuspension.reason", LossReason.values()),
            names("ReportSuspensionObstacle.obstacle", StopReason.values()),
            names("ReportUnattended.reason", LossReason.values()),
            names("Requirement.where", GroupRequirement.Where.values()),
            names("RequirementState.DeferredStart.awaits", RequirementState.Awaits.values()),
            names("SuspensionState.Interruption.kind", Interruption.Kind.values()),
            names("SuspensionState.Interruption.reason", LossReason.values()),
            names("SuspensionState.ReportId.kind", Interruption.Kind.values()),
            names("Teardown.reason", LossReason.values()),
            names("Unattended.reason", LossReason.values()),
            names("UpdateGroup.Mask.parts", UpdateMask.Part.values()),
            Map.entry("Settings.Value.key", Stream.of(ClusterSetting.values()).map(ClusterSetting::key).toList()));

    private static final Map<FieldDescriptor, Field> FIELDS = new ConcurrentHashMap<>();

    private record Field(String element, List<String> names) {}

    private LogSchema() {}

    private static Map.Entry<String, List<String>> names(String field, Enum<?>[] constants) {
        var storedAsAbsent = Set.<Enum<?>>of(LossReason.UNKNOWN, GroupRequirement.Where.ANYWHERE,
                RequirementState.Awaits.REQUIREMENTS);
        return Map.entry(field,
                Stream.of(constants).filter(each -> !storedAsAbsent.contains(each)).map(Enum::name).toList());
    }

    /// The level of each element that a release has.
    public static Map<String, Integer> released() throws IOException {
        return Files.readAllLines(RELEASED).stream().map(line -> line.split(" ", 2))
                .collect(Collectors.toMap(parts -> parts[1], parts -> Integer.valueOf(parts[0])));
    }

    /// Records the elements that are new at the newest level.
    public static void freeze() throws IOException {
        var added = declared(EntryProto.Entry.getDescriptor(), StateProto.Snapshot.getDescriptor());
        added.removeAll(released().keySet());
        Files.write(RELEASED, added.stream().map(element -> Feature.NEWEST + " " + element).toList(),
                StandardOpenOption.APPEND);
    }

    /// The elements that messages of these types can have, at any depth.
    public static SortedSet<String> declared(Descriptor... types) {
        var elements = new TreeSet<String>();
        Stream.of(types).flatMap(type -> type.getFields().stream()).forEach(field -> declare(field, elements));
        return elements;
    }

    private static void declare(FieldDescriptor field, Set<String> elements) {
        if (!elements.add(element(field))) {
            return;
        }
        if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            field.getMessageType().getFields().forEach(nested -> declare(nested, elements));
        } else if (field.getType() == FieldDescriptor.Type.ENUM) {
            field.getEnumType().getValues().forEach(value -> elements.add(element(field, value)));
        }
        describe(field).names().forEach(value -> elements.add(element(field, value)));
    }

    /// Entries share the message `User` with the state, where the rules add these fields.
    public static boolean isOnlyInSnapshots(String element) {
        return Stream.of("User.added_by=", "User.added_millis=", "User.revoked_revision=")
                .anyMatch(element::startsWith);
    }

    /// The elements that the message has, at any depth.
    public static Set<String> used(Message message) {
        var elements = new HashSet<String>();
        walk(message, (field, value) -> {
            elements.add(element(field));
            elements.add(element(field, value));
        });
        return elements;
    }

    static void walk(Message message, BiConsumer<FieldDescriptor, Object> visitor) {
        forEachValue(message, (field, value) -> {
            visitor.accept(field, value);
            if (value instanceof Message nested) {
                walk(nested, visitor);
            }
        });
    }

    static void forEachValue(Message message, BiConsumer<FieldDescriptor, Object> visitor) {
        message.getAllFields().forEach((field, value) -> (value instanceof List<?> list ? list : List.of(value))
                .forEach(each -> visitor.accept(field, each)));
    }

    /// The field itself unless it is enumerated. The zero of an enum is as old as its field.
    static String element(FieldDescriptor field, Object value) {
        if (value instanceof EnumValueDescriptor constant && constant.getNumber() != 0) {
            return element(field) + " " + constant.getName() + "=" + constant.getNumber();
        }
        return holdsNames(field) ? element(field) + " " + value : element(field);
    }

    static boolean holdsNames(FieldDescriptor field) {
        return !describe(field).names().isEmpty();
    }

    private static String element(FieldDescriptor field) {
        return describe(field).element();
    }

    private static Field describe(FieldDescriptor field) {
        return FIELDS.computeIfAbsent(field, _ -> {
            var name = field.getFullName().substring(field.getFile().getPackage().length() + 1);
            return new Field(name + "=" + field.getNumber(), NAMES.getOrDefault(name, List.of()));
        });
    }
}
