package io.fci.cli.file;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.fci.v1.FailbackPolicy;
import io.fci.v1.FailoverPolicy;
import io.fci.v1.FileSystem;
import io.fci.v1.Group;
import io.fci.v1.GroupSpec;
import io.fci.v1.HealthCheck;
import io.fci.v1.IpAddress;
import io.fci.v1.Ipv6TunnelAddress;
import io.fci.v1.NetworkName;
import io.fci.v1.Ocf;
import io.fci.v1.Postgresql;
import io.fci.v1.Process;
import io.fci.v1.Replication;
import io.fci.v1.Requirement;
import io.fci.v1.Resource;
import io.fci.v1.ResourcePolicy;
import io.fci.v1.SafetyPolicy;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The API's documented defaults, for writing short files without a server.
/// `ApplyPropertiesTest` compares them with the server's.
final class GroupDefaults {
    private static final ResourcePolicy POLICY = ResourcePolicy.newBuilder()
            .setOnFailure(ResourcePolicy.OnFailure.ON_FAILURE_RESTART_THEN_FAILOVER).setMaxRestarts(1)
            .setPeriod(Durations.fromMinutes(15)).setRestartDelay(Durations.ZERO)
            .setShallowInterval(Durations.fromSeconds(5)).setStartTimeout(Durations.fromSeconds(60))
            .setStopTimeout(Durations.fromSeconds(60)).setRetryPeriod(Durations.fromMinutes(15)).build();

    private static final Map<Descriptor, Message> BY_TYPE = Stream.<Message.Builder>of(
            GroupSpec.newBuilder().setDesiredState(GroupSpec.DesiredState.DESIRED_STATE_ONLINE).setPriority(500),
            FailoverPolicy.newBuilder().setPeriod(Durations.fromHours(6)),
            FailbackPolicy.newBuilder().setMode(FailbackPolicy.Mode.MODE_NEVER).setTimeZone("UTC")
                    .setStableFor(Durations.fromMinutes(5)),
            SafetyPolicy.newBuilder().setTakeover(SafetyPolicy.Takeover.TAKEOVER_LEASE),
            Requirement.newBuilder().setInterval(Durations.fromSeconds(1)).setTimeout(Durations.fromSeconds(3))
                    .setFailures(3).setPasses(2),
            POLICY.toBuilder(),
            HealthCheck.newBuilder().setTimeout(Durations.fromSeconds(3)).setFailures(3).setGrace(Durations.ZERO),
            HealthCheck.Http.newBuilder().setPath("/"),
            IpAddress.newBuilder().setAnnounceCount(5).setAnnounceInterval(Durations.fromMillis(50))
                    .setConflictCheck(true).setResetConnections(true),
            Ipv6TunnelAddress.newBuilder().setResetConnections(true),
            NetworkName.newBuilder().setTtl(Durations.fromSeconds(5)),
            Process.newBuilder().setStopSignal("SIGTERM"),
            Replication.newBuilder().setStandbyTimeout(Durations.fromSeconds(2)),
            Postgresql.newBuilder().setUser("postgres"),
            Ocf.newBuilder().setMonitorTimeout(Durations.fromSeconds(30)),
            FileSystem.newBuilder().setFsck(FileSystem.Fsck.FSCK_REPAIR))
            .collect(Collectors.toUnmodifiableMap(Message.Builder::getDescriptorForType, Message.Builder::build));

    private GroupDefaults() {}

    /// The group without defaults, and without the fields that only the server sets.
    static Group removedFrom(Group group) {
        var bare = group.toBuilder().clearMeta().clearStatus();
        bare.getSpecBuilder().getResourcesBuilderList().forEach(GroupDefaults::removeDerived);
        return bare.setSpec((GroupSpec) stripped(bare.getSpec())).build();
    }

    private static void removeDerived(Resource.Builder resource) {
        var policy = resource.getPolicy().hasShallowInterval() ? resource.getPolicy() : POLICY;
        for (var check : resource.getChecksBuilderList()) {
            if (check.getInterval().equals(policy.getShallowInterval())) {
                check.clearInterval();
            }
        }
        if (resource.hasIpv6TunnelAddress()) {
            resource.getIpv6TunnelAddressBuilder().clearAddress();
        }
    }

    private static Message stripped(Message message) {
        var defaults = BY_TYPE.getOrDefault(message.getDescriptorForType(), message.getDefaultInstanceForType())
                .getAllFields();
        var result = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (value.equals(defaults.get(field))) {
                result.clearField(field);
            } else if (isNested(field) && value instanceof List<?> list) {
                result.setField(field, list.stream().map(each -> stripped((Message) each)).toList());
            } else if (isNested(field)) {
                var inner = stripped((Message) value);
                // An empty member of a oneof still selects the type.
                if (inner.getAllFields().isEmpty() && field.getRealContainingOneof() == null) {
                    result.clearField(field);
                } else {
                    result.setField(field, inner);
                }
            }
        });
        return result.build();
    }

    static boolean isNested(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField()
                && field.getMessageType().getFullName().startsWith("fci.");
    }
}
