package io.fci.network.members;

import io.fci.config.MemberDirectory;
import io.fci.config.MemberEntry;
import io.fci.config.MemberFile;
import io.fci.config.NodeFileAddress;
import io.fci.core.state.Names;
import io.fci.core.state.NodeName;
import io.fci.network.members.OriginalCheck.Verdict;
import io.fci.proto.journal.MemberListProto.GetMembersRequest;
import io.fci.proto.journal.MemberListProto.GetMembersResponse;
import io.fci.proto.journal.MemberListServiceGrpc;
import io.fci.transport.ClusterIdCheck;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.Predicate;

/// Gives a member a newer list, and notes where it is now. Any other caller learns only what has become of its name.
public final class MemberListService extends MemberListServiceGrpc.MemberListServiceImplBase {
    private final MemberDirectory directory;
    private final Predicate<NodeName> isCaller;
    private final DuplicateClaims duplicates;

    /// @param isCaller whether the present call comes from this member
    public MemberListService(MemberDirectory directory, Predicate<NodeName> isCaller, DuplicateClaims duplicates) {
        this.directory = directory;
        this.isCaller = isCaller;
        this.duplicates = duplicates;
    }

    @Override
    public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> caller) {
        var addresses = request.getAddressesList().stream().flatMap(text -> NodeFileAddress.unicast(text).stream())
                .toList();
        if (ClusterIdCheck.rejects(directory.config().peerId().toString(), request.getClusterId(), caller)) {
            return;
        }
        if (!Names.isLabel(request.getNode()) || addresses.size() != request.getAddressesCount()
                || !(addresses.isEmpty() || MemberEntry.areAddressesOfOneNode(addresses))) {
            caller.onError(
                    Status.INVALID_ARGUMENT.withDescription("invalid node name or addresses").asRuntimeException());
            return;
        }
        var name = new NodeName(request.getNode());
        var known = directory.current();
        var entry = known.member(name).filter(member -> member.joined() <= request.getRevision());
        boolean member = entry.isPresent() && isCaller.test(name);
        var verdict = member && !addresses.isEmpty() ? duplicates.judge(name, addresses) : Verdict.NO_ANSWER;
        if (member && !addresses.isEmpty() && verdict != Verdict.DUPLICATE && !request.getUnverified()) {
            directory.announce(name, addresses);
        }
        var response = GetMembersResponse.newBuilder().setRemoved(known.hasRemoved(name, request.getRevision()))
                .setDuplicate(verdict == Verdict.DUPLICATE).setUndecided(verdict == Verdict.NO_ANSWER);
        if (known.revision() > request.getRevision()) {
            entry.ifPresent(listed -> response.setListedKey(listed.tlsKey()));
            if (member) {
                response.setMembers(MemberFile.format(directory.config().peerId(), known));
            }
        }
        caller.onNext(response.build());
        caller.onCompleted();
    }
}
