package io.fci.acceptance;

import io.fci.client.FciClient;
import io.fci.client.Tls;
import io.fci.client.resolver.FciChannels;
import io.fci.v1.GetGroupRequest;
import io.fci.v1.GroupServiceGrpc;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// An application for [AccessIT]: follows a group that has no address to its owner, where the API port stands in for
/// the service, and checks the group's lease. Arguments: endpoints, TLS directory, group, owner.
final class ResolverProgram {
    private ResolverProgram() {}

    static void main(String[] args) throws IOException {
        var tls = Tls.fromDirectory(Path.of(args[1]));
        var credentials = TlsChannelCredentials.newBuilder().trustManager(tls.ca().toFile())
                .keyManager(tls.certificate().toFile(), tls.key().toFile()).build();
        try (var client = FciClient.builder().endpoints(args[0].split(",")).tls(tls).build()) {
            var channel = FciChannels.newBuilder(client, args[2] + ":7400", credentials).overrideAuthority(args[3])
                    .build();
            var answer = GroupServiceGrpc.newBlockingStub(channel).withWaitForReady()
                    .withDeadlineAfter(60, TimeUnit.SECONDS)
                    .getGroup(GetGroupRequest.newBuilder().setName(args[2]).build());
            var lease = client.instances().checkOwnership(args[2], answer.getGroup().getStatus().getOwnerEpoch());
            System.out.println(answer.getHeader().getNode() + " " + lease.answeredByOwner());
            channel.shutdownNow();
        }
    }
}
