package io.fci.resource.logs;

import io.fci.core.state.GroupName;
import io.fci.core.state.Names;
import io.fci.proto.journal.OutputGrpc;
import io.fci.proto.journal.OutputProto;
import io.fci.proto.journal.OutputProto.ReadReply;
import io.fci.proto.journal.OutputProto.ReadRequest;
import io.fci.transport.ClusterIdCheck;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;

/// Tells other nodes what was printed here. The server that carries it must admit nodes of the cluster only.
public final class OutputService extends OutputGrpc.OutputImplBase {
    private final String clusterId;
    private final Printed printed;

    public OutputService(String clusterId, Printed printed) {
        this.clusterId = clusterId;
        this.printed = printed;
    }

    @Override
    public void read(ReadRequest request, StreamObserver<ReadReply> caller) {
        if (ClusterIdCheck.rejects(clusterId, request.getClusterId(), caller)) {
            return;
        }
        // They become parts of a path.
        if (request.getWantedCount() > Printed.MOST_WANTED || !GroupName.isValid(request.getGroup())
                || !request.getWantedList().stream().allMatch(wanted -> Names.isLabel(wanted.getResource()))) {
            caller.onError(Status.INVALID_ARGUMENT.withDescription("output of " + request.getWantedCount()
                    + " resources of '" + Names.abbreviate(request.getGroup()) + "'").asRuntimeException());
            return;
        }
        List<OutputExcerpt> told;
        try {
            told = printed.read(request.getGroup(), request.getWantedList().stream().map(OutputService::read).toList());
        } catch (IOException e) {
            caller.onError(Status.UNAVAILABLE.withDescription("it cannot be read: " + e).asRuntimeException());
            return;
        } catch (IllegalArgumentException e) {
            caller.onError(Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
            return;
        }
        var reply = ReadReply.newBuilder();
        told.forEach(each -> reply.addTold(OutputProto.Told.newBuilder()
                .setResource(each.resource())
                .addAllLines(each.lines())
                .setPlace(each.place())
                .setWrittenMillis(each.writtenMillis())
                .setMore(each.more())));
        caller.onNext(reply.build());
        caller.onCompleted();
    }

    private static OutputQuery read(OutputProto.Wanted in) {
        return new OutputQuery(in.getResource(), switch (in.getFromCase()) {
            case PLACE -> new OutputQuery.From.Place(in.getPlace());
            case LAST -> new OutputQuery.From.Last(in.getLast());
            case START, FROM_NOT_SET -> new OutputQuery.From.Start();
        });
    }
}
