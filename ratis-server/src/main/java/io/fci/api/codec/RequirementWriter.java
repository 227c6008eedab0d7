package io.fci.api.codec;

import io.fci.core.placement.LocalRequirements;
import io.fci.core.placement.RequirementResults;
import io.fci.core.placement.StartOrder;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupRequirement;
import io.fci.core.state.GroupRequirement.Where;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeRequirement;
import io.fci.core.state.State;
import io.fci.core.wording.Wording;
import io.fci.v1.GroupStatus;
import io.fci.v1.Requirement;
import io.fci.v1.RequirementStatus;

/// Requirements and their results, as the API shows them.
final class RequirementWriter {
    private RequirementWriter() {}

    static Requirement write(GroupRequirement requirement) {
        var out = Requirement.newBuilder();
        switch (requirement) {
            case GroupRequirement.OnlineGroup(var group, var where) -> out.getGroupBuilder().setName(ApiNames.of(group))
                    .setAnywhere(where == Where.ANYWHERE).setStandby(where == Where.STANDBY);
            case NodeRequirement check -> target(check.target(), out.setInterval(Durations.of(check.intervalMillis()))
                    .setTimeout(Durations.of(check.timeoutMillis())).setFailures(check.failures())
                    .setPasses(check.passes()).setStrict(check.strict()).setName(check.name().orElse(""))
                    .setWeight(check.weight()));
        }
        return out.build();
    }

    private static void target(NodeRequirement.Target target, Requirement.Builder out) {
        switch (target) {
            case NodeRequirement.Endpoint endpoint -> {
                var check = HealthWriter.write(endpoint.asCheck());
                if (check.hasHttp()) {
                    out.setHttp(check.getHttp());
                } else if (check.hasGrpc()) {
                    out.setGrpc(check.getGrpc());
                } else {
                    out.setTcp(check.getTcp());
                }
            }
            case NodeRequirement.Program(var command, var user) ->
                out.getExecBuilder().addAllCommand(command).setUser(user.orElse(""));
            case NodeRequirement.ActiveUnit(var unit) -> out.setUnitActive(unit);
            case NodeRequirement.Link(var name) -> out.setLink(name);
            case NodeRequirement.Gateway(var ip) -> out.setGateway(ip);
        }
    }

    static void status(State state, Group group, GroupStatus.Builder status) {
        for (var requirement : group.spec().requires()) {
            var out = status.addRequirementsBuilder().setDescription(requirement.description());
            switch (requirement) {
                case GroupRequirement.OnlineGroup(var required, var where) when where == Where.ANYWHERE ->
                    out.addResults(result(state, required));
                case GroupRequirement.OnlineGroup local ->
                    state.nodes().values().stream().filter(node -> !node.witness() && group.spec().lists(node.name()))
                            .forEach(node -> out.addResults(result(state, local, node.name())));
                case NodeRequirement check -> out.setStrict(check.strict()).addAllResults(
                        state.nodes().values().stream().filter(node -> node.mayHost(group.spec()))
                                .map(node -> result(state, group, node, check)).toList());
            }
        }
        RequirementResults.warning(state, group).map(Wording::of).ifPresent(status::setRequirementWarning);
        if (group.deferredStart().isPresent()) {
            status.setProbeWait(Wording.of(StartOrder.awaited(state, group)));
        }
    }

    private static RequirementStatus.Result result(State state, GroupName required) {
        var out = RequirementStatus.Result.newBuilder();
        return RequirementResults.isOnline(state, required)
                ? out.setState(RequirementStatus.State.STATE_PASSING).build()
                : out.setState(RequirementStatus.State.STATE_FAILING)
                        .setMessage(Wording.of(StartOrder.notOnline(state, required))).build();
    }

    private static RequirementStatus.Result result(State state, GroupRequirement.OnlineGroup local, NodeName node) {
        var out = RequirementStatus.Result.newBuilder().setNode(ApiNames.of(node));
        return LocalRequirements.passes(state, local, node)
                ? out.setState(RequirementStatus.State.STATE_PASSING).build()
                : out.setState(RequirementStatus.State.STATE_FAILING)
                        .setMessage(node + " " + Wording.of(LocalRequirements.failure(local))).build();
    }

    private static RequirementStatus.Result result(State state, Group group, Node node, NodeRequirement check) {
        var out = RequirementStatus.Result.newBuilder().setNode(ApiNames.of(node.name()));
        var result = RequirementResults.of(state, group, node.name(), check);
        if (result.isEmpty()) {
            return out.setState(RequirementStatus.State.STATE_UNKNOWN)
                    .setMessage(node.isUp() ? "no result yet" : "the node is down").build();
        }
        out.setState(RequirementStatus.State.STATE_PASSING).setSince(Timestamps.of(result.get().since().wall()));
        result.get().failure().ifPresent(failure -> out.setState(RequirementStatus.State.STATE_FAILING)
                .setMessage(failure.reason()).setOutput(failure.output()));
        return out.build();
    }
}
