package io.fci.consensus.ratis.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.placement.Handover.Follower;
import io.fci.core.state.NodeName;
import org.apache.ratis.proto.RaftProtos.LeaderInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class CampaignsTest {
    private static final RoleInfoProto LEADER = RoleInfoProto.newBuilder()
            .setRole(RaftPeerRole.LEADER)
            .setLeaderInfo(LeaderInfoProto.newBuilder().addFollowerInfo(peer("n2", 3)).addFollowerInfo(peer("n3", 4)))
            .build();

    private static ServerRpcProto peer(String name, long elapsed) {
        return ServerRpcProto.newBuilder()
                .setId(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(name)))
                .setLastRpcElapsedTimeMs(elapsed)
                .build();
    }

    @Test
    void aLeaderKnowsHowFarBehindItsFollowersAre() {
        assertThat(Campaigns.followers(LEADER, new long[]{10, 7}, 10))
                .containsEntry(new NodeName("n2"), new Follower(3, 0))
                .containsEntry(new NodeName("n3"), new Follower(4, 3))
                .hasSize(2);
    }

    /// The two are asked of Ratis one after the other, by threads that have to go on.
    @Test
    void whoseLeadershipEndsInTheMiddleOfTheQuestionHasNoFollowers() {
        assertThat(Campaigns.followers(LEADER, null, 10)).isEmpty();
        assertThat(Campaigns.followers(LEADER, new long[0], 10)).hasSize(2);
    }
}
