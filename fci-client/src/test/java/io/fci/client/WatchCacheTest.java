package io.fci.client;

import static io.fci.client.ScriptedNode.refuse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.v1.Change;
import io.fci.v1.ObjectKind;
import io.fci.v1.WatchResponse.Kind;
import io.fci.v1.WatchResponse;
import io.fci.v1.WatchedObject;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class WatchCacheTest extends TwoNodes {
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    private final BlockingQueue<StreamObserver<WatchResponse>> streams = new LinkedBlockingQueue<>();

    private class Recorder implements CacheListener {
        @Override
        public void onAdd(WatchedObject object) {
            calls.add("add " + text(object));
        }

        @Override
        public void onUpdate(WatchedObject before, WatchedObject after) {
            calls.add("update " + text(before) + " " + text(after));
        }

        @Override
        public void onDelete(WatchedObject last) {
            calls.add("delete " + text(last));
        }

        @Override
        public void onSynced() {
            calls.add("synced");
        }

        @Override
        public void onStale(FciException cause) {
            calls.add("stale");
        }

        @Override
        public void onError(FciException cause) {
            calls.add(cause.getClass().getSimpleName());
        }
    }

    private static String text(WatchedObject object) {
        return object.getGroup().getName().substring("groups/".length()) + object.getGroup().getLabelsOrThrow("v");
    }

    private void expect(String... expected) throws InterruptedException {
        for (var call : expected) {
            assertThat(calls.take()).isEqualTo(call);
        }
    }

    @Test
    void followsChangesAnOutageAndANewSnapshot() throws InterruptedException {
        one.onWatch(streams::add);
        two.onWatch(refuse(compacted())).onWatch(streams::add);
        var cache = client.cache(ALL, new Recorder());
        assertThatThrownBy(cache::groups).isInstanceOf(UnavailableException.class).hasMessageContaining("no snapshot");
        var first = streams.take();
        snapshot(5, group("a", "1"), group("b", "1"), group("c", "1")).accept(first);
        first.onNext(message(Kind.KIND_CHANGES, 6, group("a", "2")));
        var deletion = message(Kind.KIND_CHANGES, 7, group("c", "")).toBuilder();
        deletion.getChangesBuilder(0).setType(Change.Type.TYPE_DELETE);
        first.onNext(deletion.build());
        expect("add a1", "add b1", "add c1", "synced", "update a1 a2", "delete c1");
        assertThat(cache.isCurrent()).isTrue();

        first.onError(unavailable());
        expect("stale");
        var second = streams.take();
        second.onNext(message(Kind.KIND_SNAPSHOT, 90, group("a", "2"), group("d", "1")));
        assertThat(cache.isCurrent()).isFalse();
        assertThat(cache.groups()).containsExactly(group("a", "2").getGroup(), group("b", "1").getGroup());

        second.onNext(message(Kind.KIND_SNAPSHOT_END, 90));
        expect("delete b1", "add d1", "synced");
        assertThat(cache.revision()).isEqualTo(90);
        assertThat(cache.group("d")).isEqualTo(cache.group("groups/d")).isPresent();
        assertThat(cache.nodes()).isEmpty();

        client.close();
        expect("ClientClosedException");
    }

    @Test
    void aGroupThatWasCreatedAgainIsDeletedAndAdded() throws InterruptedException {
        var successor = group("a", "2").toBuilder();
        successor.getGroupBuilder().getMetaBuilder().setUid("other");
        one.onWatch(snapshot(5, group("a", "1")).andThen(refuse(compacted()))).onWatch(snapshot(9, successor.build()));
        try (var cache = client.cache(ALL, new Recorder())) {
            expect("add a1", "synced", "stale", "delete a1", "add a2", "synced");
            assertThat(cache.revision()).isEqualTo(9);
        }
    }

    @Test
    void aBlockedOrThrowingListenerCatchesUpWithoutEveryChange() throws InterruptedException {
        var release = new CompletableFuture<Void>();
        var padding = "x".repeat(1 << 20);
        one.onWatch(streams::add);
        var cache = client.cache(ALL, new Recorder() {
            @Override
            public void onSynced() {
                calls.add("blocked");
                release.join();
                throw new IllegalStateException("thrown by a test on purpose");
            }
        });
        var stream = streams.take();
        snapshot(1, group("a", "1")).accept(stream);
        expect("add a1", "blocked");
        for (int version = 2; version <= 18; version++) {
            var large = group("a", Integer.toString(version)).toBuilder();
            large.getGroupBuilder().putLabels("padding", padding);
            stream.onNext(message(Kind.KIND_CHANGES, version, large.build()));
        }
        two.onWatch(streams::add);
        stream.onError(unavailable());
        assertThat(streams.take()).isNotSameAs(stream);
        assertThat(cache.revision()).isEqualTo(18);

        release.complete(null);
        expect("update a1 a17", "update a17 a18", "stale");
    }

    @Test
    void aFatalErrorReachesTheListenerAndTheReaders() throws InterruptedException {
        one.onWatch(refuse(Status.PERMISSION_DENIED.asRuntimeException()));
        var cache = client.cache(ALL, new Recorder());
        assertThatThrownBy(() -> cache.awaitSynced(LONG)).isInstanceOf(DeniedException.class);
        assertThatThrownBy(cache::groups).isInstanceOf(DeniedException.class);
        expect("DeniedException");
    }

    @Test
    void awaitSyncedTimesOutWithTheCause() throws InterruptedException {
        one.onWatch(refuse(unavailable()));
        two.onWatch(refuse(unavailable()));
        var cache = client.cache(ALL, new Recorder());
        expect("stale");
        assertThatThrownBy(() -> cache.awaitSynced(Duration.ZERO)).isInstanceOf(UnavailableException.class)
                .hasMessageContaining("alone");
        assertThatThrownBy(() -> client.cache(ALL.toBuilder().addKinds(ObjectKind.OBJECT_KIND_EVENT).build()))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
