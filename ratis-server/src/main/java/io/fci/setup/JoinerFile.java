package io.fci.setup;

import static io.fci.config.NodeFileEditor.quoted;

import io.fci.config.NodeConfig.Ports;
import io.fci.config.NodeFileEditor;
import io.fci.guard.protocol.Profile;
import io.fci.proto.journal.JoinProto.JoinInvitation;
import io.fci.proto.journal.JoinProto.JoinSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Writes the cluster's settings into the node file of a machine that joins. Its own earlier settings stay.
final class JoinerFile {
    private JoinerFile() {}

    static void describe(NodeFileEditor file, JoinInvitation invitation, JoinSettings cluster, List<String> addresses,
            SetupOptions options) throws IOException {
        // A machine that was a node before opens no new port, and keeps the one that it had.
        var http = options.httpPort(file.value("ports", "http").or(() -> Optional.of(cluster.getHttpPort())
                .filter(port -> port != 0 && !file.has("node")).map(String::valueOf)));
        file.remove("nodes", "peers_at", "cluster_key", "guard_key", "tls", "lease")
                .set("cluster",
                        "{name: " + quoted(cluster.getClusterName()) + ", id: " + invitation.getClusterId() + "}")
                .set("node", quoted(invitation.getNode())).set("address", quoted(addresses.getFirst()));
        setIf(file, addresses.size() > 1, "second_address", quoted(addresses.getLast()));
        setIf(file, invitation.getWitness(), "witness", "true");
        file.set("zone", quoted(cluster.getZone()));
        var ports = new Ports(cluster.getApiPort(), cluster.getRaftPort(), cluster.getLeasePort(),
                cluster.getDnsPort());
        var entries = new ArrayList<String>();
        if (!ports.equals(Ports.DEFAULT)) {
            entries.add("api: " + ports.api() + ", raft: " + ports.raft() + ", lease: " + ports.lease() + ", dns: "
                    + ports.dnsText());
        }
        http.ifPresent(port -> entries.add("http: " + port));
        setIf(file, !entries.isEmpty(), "ports", "{" + String.join(", ", entries) + "}");
        file.set("profile", quoted(options.text("--profile").orElse(cluster.getProfile())));
        var profile = new Profile(cluster.getProfile(), cluster.getRenewMillis(), cluster.getLeaseMillis(),
                cluster.getReactionMillis());
        setIf(file, !options.has("--profile") && !Profile.ofWord(profile.name()).equals(Optional.of(profile)), "lease",
                "{renew_ms: " + profile.renewMillis() + ", lease_ms: " + profile.leaseMillis() + ", reaction_ms: "
                        + profile.reactionMillis() + "}");
        setIf(file, cluster.getInternalNetworksCount() > 0, "internal_networks", cluster.getInternalNetworksList()
                .stream().map(NodeFileEditor::quoted).collect(Collectors.joining(", ", "[", "]")));
        setIf(file, cluster.getInsecure(), "insecure", "true");
        setIf(file, cluster.getDemoLoopback(), "demo_loopback", "true");
        if (invitation.getWitness()) {
            file.remove("self_fence", "self_fence_confirmed", "watchdog", "dns_listen", "dns_update");
        }
        options.describeMachine(file);
    }

    private static void setIf(NodeFileEditor file, boolean present, String key, String yaml) {
        if (present) {
            file.set(key, yaml);
        } else {
            file.remove(key);
        }
    }
}
