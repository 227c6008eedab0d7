package io.fci.cli.apply;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// A set of valid group files that changes a little with each version, in varying spellings.
final class RandomGroupFiles {
    private static final int GROUPS = 5;

    private final Random random;
    private final List<Integer> choices = new ArrayList<>();
    private int position;

    RandomGroupFiles(Random random) {
        this.random = random;
    }

    String next() {
        position = 0;
        var yaml = new StringBuilder(
                "{name: base, spec: {resources: [{id: u, systemd_unit: {unit: base.service}}]}}\n");
        for (int i = 1; i <= GROUPS; i++) {
            var group = group().replace("#", Integer.toString(i));
            yaml.append(pick(group, group, group, ""));
        }
        return yaml.toString();
    }

    private String group() {
        return "---\n{name: " + pick("g#", "groups/g#") + ", labels: {managed: " + pick("no", "1.20") + "}, spec: {"
                + "desired_state: DESIRED_STATE_" + pick("ONLINE", "ONLINE", "OFFLINE") + ", "
                + optional("priority: 500", "priority: 7") + optional("description: 'a: \"b\"'", "description: 'null'")
                + optional("failover: {period: 360m}", "failover: {max_failovers: 0, period: 90s}")
                + optional("failback: {mode: MODE_NEVER}", "failback: {stable_for: 0s}")
                + optional("safety: {takeover: TAKEOVER_MANUAL}", "safety: {}")
                + optional("suspend_limit: 0s", "suspendLimit: 2m")
                + "placement: {" + optional("possible_nodes: [n1]", "possibleNodes: [nodes/n2]", "possible_nodes: [n3]")
                + "requires: [" + optional("{group: {name: base, anywhere: true}}")
                + optional("{http: {port: 80}, passes: 2}", "{unit_active: haproxy}", "{link: eth1, interval: 0.5s}")
                + "]}, resources: [" + resources() + "]}}\n";
    }

    private String resources() {
        var name = optional("{id: name, depends_on: [{any_of: [ip]}], network_name: {fqdn: g#.fci.test, ttl: 5s}}",
                "{id: name, dependency_expression: '[ip]', networkName: {fqdn: G#.FCI.test}}");
        return "{id: ip, ip_address: {" + optional("announce_count: 5", "conflict_check: false")
                + optional("routes: [{destination: 198.51.100.#, table: 254}]",
                        "routes: [{destination: default, gateway: 192.0.2.254, table: 10#, metric: 5}]")
                + "address: " + pick("192.0.2.1#/24", "192.0.2.2#/24") + "}}, "
                + optional("{id: ip6, ip_address: {address: '2001:DB8::#/64'}}")
                + name + "{id: app, " + (name.isEmpty() ? "" : "depends_on: [{any_of: [name]}], ")
                + optional("policy: {retry_period: 0s, max_restarts: 0}", "policy: {shallow_interval: 2s}")
                + optional("checks: [{tcp: {port: 80}, interval: 5s}]", "checks: [{http: {port: 80}}]")
                + "process: {" + optional("stop_signal: SIGTERM", "nice: 0", "memory_max: 2048M")
                + optional("environment: {TOKEN: \"a\\nb\", EMPTY: ''}") + "command: [/bin/app, " + pick("~", "007")
                + "]}}";
    }

    private String optional(String... fields) {
        return pick(Stream.concat(Stream.of(""), Stream.of(fields).map(field -> field + ", ")).toArray(String[]::new));
    }

    /// Mostly repeats the choice of the previous version.
    private String pick(String... options) {
        if (position == choices.size()) {
            choices.add(random.nextInt(options.length));
        } else if (random.nextInt(6) == 0) {
            choices.set(position, random.nextInt(options.length));
        }
        return options[choices.get(position++)];
    }
}
