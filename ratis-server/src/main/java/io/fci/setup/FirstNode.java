package io.fci.setup;

import static io.fci.config.NodeFileEditor.quoted;

import io.fci.config.NodeConfig;
import io.fci.config.NodeFileEditor;
import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.core.state.Names;
import io.fci.core.state.NodeKeys;
import io.fci.guard.crypto.GuardKey;
import io.fci.guard.crypto.KeyException;
import io.fci.guard.protocol.Profile;
import io.fci.setup.ca.CertificateAuthority;
import io.fci.setup.ca.KeyPairs;
import io.fci.setup.ca.PemText;
import io.fci.setup.machine.AddressChoice;
import io.fci.setup.machine.NodeInstallation;
import io.fci.setup.machine.NodeLayout;
import io.fci.setup.machine.SetupFailure;
import io.fci.setup.machine.SetupFailure.Kind;
import io.fci.transport.tls.PeerIdentity;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The staged files of the machine on which a new or restored cluster begins: its node file, its keys and a new CA.
record FirstNode(NodeFileEditor file, NodeConfig config, NodeKeys keys) {
    private static final String NAME_RULE = "1 to 63 characters a-z, 0-9 and '-', beginning with a letter";

    /// No node has seen the keys of an interrupted attempt, so they are simply made again.
    static FirstNode stage(SetupOptions options, String clusterId, NodeInstallation installation, Instant now)
            throws SetupFailure, IOException, CannotStart, KeyException {
        boolean tls = !options.has("--insecure");
        var file = draft(options, clusterId);
        var keys = KeyPairs.generate();
        if (tls) {
            installation.stage(NodeLayout.KEY, PemText.of(keys.getPrivate()));
            installation.stage(NodeLayout.CA, "");
        }
        var config = installation.validate(file, tls);
        installation.requireUsable(config, false);
        if (!tls) {
            return new FirstNode(file, config, new NodeKeys("", false, ""));
        }
        var authority = CertificateAuthority.create(config.clusterName(), now);
        installation.stage(NodeLayout.CA, PemText.of(authority.certificate()));
        installation.stage(NodeLayout.CA_KEY, authority.keyText());
        installation.stage(NodeLayout.CERTIFICATE,
                PemText.of(
                        authority.issue(config.node(), keys.getPublic(), config.addresses(), Optional.empty(), now)));
        return new FirstNode(file, config, new NodeKeys(PeerIdentity.fingerprintOf(keys.getPublic()), true,
                GuardKey.readOrCreate(installation.staging().guardKey()).publicKey()));
    }

    private static NodeFileEditor draft(SetupOptions options, String clusterId) throws SetupFailure, IOException {
        var name = options.text("--name").orElse(SetupOptions.hostName().split("\\.")[0].toLowerCase(Locale.ROOT));
        var cluster = options.text("--cluster-name").orElse("fci");
        if (!Names.isLabel(name) || (name.equals("localhost") && !options.has("--name"))) {
            throw Kind.INVALID
                    .because("'" + Names.abbreviate(name) + "' cannot name a node; give --name with " + NAME_RULE);
        }
        if (!Names.isLabel(cluster)) {
            throw Kind.INVALID.because("--cluster-name must have " + NAME_RULE);
        }
        var given = options.address("--address");
        var address = given.isPresent() ? given.get() : AddressChoice.obvious();
        var file = new NodeFileEditor().set("cluster", "{name: " + quoted(cluster) + ", id: " + clusterId + "}")
                .set("node", quoted(name)).set("address", quoted(address.getHostAddress()));
        options.address("--second-address")
                .ifPresent(second -> file.set("second_address", quoted(second.getHostAddress())));
        file.set("zone", quoted(options.text("--zone").orElse(cluster + ".internal")));
        file.set("profile", quoted(options.text("--profile").orElse(Profile.VM.name())));
        var ports = new ArrayList<>(Stream.of("api", "raft", "lease", "dns")
                .flatMap(port -> options.text("--" + port + "-port").map(number -> port + ": " + number).stream())
                .toList());
        var unusedDefault = Optional.of(Integer.toString(NodeConfig.Ports.USUAL_HTTP))
                .filter(http -> ports.stream().noneMatch(port -> port.endsWith(": " + http)));
        options.httpPort(unusedDefault).ifPresent(http -> ports.add("http: " + http));
        if (!ports.isEmpty()) {
            file.set("ports", "{" + String.join(", ", ports) + "}");
        }
        options.describeMachine(file);
        return options.has("--insecure") ? file.set("insecure", "true") : file;
    }
}
