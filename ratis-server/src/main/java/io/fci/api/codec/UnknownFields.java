package io.fci.api.codec;

import com.google.protobuf.Message;
import java.util.List;

/// Refuses fields of a later release. Ignoring one would store a specification that the caller did not ask for.
public final class UnknownFields {
    private UnknownFields() {}

    /// @throws Malformed with the path of the first message that has an unknown field
    public static void refuse(String path, Message message) {
        var unknown = message.getUnknownFields().asMap().keySet();
        if (!unknown.isEmpty()) {
            throw Malformed.field(path, path + " has field number " + unknown.iterator().next()
                    + ", which this version does not know; upgrade the cluster, or leave the field out");
        }
        message.getAllFields().forEach((field, value) -> {
            if (value instanceof Message child) {
                refuse(path + "." + field.getName(), child);
            } else if (value instanceof List<?> items && !field.isMapField()) {
                for (int i = 0; i < items.size(); i++) {
                    if (items.get(i) instanceof Message child) {
                        refuse(path + "." + field.getName() + "[" + i + "]", child);
                    }
                }
            }
        });
    }
}
