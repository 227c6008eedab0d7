package io.fci.consensus.ratis.workaround;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class VoteRequestsTest {
    private static final RaftPeerId SUSPECT = RaftPeerId.valueOf("n2");
    private static final RequestVoteReplyProto VOTE = RequestVoteReplyProto.getDefaultInstance();

    private final VoteRequests requests = new VoteRequests();
    /// A waiting request asks whether this node is still a candidate, every few milliseconds.
    private final CountDownLatch polls = new CountDownLatch(5);
    private final CompletableFuture<RequestVoteReplyProto> slowVote = new CompletableFuture<>();
    private final FutureTask<RequestVoteReplyProto> toSuspect = new FutureTask<>(() -> send(SUSPECT, slowVote::get));

    @BeforeEach
    void askTheSuspectForLongerThanItsTimeout() throws InterruptedException {
        requests.add(new VoteRequests.Suspicion(SUSPECT, Duration.ofMillis(1)));
        Thread.ofPlatform().daemon().start(toSuspect);
        polls.await();
    }

    @Test
    void aSlowSuspectMayVoteIfNoOtherVoterAnswers() throws ExecutionException, InterruptedException {
        slowVote.complete(VOTE);
        assertThat(toSuspect.get()).isSameAs(VOTE);
    }

    @Test
    void aSuspectIsAbandonedOnceAnotherVoterHasAnswered() throws IOException {
        assertThat(send(RaftPeerId.valueOf("n3"), () -> VOTE)).isSameAs(VOTE);
        assertThatThrownBy(toSuspect::get).hasCauseInstanceOf(IOException.class);
    }

    private RequestVoteReplyProto send(RaftPeerId peer, Callable<RequestVoteReplyProto> reply) throws IOException {
        var candidate = answering(DivisionInfo.class, () -> {
            polls.countDown();
            return true;
        });
        var request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder().setReplyId(peer.toByteString())).build();
        return requests.send(answering(RaftServer.Division.class, () -> candidate), request,
                answering(RaftServerRpc.class, reply));
    }

    /// An interface of Ratis of which only one method is called.
    private static <T> T answering(Class<T> type, Callable<?> answer) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type},
                (_, _, _) -> answer.call()));
    }
}
