package io.fci.api.service;

import io.fci.api.call.Consensus;
import io.fci.api.call.Mutations;
import io.fci.api.call.UnaryCalls;
import io.fci.api.codec.ApiNames;
import io.fci.core.command.Command;
import io.fci.core.command.Command.ActOnResource.Act;
import io.fci.v1.BringResourceOnlineRequest;
import io.fci.v1.BringResourceOnlineResponse;
import io.fci.v1.DescribeOcfAgentRequest;
import io.fci.v1.DescribeOcfAgentResponse;
import io.fci.v1.FailResourceRequest;
import io.fci.v1.FailResourceResponse;
import io.fci.v1.ListResourceTypesRequest;
import io.fci.v1.ListResourceTypesResponse;
import io.fci.v1.ResourceServiceGrpc;
import io.fci.v1.RestartResourceRequest;
import io.fci.v1.RestartResourceResponse;
import io.fci.v1.TakeResourceOfflineRequest;
import io.fci.v1.TakeResourceOfflineResponse;
import io.grpc.stub.StreamObserver;

/// ResourceService.
public final class ResourceCalls extends ResourceServiceGrpc.ResourceServiceImplBase {
    private final UnaryCalls answers;
    private final Consensus consensus;
    private final Mutations mutations;
    private final ResourceTypes types;

    public ResourceCalls(UnaryCalls answers, Consensus consensus, Mutations mutations, ResourceTypes types) {
        this.answers = answers;
        this.consensus = consensus;
        this.mutations = mutations;
        this.types = types;
    }

    @Override
    public void restartResource(RestartResourceRequest request, StreamObserver<RestartResourceResponse> caller) {
        answers.unary(caller, () -> {
            var done = mutations.decide(request, () -> command(request.getName(), Act.RESTART, request.getInPlace()));
            var response = RestartResourceResponse.newBuilder().setHeader(consensus.header(done.revision()));
            Mutations.operation(done).ifPresent(response::setOperation);
            return response.build();
        });
    }

    @Override
    public void failResource(FailResourceRequest request, StreamObserver<FailResourceResponse> caller) {
        answers.unary(caller, () -> {
            var done = mutations.decide(request, () -> command(request.getName(), Act.FAIL));
            var response = FailResourceResponse.newBuilder().setHeader(consensus.header(done.revision()));
            Mutations.operation(done).ifPresent(response::setOperation);
            return response.build();
        });
    }

    @Override
    public void takeResourceOffline(TakeResourceOfflineRequest request,
            StreamObserver<TakeResourceOfflineResponse> caller) {
        answers.unary(caller, () -> {
            var done = mutations.decide(request, () -> command(request.getName(), Act.OFFLINE));
            var response = TakeResourceOfflineResponse.newBuilder().setHeader(consensus.header(done.revision()));
            Mutations.operation(done).ifPresent(response::setOperation);
            return response.build();
        });
    }

    @Override
    public void bringResourceOnline(BringResourceOnlineRequest request,
            StreamObserver<BringResourceOnlineResponse> caller) {
        answers.unary(caller, () -> {
            var done = mutations.decide(request, () -> command(request.getName(), Act.ONLINE));
            var response = BringResourceOnlineResponse.newBuilder().setHeader(consensus.header(done.revision()));
            Mutations.operation(done).ifPresent(response::setOperation);
            return response.build();
        });
    }

    @Override
    public void listResourceTypes(ListResourceTypesRequest request, StreamObserver<ListResourceTypesResponse> caller) {
        answers.unary(caller, () -> types.list(request));
    }

    @Override
    public void describeOcfAgent(DescribeOcfAgentRequest request, StreamObserver<DescribeOcfAgentResponse> caller) {
        answers.unary(caller, () -> types.describe(request));
    }

    private static Command command(String name, Act act) {
        return command(name, act, false);
    }

    private static Command command(String name, Act act, boolean inPlace) {
        var full = ApiNames.resourceOfGroup("name", name);
        return new Command.ActOnResource(full.group(), full.resource(), act, inPlace);
    }
}
