package io.fci.client;

import static io.fci.client.ScriptedNode.answer;
import static io.fci.client.ScriptedNode.refuse;
import static io.fci.client.ScriptedNode.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.rpc.Code;
import io.fci.v1.ErrorReason;
import io.fci.v1.ReadOutputRequest;
import io.fci.v1.WatchRequest;
import io.fci.v1.WatchResponse.Kind;
import io.grpc.StatusRuntimeException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class StreamsTest extends TwoNodes {
    private static final StatusRuntimeException FULL = status(Code.RESOURCE_EXHAUSTED,
            ErrorReason.ERROR_REASON_LIMIT_EXCEEDED, "200 watches", "ask_another_node", "true");

    @Test
    void manyWatchesStarveNeitherCallsNorEachOther() {
        one.onWatch(snapshot(5)).onGet(answer(GOT));
        for (int i = 0; i < 200; i++) {
            assertThat(client.watch(ALL).next()).isEqualTo(new WatchEvent.Synced(5));
        }
        assertThat(client.groups().get("orders")).isEqualTo(ORDERS);
        assertThat(two.headers).isEmpty();
    }

    @Test
    void aNewStreamFailsWhenAllNodesAreFull() {
        one.onWatch(refuse(FULL)).onOutput(refuse(FULL));
        two.onWatch(refuse(FULL)).onOutput(refuse(FULL));
        assertThatThrownBy(() -> client.watch(ALL).next()).isInstanceOf(LimitException.class);
        assertThatThrownBy(() -> client.output(ReadOutputRequest.newBuilder().setFollow(true).build()).next())
                .isInstanceOf(LimitException.class);
        assertThatThrownBy(() -> new OperationHandle(RUNNING, 5, client::watch).await(LONG))
                .isInstanceOf(LimitException.class).hasMessageContaining("operation 4 continues");
    }

    @Test
    void anEstablishedWatchOutlastsFullNodes() {
        one.onWatch(snapshot(5).andThen(refuse(unavailable()))).onWatch(refuse(FULL))
                .onWatch(caller -> caller.onNext(message(Kind.KIND_CHANGES, 6, group("a", "1"))));
        two.onWatch(refuse(FULL));
        var watch = client.watch(ALL);
        assertThat(List.of(watch.next(), watch.next())).containsExactly(new WatchEvent.Synced(5),
                new WatchEvent.Put(6, group("a", "1")));
    }

    @Test
    void aWatchThatKeepsRestartingReportsTrouble() {
        one.onWatch(caller -> {
            caller.onNext(message(Kind.KIND_SNAPSHOT, 5, group("a", "1")));
            caller.onError(status(Code.ABORTED, ErrorReason.ERROR_REASON_SLOW_CONSUMER, "too slow"));
        });
        var watch = client.watch(ALL);
        for (int i = 0; i < 3; i++) {
            assertThat(watch.next()).isInstanceOf(WatchEvent.Put.class);
        }
        assertThat(watch.trouble().orElseThrow()).hasMessageContaining("restarted 2 times");
    }

    @Test
    void aWatchResumesWhenItsNodeStopsAbruptly() {
        one.onWatch(snapshot(5));
        two.onWatch(caller -> caller.onNext(message(Kind.KIND_CHANGES, 6, group("a", "1"))));
        var watch = client.watch(ALL);
        assertThat(watch.next().revision()).isEqualTo(5);
        one.close();
        assertThat(watch.next().revision()).isEqualTo(6);
    }

    @Test
    void anOlderSnapshotIsSkipped() {
        one.onWatch(snapshot(50).andThen(refuse(compacted()))).onWatch(snapshot(40, group("deleted", "1")));
        two.onWatch(snapshot(60));
        var watch = client.watch(ALL);
        assertThat(List.of(watch.next(), watch.next())).containsExactly(new WatchEvent.Synced(50),
                new WatchEvent.Synced(60));
    }

    @Test
    void aWatchLeavesAnAvoidedNodeOnceAndCallsStay() {
        one.onWatch(snapshot(5)).onGet(answer(GOT));
        two.onWatch(caller -> {
            caller.onNext(message(Kind.KIND_CHANGES, 6, group("a", "1")));
            caller.onNext(message(Kind.KIND_CHANGES, 7, group("a", "2")));
        });
        var watch = client.watch(ALL);
        assertThat(watch.next().revision()).isEqualTo(5);
        watch.avoidNode("nodes/n1");
        assertThat(List.of(watch.next().revision(), watch.next().revision())).containsExactly(6L, 7L);
        assertThat(two.watched).extracting(WatchRequest::getStartRevision).containsExactly(6L);
        assertThat(client.groups().get("orders")).isEqualTo(ORDERS);
    }

    @Test
    void anUnfilteredWatchIsNeverDelivered() {
        one.onWatch(snapshot(5, group("other", "1")));
        two.onWatch(snapshot(5, group("other", "1")))
                .onWatch(caller -> caller
                        .onNext(message(Kind.KIND_SNAPSHOT_END, 6).toBuilder().setLabelSelector("a=b").build()));
        assertThatThrownBy(() -> client.watchGroups("a=b").next()).isInstanceOf(PreconditionException.class)
                .hasMessageContaining("ignores label selectors");
        assertThat(client.watchGroups("a=b").next()).isEqualTo(new WatchEvent.Synced(6));
    }
}
