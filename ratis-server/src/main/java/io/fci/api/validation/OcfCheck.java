package io.fci.api.validation;

import io.fci.api.call.Consensus;
import io.fci.api.call.Unknown;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.NodeName;
import io.fci.core.state.OcfAgent;
import io.fci.core.state.ResourceSpec;
import io.fci.resource.exec.Metadata;
import io.fci.resource.ocf.AgentsOfNodes;
import io.fci.resource.ocf.AgentsOfNodes.Answer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Whether OCF agents know the parameters that they are given: they take others for granted, and do something else than was meant. An agent that
/// this node has not, or that does not say in time what it takes, is not judged.
public final class OcfCheck {
    static final String FIELD = "spec.resources.ocf.parameters";

    private static final long PATIENCE_SECONDS = 3;
    /// Of the library that all of Debian's agents use.
    private static final Set<String> EVERYWHERE = Set.of("trace_ra", "trace_file");

    private final Consensus consensus;
    private final NodeName self;
    private final AgentsOfNodes agents;

    public OcfCheck(Consensus consensus, NodeName self, AgentsOfNodes agents) {
        this.consensus = consensus;
        this.self = self;
        this.agents = agents;
    }

    /// In words.
    ///
    /// @param before what the group is now, if there is one: what stays as it is, is not judged anew
    Stream<String> objections(GroupSpec spec, Optional<GroupSpec> before) {
        return spec.resources().stream().filter(resource -> before.stream().flatMap(had -> had.resources().stream())
                .noneMatch(had -> had.kind().equals(resource.kind())))
                .flatMap(resource -> Stream.concat(sourceAddress(spec, resource), objections(resource)));
    }

    /// The stop action of IPsrcaddr fails on an interface with two primary addresses, and a group address is always
    /// a second one. The group could start, but never move.
    private Stream<String> sourceAddress(GroupSpec spec, ResourceSpec resource) {
        if (!(resource.kind() instanceof OcfAgent ocf) || !ocf.agent().equals("heartbeat:IPsrcaddr")) {
            return Stream.of();
        }
        var ip = ocf.parameters().getOrDefault("ipaddress", "");
        if (spec.ips().isEmpty() && consensus.journal().state().groups().withAddress(ip).findAny().isEmpty()) {
            return Stream.of();
        }
        return Stream.of("OCF agent " + ocf.agent() + " of resource '" + resource.name() + "' cannot stop on an"
                + " interface that has a group address. Remove it and set 'source: true' on the ip_address resource"
                + " (docs/networking.md, Source addresses and routes)");
    }

    private Stream<String> objections(ResourceSpec resource) {
        var here = consensus.journal().state().nodes().get(self);
        if (!(resource.kind() instanceof OcfAgent ocf) || here == null) {
            return Stream.of();
        }
        var said = agents.describe(here, ocf.agent())
                .completeOnTimeout(new Answer.None<>("timed out"), PATIENCE_SECONDS, TimeUnit.SECONDS).join();
        return switch (said) {
            case Answer.None<Metadata> _ -> Stream.of();
            case Answer.Said<Metadata>(var metadata) -> Stream.concat(unknown(ocf, metadata), missing(ocf, metadata))
                    .map(words -> "OCF agent " + ocf.agent() + " of resource '" + resource.name() + "' " + words);
        };
    }

    private static Stream<String> unknown(OcfAgent ocf, Metadata metadata) {
        var known = metadata.parameters().keySet();
        return ocf.parameters().keySet().stream().filter(name -> !known.contains(name) && !EVERYWHERE.contains(name))
                .map(name -> {
                    var similar = Unknown.similar(name, known);
                    return "has no parameter '" + name + "'; " + (similar.isEmpty()
                            ? "'fci resource types " + ocf.agent() + "' shows which it has"
                            : "similar names: " + similar);
                });
    }

    /// Its environment files may have them.
    private static Stream<String> missing(OcfAgent ocf, Metadata metadata) {
        return metadata.parameters().values().stream().filter(parameter -> parameter.required()
                && parameter.usual().isEmpty() && ocf.environmentFiles().isEmpty()
                && !ocf.parameters().containsKey(parameter.name()))
                .map(parameter -> "needs the parameter '" + parameter.name() + "'");
    }
}
