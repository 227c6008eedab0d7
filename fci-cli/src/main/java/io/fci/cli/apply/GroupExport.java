package io.fci.cli.apply;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import io.fci.cli.file.GroupYaml;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.GroupSecrets;
import io.fci.cli.output.ShortNames;
import io.fci.cli.output.Terminal;
import io.fci.v1.Group;
import java.util.Collection;
import java.util.List;

/// Writes groups as one YAML stream. It writes nothing if applying the result would lose a value.
public final class GroupExport {
    private GroupExport() {}

    public static ExitCode print(List<Group> groups, boolean hideSecrets, Terminal terminal) {
        for (var group : groups) {
            var name = ShortNames.of(group.getName());
            if (SensitiveFields.isRedacted(group)) {
                terminal.error("group '" + name + "' has values that only role ADMIN can read; nothing was exported");
                return ExitCode.DENIED;
            }
            if (hasUnknownFields(group.getSpec())) {
                terminal.error("group '" + name + "' has settings of a newer release; upgrade fci to export it");
                return ExitCode.PRECONDITION;
            }
        }
        // Every document has a marker, so that exports can be concatenated.
        groups.forEach(group -> terminal.out()
                .print("---\n" + GroupYaml.write(hideSecrets ? GroupSecrets.hidden(group) : group)));
        if (terminal.broken()) {
            terminal.error("the output could not be written completely");
            return ExitCode.OTHER;
        }
        if (groups.isEmpty()) {
            terminal.note("no groups");
        } else if (groups.stream().anyMatch(group -> !GroupSecrets.hidden(group).equals(group))) {
            terminal.note(hideSecrets
                    ? "warning: secrets were replaced by references that only this cluster can resolve"
                    : "warning: the output contains secrets; --hide-secrets replaces them by references");
        }
        return ExitCode.OK;
    }

    private static boolean hasUnknownFields(Object value) {
        return switch (value) {
            case Message message -> !message.getUnknownFields().asMap().isEmpty()
                    || hasUnknownFields(message.getAllFields().values());
            case Collection<?> values -> values.stream().anyMatch(GroupExport::hasUnknownFields);
            case EnumValueDescriptor choice -> choice.getIndex() < 0;
            default -> false;
        };
    }
}
