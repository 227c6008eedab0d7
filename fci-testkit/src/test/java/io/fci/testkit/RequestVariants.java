package io.fci.testkit;

import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.fci.v1.Group;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/// Derives requests from the API's descriptors, so that a new field is covered without a change here.
final class RequestVariants {
    /// Valid values for the other fields of a message. Without them, a request would be refused earlier.
    private static final Map<String, String> VALID = Map.ofEntries(Map.entry("Group", "name: 'new' spec {}"),
            Map.entry("Node", "name: 'n1'"), Map.entry("Resource", "id: 'r' process {command: '/bin/true'}"),
            Map.entry("Process", "command: '/bin/true'"), Map.entry("Exec", "command: '/bin/true'"),
            Map.entry("Tcp", "port: 80"), Map.entry("Http", "port: 80"), Map.entry("Grpc", "port: 80"),
            Map.entry("Requirement", "link: 'eth0'"), Map.entry("IpAddress", "address: '192.0.2.9/24'"),
            Map.entry("NetworkName", "fqdn: 'a.fci.test'"), Map.entry("Ocf", "agent: 'heartbeat:Dummy'"),
            Map.entry("FileSystem", "device: '/dev/sdb' directory: '/srv/a' type: 'ext4'"),
            Map.entry("Postgresql", "cluster: '15/main'"),
            Map.entry("Replicated", "driver: '/bin/true' process {command: '/bin/true'}"),
            Map.entry("FencingDevice", "id: 'a' agent: 'fence_dummy'"),
            Map.entry("NotificationSpec", "command: '/bin/true'"));
    /// The server ignores them.
    private static final Set<String> OUTPUT_FIELDS = Set.of("status");

    private RequestVariants() {}

    static List<Descriptors.MethodDescriptor> methods() throws IOException {
        var files = new ArrayList<Descriptors.FileDescriptor>();
        try (var in = Group.class.getResourceAsStream("/fci/v1/descriptors.pb")) {
            for (var file : DescriptorProtos.FileDescriptorSet.parseFrom(in).getFileList()) {
                if (file.getPackage().equals("fci.v1")) {
                    files.add((Descriptors.FileDescriptor) Class
                            .forName("io.fci.v1." + file.getOptions().getJavaOuterClassname())
                            .getMethod("getDescriptor").invoke(null));
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        return files.stream().flatMap(file -> file.getServices().stream())
                .flatMap(service -> service.getMethods().stream())
                .toList();
    }

    /// @param action gets the path of each string field, and a request that has the text there
    static void forEach(Descriptors.MethodDescriptor method, String text, BiConsumer<String, Message> action) {
        var type = method.getInputType();
        var request = DynamicMessage.newBuilder(type);
        Map.of("validate_only", true, "name", method.getService().getName().startsWith("Node") ? "n1" : "orders")
                .forEach((name, value) -> Optional.ofNullable(type.findFieldByName(name))
                        .ifPresent(field -> request.setField(field, value)));
        vary(request.build(), text, action);
    }

    private static void vary(Message base, String text, BiConsumer<String, Message> action) {
        for (var field : base.getDescriptorForType().getFields()) {
            BiConsumer<String, Object> set = (path, value) -> {
                var varied = base.toBuilder().setField(field, field.isRepeated() ? List.of(value) : value);
                if (path.matches("\\.(postgresql|replicated)\\..*")) {
                    merge("replication {data_from: 'n1'}", varied);
                }
                action.accept("." + field.getName() + path, varied.build());
            };
            if (field.getType() == Descriptors.FieldDescriptor.Type.STRING) {
                set.accept("", text);
            } else if (field.getType() == Descriptors.FieldDescriptor.Type.MESSAGE
                    && !OUTPUT_FIELDS.contains(field.getName())) {
                var inner = DynamicMessage.newBuilder(field.getMessageType());
                merge(field.isMapField() ? "key: 'core'" : VALID.getOrDefault(field.getMessageType().getName(), ""),
                        inner);
                vary(inner.build(), text, set::accept);
            }
        }
    }

    private static void merge(String text, Message.Builder message) {
        try {
            TextFormat.merge(text, message);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
