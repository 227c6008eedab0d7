package io.fci.api.service;

import io.fci.api.call.Consensus;
import io.fci.api.call.UnaryCalls;
import io.fci.api.codec.ApiNames;
import io.fci.api.codec.ExplainWriter;
import io.fci.api.codec.SimulateReader;
import io.fci.core.Simulate;
import io.fci.core.explain.CopySummary;
import io.fci.core.state.Group;
import io.fci.core.status.GroupStates;
import io.fci.core.status.GroupStates.GroupState;
import io.fci.v1.ConfigServiceGrpc;
import io.fci.v1.Explanation;
import io.fci.v1.Plan;
import io.fci.v1.SimulateRequest;
import io.fci.v1.SimulateResponse;
import io.grpc.stub.StreamObserver;

/// ConfigService.
public final class ConfigCalls extends ConfigServiceGrpc.ConfigServiceImplBase {
    /// An explanation has a verdict for each node, so those of 10,000 groups would take a large part of the heap.
    private static final int MAX_DETAIL_BYTES = 1 << 20;
    private static final String OMITTED = "details omitted: the plan is too large";

    private final UnaryCalls answers;
    private final Consensus consensus;

    public ConfigCalls(UnaryCalls answers, Consensus consensus) {
        this.answers = answers;
        this.consensus = consensus;
    }

    @Override
    public void simulate(SimulateRequest request, StreamObserver<SimulateResponse> caller) {
        answers.unary(caller, () -> {
            var incidents = SimulateReader.incidents(request.getIncidentsList());
            var state = consensus.read(request.getRead());
            var simulated = Simulate.of(state, incidents);
            return SimulateResponse.newBuilder()
                    .setHeader(consensus.header(state.revision()))
                    .setPlan(plan(simulated, MAX_DETAIL_BYTES))
                    .addAllRefused(simulated.refused())
                    .build();
        });
    }

    /// Every affected group is listed. Reasons and explanations end once the plan has reached `maxDetailBytes`.
    static Plan plan(Simulate simulated, int maxDetailBytes) {
        long bytes = 0;
        var plan = Plan.newBuilder().setRevision(simulated.before().revision());
        for (var move : simulated.moves()) {
            var written = Plan.Move.newBuilder()
                    .setGroup(ApiNames.of(move.group()))
                    .setFromNode(move.from().map(ApiNames::of).orElse(""))
                    .setToNode(move.to().map(ApiNames::of).orElse(""))
                    .setReason(bytes < maxDetailBytes ? move.reason() : OMITTED)
                    .build();
            bytes += written.getSerializedSize();
            plan.addMoves(written);
        }
        var after = simulated.after();
        for (var group : after.groups().withoutChildren().toList()) {
            if (group.desired() == Group.Desired.ONLINE && (!isOnline(GroupStates.shown(after, group))
                    || CopySummary.waitingCommits(after, group).isPresent())) {
                var written = bytes < maxDetailBytes
                        ? ExplainWriter.write(after, group, after.clusterTime())
                        : Explanation.newBuilder().setName(ApiNames.of(group.name()))
                                .setHeadline(group.name() + " is not online; " + OMITTED).build();
                bytes += written.getSerializedSize();
                plan.addBlocked(written);
            }
        }
        return plan.build();
    }

    /// A partly online group runs everything that its operator wants to run.
    private static boolean isOnline(GroupState state) {
        return state == GroupState.ONLINE || state == GroupState.PARTIAL;
    }
}
