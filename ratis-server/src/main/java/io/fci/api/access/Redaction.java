package io.fci.api.access;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.fci.core.state.Access.Role;
import io.fci.core.wording.CredentialText;
import io.fci.v1.CustomResource;
import io.fci.v1.FencingDevice;
import io.fci.v1.FileSystem;
import io.fci.v1.Group;
import io.fci.v1.HealthCheck;
import io.fci.v1.Node;
import io.fci.v1.NotificationSpec;
import io.fci.v1.Ocf;
import io.fci.v1.Postgresql;
import io.fci.v1.Process;
import io.fci.v1.Replicated;
import io.fci.v1.Requirement;
import io.fci.v1.RequirementStatus;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Removes from any response what a role may not read. It goes by message type, so a new RPC that returns a group or a
/// node is covered. Values are hidden whatever their name, because a URL or an argument can hold a password too.
public final class Redaction {
    public static final String MARK = CredentialText.MARK;

    private static final Set<Descriptor> WITH_SECRETS = Set.of(Process.getDescriptor(), Replicated.getDescriptor(),
            Postgresql.getDescriptor(), Ocf.getDescriptor(),
            FileSystem.getDescriptor(), HealthCheck.Exec.getDescriptor(), HealthCheck.Http.getDescriptor(),
            FencingDevice.getDescriptor(), CustomResource.getDescriptor(), NotificationSpec.getDescriptor(),
            Requirement.Exec.getDescriptor(), RequirementStatus.Result.getDescriptor());
    /// The fields of each type that lead to one with secrets.
    private static final Map<Descriptor, List<FieldDescriptor>> PATHS = new ConcurrentHashMap<>();

    private Redaction() {}

    public static Message forRole(Role role, Message message) {
        return switch (role) {
            case ADMIN -> message;
            case OPERATOR, VIEWER -> QuotedText.masked(withoutSecrets(message));
            case RESOLVER -> QuotedText.masked(forResolver(message));
        };
    }

    private static Message forResolver(Message message) {
        return switch (message) {
            case Group group -> ResolverView.of(group);
            case Node node -> ResolverView.of(node);
            default -> WITH_SECRETS.contains(message.getDescriptorForType())
                    ? withoutSecrets(message)
                    : withChildren(message, Redaction::forResolver);
        };
    }

    /// Hides the secrets of definitions, but not those that explanations quote.
    public static Message withoutSecrets(Message message) {
        return switch (message) {
            case Process process -> process.toBuilder().putAllEnvironment(hidden(process.getEnvironmentMap()))
                    .clearCommand().addAllCommand(program(process.getCommandList()))
                    .clearStopCommand().addAllStopCommand(program(process.getStopCommandList())).build();
            case Replicated replicated ->
                replicated.toBuilder().setProcess((Process) withoutSecrets(replicated.getProcess()))
                        .clearDriver().addAllDriver(program(replicated.getDriverList())).build();
            case Postgresql pg -> pg.toBuilder().putAllParameters(hidden(pg.getParametersMap())).clearHba()
                    .addAllHba(Collections.nCopies(pg.getHbaCount(), MARK)).build();
            case Ocf ocf -> ocf.toBuilder().putAllParameters(hidden(ocf.getParametersMap())).build();
            case CustomResource custom ->
                custom.toBuilder().putAllParameters(hidden(custom.getParametersMap())).build();
            case FileSystem mount -> mount.getOptions().isEmpty() ? mount : mount.toBuilder().setOptions(MARK).build();
            case HealthCheck.Exec check ->
                check.toBuilder().clearCommand().addAllCommand(program(check.getCommandList())).build();
            case HealthCheck.Http check ->
                check.toBuilder().setPath(check.getPath().replaceFirst("\\?.*", "?" + MARK)).build();
            case Requirement.Exec check ->
                check.toBuilder().clearCommand().addAllCommand(program(check.getCommandList())).build();
            case RequirementStatus.Result result -> result.toBuilder().clearOutput().build();
            case FencingDevice device -> device.toBuilder().putAllParameters(hidden(device.getParametersMap())).build();
            case NotificationSpec spec -> spec.toBuilder().setWebhookUrl(spec.getWebhookUrl().isEmpty() ? "" : MARK)
                    .clearCommand().addAllCommand(program(spec.getCommandList())).build();
            default -> withChildren(message, Redaction::withoutSecrets);
        };
    }

    /// Whether a response has a value that only an administrator may read.
    static boolean hasSecrets(Message message) {
        return WITH_SECRETS.contains(message.getDescriptorForType())
                ? !withoutSecrets(message).equals(message)
                : paths(message).stream()
                        .anyMatch(field -> children(message, field).stream().anyMatch(Redaction::hasSecrets));
    }

    private static Map<String, String> hidden(Map<String, String> values) {
        return values.keySet().stream().collect(Collectors.toMap(name -> name, _ -> MARK));
    }

    private static List<String> program(List<String> command) {
        return command.size() <= 1 ? command : List.of(command.getFirst(), MARK);
    }

    /// Whether a request has a value that came from a redacted response.
    static boolean isIn(Message message) {
        return switch (message) {
            case Process process -> process.getEnvironmentMap().containsValue(MARK)
                    || process.getCommandList().contains(MARK) || process.getStopCommandList().contains(MARK);
            case Replicated replicated -> isIn(replicated.getProcess()) || replicated.getDriverList().contains(MARK);
            case Postgresql pg -> pg.getParametersMap().containsValue(MARK) || pg.getHbaList().contains(MARK);
            case Ocf ocf -> ocf.getParametersMap().containsValue(MARK);
            case CustomResource custom -> custom.getParametersMap().containsValue(MARK);
            case FileSystem mount -> mount.getOptions().contains(MARK);
            case HealthCheck.Exec check -> check.getCommandList().contains(MARK);
            case Requirement.Exec check -> check.getCommandList().contains(MARK);
            case HealthCheck.Http check -> check.getPath().contains(MARK);
            case FencingDevice device -> device.getParametersMap().containsValue(MARK);
            case NotificationSpec spec -> spec.getWebhookUrl().contains(MARK) || spec.getCommandList().contains(MARK);
            default -> paths(message).stream().flatMap(field -> children(message, field).stream())
                    .anyMatch(Redaction::isIn);
        };
    }

    private static Message withChildren(Message message, UnaryOperator<Message> change) {
        var fields = paths(message);
        if (fields.isEmpty()) {
            return message;
        }
        var result = message.toBuilder();
        for (var field : fields) {
            var changed = children(message, field).stream().map(change).toList();
            if (!changed.isEmpty()) {
                result.setField(field, field.isRepeated() ? changed : changed.getFirst());
            }
        }
        return result.build();
    }

    private static List<Message> children(Message message, FieldDescriptor field) {
        if (field.isRepeated()) {
            return ((List<?>) message.getField(field)).stream().map(Message.class::cast).toList();
        }
        return message.hasField(field) ? List.of((Message) message.getField(field)) : List.of();
    }

    private static List<FieldDescriptor> paths(Message message) {
        return PATHS.computeIfAbsent(message.getDescriptorForType(),
                type -> type.getFields().stream().filter(field -> leadsToSecrets(field, new HashSet<>())).toList());
    }

    private static boolean leadsToSecrets(FieldDescriptor field, Set<Descriptor> seen) {
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE || !seen.add(field.getMessageType())) {
            return false;
        }
        return WITH_SECRETS.contains(field.getMessageType())
                || field.getMessageType().getFields().stream().anyMatch(inner -> leadsToSecrets(inner, seen));
    }
}
