package io.fci.core.status;

import io.fci.core.state.Dependencies;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.OcfAgent;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.SharedStorage;
import java.util.List;
import java.util.TreeSet;

/// Finds the services of an instance that can run without its name. Releases have accepted such definitions, so they
/// get a warning and not a refusal.
public final class InstanceWarnings {
    public static final String REASON = "SERVICE_WITHOUT_NAME";

    /// Besides those of [SharedStorage], the agents of resource-agents that prepare or monitor a node.
    private static final List<String> SUPPORTING_AGENTS = List.of("AudibleAlarm", "ClusterMon", "Delay", "Dummy",
            "IPaddr", "IPaddr2", "IPsrcaddr", "IPv6addr", "LinuxSCSI", "MailTo", "NodeUtilization", "Route", "SendArp",
            "SysInfo", "VIPArip", "WinPopup", "aliyun-vpc-move-ip", "aws-vpc-move-ip", "aws-vpc-route53", "awseip",
            "awsvip", "azure-lb", "clvm", "dnsupdate", "ethmonitor", "gcp-ilb", "gcp-pd-move", "gcp-vpc-move-ip",
            "gcp-vpc-move-route", "gcp-vpc-move-vip", "iface-bridge", "iface-macvlan", "iface-vlan", "iscsi",
            "lvmlockd", "mpathpersist", "ocivip", "openstack-cinder-volume", "openstack-floating-ip",
            "openstack-virtual-ip", "ovsmonitor", "pingd", "portblock", "scsi2reservation", "sfex", "sg_persist",
            "storage-mon", "symlink");

    private InstanceWarnings() {}

    /// @param spec with valid dependencies
    /// @return one sentence for each such service
    public static List<String> of(GroupSpec spec) {
        var name = spec.resources().stream().filter(each -> each.kind() instanceof ResourceKind.NetworkName)
                .map(ResourceSpec::name).findFirst();
        return name.isEmpty() ? List.of() : without(spec, name.get());
    }

    private static List<String> without(GroupSpec spec, ResourceName name) {
        var dependencies = Dependencies.of(spec.resources());
        var stopped = dependencies.lostWith(new TreeSet<>(List.of(name)));
        return spec.resources().stream().filter(each -> !stopped.contains(each.name()))
                .filter(each -> isService(each)
                        || (mayBeService(each) && !dependencies.providers(name).contains(each.name())))
                .map(each -> "resource '" + each.name() + "' can run while the network name is offline; if clients use"
                        + " it, make it depend on '" + name + "' without an alternative")
                .toList();
    }

    private static boolean isService(ResourceSpec resource) {
        return resource.kind() instanceof ResourceKind.Program program
                && (program.serves() || resource.checks().stream().anyMatch(check -> check.port().isPresent()));
    }

    private static boolean mayBeService(ResourceSpec resource) {
        if (!(resource.kind() instanceof OcfAgent ocf)) {
            return false;
        }
        var type = ocf.agent().substring(ocf.agent().indexOf(':') + 1);
        return !SharedStorage.isStorageAgent(type) && !SUPPORTING_AGENTS.contains(type);
    }
}
