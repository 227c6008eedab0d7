package io.fci.cli.file;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.fci.v1.GroupSpec;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// Generates `docs/group-fields.md` from the comments of the API's messages, which the schema has.
final class GroupFieldsPage {
    private GroupFieldsPage() {}

    static String text() {
        var definitions = JsonParser.parseString(GroupSchema.json()).getAsJsonObject().getAsJsonObject("definitions");
        var types = new LinkedHashSet<Descriptor>();
        collect(GroupSpec.getDescriptor(), types);
        return """
                <!-- Generated from the comments in proto/src/main/proto/fci/v1. -->

                # Group fields

                A [group file](resources.md#create-a-group) has a `name`, optional `labels`, and a `spec` with the
                fields of [GroupSpec](#groupspec). [Limits](limits.md#fields) has the sizes.
                """ + types.stream().map(type -> section(type, definitions.getAsJsonObject(type.getFullName())))
                .collect(Collectors.joining());
    }

    private static void collect(Descriptor type, Set<Descriptor> types) {
        if (types.add(type)) {
            type.getFields().stream().filter(field -> isListed(field) && GroupDefaults.isNested(field))
                    .forEach(field -> collect(field.getMessageType(), types));
        }
    }

    /// The server refuses every custom type.
    private static boolean isListed(FieldDescriptor field) {
        return !field.getName().equals("custom");
    }

    private static String section(Descriptor type, JsonObject definition) {
        var section = new StringBuilder("\n## " + name(type) + "\n\n| Field | Type | Description |\n|---|---|---|\n");
        type.getFields().stream().filter(GroupFieldsPage::isListed).forEach(field -> section.append("| `%s` | %s | %s |"
                .formatted(field.getName(), type(field), definition.getAsJsonObject("properties")
                        .getAsJsonObject(field.getName()).get("description").getAsString()))
                .append('\n'));
        type.getRealOneofs().forEach(choice -> section.append(choice.getFields().stream()
                .filter(GroupFieldsPage::isListed).map(field -> "`" + field.getName() + "`")
                .collect(Collectors.joining(", ", "\nSet exactly one of ", ".\n"))));
        return section.toString();
    }

    private static String name(Descriptor type) {
        return type.getFullName().substring("fci.v1.".length());
    }

    private static String type(FieldDescriptor field) {
        if (field.isMapField()) {
            return "map";
        }
        return (field.isRepeated() ? "list of " : "") + switch (field.getJavaType()) {
            case MESSAGE -> GroupDefaults.isNested(field) ? link(name(field.getMessageType())) : "duration";
            case ENUM -> field.getEnumType().getValues().stream().skip(1).map(value -> "`" + value.getName() + "`")
                    .collect(Collectors.joining(", "));
            case BOOLEAN -> "boolean";
            case STRING -> "text";
            default -> "number";
        };
    }

    private static String link(String heading) {
        return "[" + heading + "](#" + heading.replace(".", "").toLowerCase(Locale.ROOT) + ")";
    }
}
