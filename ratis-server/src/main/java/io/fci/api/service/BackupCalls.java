package io.fci.api.service;

import com.google.protobuf.ByteString;
import io.fci.api.call.Consensus;
import io.fci.api.call.Mutations;
import io.fci.api.call.Statuses;
import io.fci.api.call.UnaryCalls;
import io.fci.api.codec.Timestamps;
import io.fci.config.NodeConfig;
import io.fci.consensus.codec.BackupFormat;
import io.fci.core.command.Command;
import io.fci.core.state.Feature;
import io.fci.core.state.State;
import io.fci.v1.BackupInfo;
import io.fci.v1.BackupRequest;
import io.fci.v1.BackupResponse;
import io.fci.v1.BackupServiceGrpc;
import io.fci.v1.ErrorReason;
import io.fci.v1.ResponseHeader;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;

/// BackupService. Encoding a large state takes seconds, so it runs on a platform thread: on a virtual thread it would
/// occupy one of the few carriers that proposals need.
public final class BackupCalls extends BackupServiceGrpc.BackupServiceImplBase {
    private static final int CHUNK_BYTES = 256 << 10;
    /// A slow reader keeps an old state on the heap and blocks other backups.
    private static final Duration MAX_DURATION = Duration.ofMinutes(5);
    private static final long POLL_MILLIS = 10;

    private final Consensus consensus;
    private final Mutations mutations;
    private final NodeConfig config;
    private final String release;
    private final Semaphore running = new Semaphore(1);

    public BackupCalls(Consensus consensus, Mutations mutations, NodeConfig config, String release) {
        this.mutations = mutations;
        this.consensus = consensus;
        this.config = config;
        this.release = release;
    }

    @Override
    public void backup(BackupRequest request, StreamObserver<BackupResponse> caller) {
        if (!running.tryAcquire()) {
            caller.onError(Statuses.overloaded(1,
                    "this node is sending another backup; retry later or on another node"));
            return;
        }
        try {
            try {
                send(recordBackup(), (ServerCallStreamObserver<BackupResponse>) caller);
            } finally {
                running.release();
            }
            caller.onCompleted();
        } catch (StatusRuntimeException e) {
            caller.onError(e);
        } catch (RuntimeException e) {
            caller.onError(UnaryCalls.bug(e));
        }
    }

    /// Records the backup before any secret leaves the node, so that a caller cannot avoid that by hanging up.
    ///
    /// @return the state to send
    private State recordBackup() {
        var state = consensus.barrier();
        if (state.clusterId().isEmpty()) {
            throw Statuses.of(ErrorReason.ERROR_REASON_NODE_NOT_READY, "the cluster is not initialised yet");
        }
        return Feature.AUTHORS.isIn(state) ? mutations.commit(new Command.RecordBackup(config.node())) : state;
    }

    private void send(State state, ServerCallStreamObserver<BackupResponse> caller) {
        var chunks = new Chunks(caller, consensus.streamHeader(state.revision()).build());
        var task = new FutureTask<Void>(() -> {
            var out = new BufferedOutputStream(chunks, CHUNK_BYTES);
            BackupFormat.write(new BackupFormat.Content(info(state), state), out);
            out.flush();
            return null;
        });
        Thread.ofPlatform().daemon().name("fci-backup").start(task);
        try {
            task.get();
        } catch (InterruptedException e) {
            task.cancel(true);
            Thread.currentThread().interrupt();
            throw consensus.stopping();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }

    private BackupInfo info(State state) {
        var info = BackupInfo.newBuilder()
                .setClusterName(config.clusterName())
                .setClusterId(state.clusterId().orElseThrow())
                .setEra(config.era().map(era -> era.id().toString()).orElse(""))
                .setRevision(state.revision())
                .setCreateTime(Timestamps.of(System.currentTimeMillis()))
                .setRelease(release)
                .setFeatureLevel(state.featureLevel())
                .setGroupCount((int) state.groups().withoutChildren().count());
        state.nodes().forEach((name, node) -> info.putMembers(name.value(), node.addresses().api()));
        return info.build();
    }

    /// Blocks while the caller is not reading, so at most one chunk is queued.
    private static final class Chunks extends OutputStream {
        private final ServerCallStreamObserver<BackupResponse> caller;
        private final ResponseHeader header;
        private final Context call = Context.current();
        private final long deadlineNanos = System.nanoTime() + MAX_DURATION.toNanos();

        Chunks(ServerCallStreamObserver<BackupResponse> caller, ResponseHeader header) {
            this.caller = caller;
            this.header = header;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[]{(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int sent = 0; sent < length; sent += CHUNK_BYTES) {
                awaitCaller();
                caller.onNext(BackupResponse.newBuilder().setHeader(header)
                        .setData(ByteString.copyFrom(bytes, offset + sent, Math.min(CHUNK_BYTES, length - sent)))
                        .build());
            }
        }

        private void awaitCaller() throws IOException {
            while (!call.isCancelled() && System.nanoTime() - deadlineNanos < 0) {
                if (caller.isReady()) {
                    return;
                }
                try {
                    Thread.sleep(POLL_MILLIS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IOException("the node is stopping", e);
                }
            }
            throw call.isCancelled()
                    ? Status.CANCELLED.asRuntimeException()
                    : Statuses.of(ErrorReason.ERROR_REASON_SLOW_CONSUMER,
                            "the backup was not read within " + MAX_DURATION.toMinutes() + " minutes");
        }
    }
}
