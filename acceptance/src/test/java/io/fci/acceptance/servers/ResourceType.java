package io.fci.acceptance.servers;

import java.util.List;
import java.util.stream.Stream;

/// One row of the conformance suite: a resource of this type, and how an administrator starts and stops the same thing
/// without FCI. Its group has a second resource, a process that depends on it.
///
/// @param takeover `MANUAL` where only a stop action removes the resource, which a lease cannot guarantee
record ResourceType(String group, String takeover, String definition, Footprint footprint, String startByHand,
        String stopByHand) {
    static final String SERVICE = "/bin/sh /packages/conformance/service ";

    static final ResourceType PROCESS = new ResourceType("process", "LEASE",
            "process: {command: [/bin/sh, /packages/conformance/service, process]}",
            Footprint.process(SERVICE + "process"),
            "systemd-run --collect --unit by-hand " + SERVICE + "process", "systemctl stop by-hand");
    static final ResourceType ONE_SHOT = new ResourceType("one-shot", "MANUAL", """
            process:
              command: [/packages/conformance/one-shot, start]
              stop_command: [/packages/conformance/one-shot, stop]
              remain_after_exit: true
            checks: [{exec: {command: [/packages/conformance/one-shot, check]}, timeout: 30s}]
            probe: PROBE_CHECKS""",
            Footprint.route("192.0.2.0"),
            "/packages/conformance/one-shot start", "/packages/conformance/one-shot stop");
    static final ResourceType UNIT = new ResourceType("unit", "LEASE",
            "systemd_unit: {unit: subject.service}",
            Footprint.process(SERVICE + "unit"),
            "systemctl start subject", "systemctl stop subject");
    static final ResourceType OCF = new ResourceType("ocf", "LEASE",
            "ocf: {agent: 'lab:anything', parameters: {binfile: /packages/conformance/service}}",
            Footprint.process(SERVICE + "ocf"),
            "/packages/conformance/agent start", "/packages/conformance/agent stop");
    /// The mount by hand is read-only, so that the disk survives the test.
    static final ResourceType FILE_SYSTEM = new ResourceType("file-system", "MANUAL",
            "file_system: {device: /dev/vg0/data, directory: /srv/data, type: ext4}",
            Footprint.mount("data"),
            "mount -o ro,noload /dev/data /mnt", "umount /mnt");
    static final ResourceType ADDRESS = new ResourceType("address", "LEASE",
            "ip_address: {address: 10.78.0.50/24}",
            Footprint.address("10.78.0.50"),
            "ip address add 10.78.0.50/24 dev eth1", "ip address del 10.78.0.50/24 dev eth1");

    static final List<ResourceType> ALL = List.of(PROCESS, ONE_SHOT, UNIT, OCF, FILE_SYSTEM, ADDRESS);

    String groupFile() {
        return """
                name: %s
                spec:
                  safety: {takeover: TAKEOVER_%s}
                  placement: {preferred_nodes: [n1, n2, n3]}
                  resources:
                    - id: dependent
                      dependency_expression: "[subject]"
                      process: {command: [/bin/sh, /packages/conformance/service, %s]}
                      policy: {stop_timeout: 5m}
                    - id: subject
                      policy: {stop_timeout: 5m, shallow_interval: 2s}
                """.formatted(group, takeover, dependentName()) + definition.indent(6);
    }

    String dependentName() {
        return group + "-dependent";
    }

    Footprint dependent() {
        return Footprint.process(SERVICE + dependentName());
    }

    /// The processes that `lab/conformance/spawn` starts by these methods.
    List<Footprint> children(String methods) {
        return Stream.of(methods.split(" "))
                .map(method -> Footprint.process("tail -f /dev/null " + group + "-" + method)).toList();
    }

    List<Footprint> footprints() {
        return Stream.concat(Stream.of(footprint, dependent()),
                children("orphan su runuser scope podman manager").stream()).toList();
    }
}
