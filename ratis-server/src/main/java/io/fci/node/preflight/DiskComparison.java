package io.fci.node.preflight;

import io.fci.consensus.Journal;
import io.fci.core.preflight.DiskRivals.Rival;
import io.fci.core.state.FileSystem;
import io.fci.node.probe.LocalDisks;
import io.fci.proto.journal.NodeProbesGrpc;
import io.fci.proto.journal.ProbesProto.SampleDiskReply;
import io.fci.proto.journal.ProbesProto.SampleDiskRequest;
import io.fci.transport.PeerChannels;
import io.fci.transport.PeerDialer;
import io.fci.transport.guard.DiskReading;
import io.fci.transport.guard.HandsRefused;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells whether other nodes write to the device that this node is about to mount. Thread-safe.
///
/// This node reads a sample of its device before and after the other node reads its own. On one device, either the
/// three samples are equal or the first and the last differ. A clone may have equal samples too, so the other node then
/// writes a random block, which the next samples include. Every doubt therefore ends as [Result#SAME].
final class DiskComparison implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskComparison.class);
    private static final int ROUNDS = 3;
    /// A failover may be waiting.
    private static final long SURVEY_MILLIS = 2_000;
    private static final long SAMPLE_MILLIS = 8_000;
    private static final long POLL_MILLIS = 50;
    private static final int MAX_CALLS = 16;

    private final String clusterId;
    private final Journal journal;
    private final PeerChannels channels;
    private final LocalDisks disks;
    private final Semaphore calls = new Semaphore(MAX_CALLS);

    enum Result {
        /// The other node does not write to its device, or this one has its own mounted already.
        UNUSED,
        DIFFERENT, SAME,
        /// The local device has changed, although this node has not mounted it.
        CHANGING,
        /// The other node is about to mount a device with the same contents.
        STARTING,
        /// The other node has not answered.
        UNKNOWN
    }

    DiskComparison(String clusterId, Journal journal, PeerDialer dialer, LocalDisks disks) {
        this.clusterId = clusterId;
        this.journal = journal;
        this.channels = new PeerChannels(dialer);
        this.disks = disks;
    }

    /// Reads the local device only if a rival is in use.
    Map<Rival, Result> compare(FileSystem disk, List<Rival> rivals) throws HandsRefused, InterruptedException {
        var results = new LinkedHashMap<Rival, Result>();
        var survey = new LinkedHashMap<Rival, Future<Optional<SampleDiskReply>>>();
        var deadline = Deadline.after(SURVEY_MILLIS, TimeUnit.MILLISECONDS);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            rivals.forEach(rival -> survey.put(rival, threads.submit(() -> ask(rival, 0, "", deadline))));
            for (var each : survey.entrySet()) {
                var reply = each.getValue().get();
                if (reply.isPresent() && !reply.get().getDigest().isEmpty()) {
                    results.put(each.getKey(), compare(disk, each.getKey()));
                } else {
                    results.put(each.getKey(), reply.isPresent() ? Result.UNUSED : Result.UNKNOWN);
                }
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot ask for the sample of a disk", e.getCause());
        }
        return results;
    }

    private Result compare(FileSystem disk, Rival rival) throws HandsRefused, InterruptedException {
        long offset = 0;
        for (int round = 1; round <= ROUNDS; round++) {
            var before = disks.read(disk, offset);
            if (isOfNoConcern(before)) {
                return Result.UNUSED;
            }
            var digest = before.orElseThrow().digest();
            var reply = ask(rival, offset, round < ROUNDS ? digest : "",
                    Deadline.after(SAMPLE_MILLIS, TimeUnit.MILLISECONDS));
            var after = disks.read(disk, offset);
            if (reply.isEmpty()) {
                return Result.UNKNOWN;
            } else if (isOfNoConcern(after) || reply.get().getDigest().isEmpty()) {
                return Result.UNUSED;
            } else if (!after.equals(before)) {
                return reply.get().getMounted() && reply.get().getDigest().equals(digest)
                        ? Result.SAME
                        : Result.CHANGING;
            } else if (!reply.get().getDigest().equals(digest)) {
                return Result.DIFFERENT;
            } else if (!reply.get().getMounted()) {
                return Result.STARTING;
            }
            offset = reply.get().getMarkOffset();
        }
        return Result.SAME;
    }

    /// The start itself refuses a device that is missing, or mounted here by anything but another subvolume.
    private static boolean isOfNoConcern(Optional<DiskReading> local) {
        return local.isEmpty() || local.get().writable();
    }

    /// Empty without an answer. A node of an earlier release cannot give one, and must not keep a service down.
    private Optional<SampleDiskReply> ask(Rival rival, long offset, String digest, Deadline deadline)
            throws InterruptedException {
        var state = journal.state();
        var request = SampleDiskRequest.newBuilder().setClusterId(clusterId).setGroup(rival.group().value())
                .setResource(rival.resource().value()).setOffset(offset).setDigest(digest)
                .setRevision(state.group(rival.group()).map(group -> group.versions().modRevision()).orElse(0L))
                .build();
        calls.acquire();
        try {
            for (var node = state.node(rival.node()); node.isPresent(); Thread.sleep(POLL_MILLIS)) {
                try {
                    return Optional.of(NodeProbesGrpc.newBlockingStub(channels.to(node.get())).withDeadline(deadline)
                            .sampleDisk(request));
                } catch (StatusRuntimeException e) {
                    var code = e.getStatus().getCode();
                    if (code != Status.Code.UNAVAILABLE || deadline.isExpired()) {
                        LOG.warn("Cannot compare a disk with another node's: group={} resource={} node={} error={}",
                                rival.group(), rival.resource(), rival.node(), e.getMessage());
                        channels.forget(rival.node());
                        return Optional.of(SampleDiskReply.getDefaultInstance())
                                .filter(_ -> code == Status.Code.UNIMPLEMENTED);
                    }
                }
            }
            return Optional.empty();
        } finally {
            calls.release();
        }
    }

    @Override
    public void close() {
        channels.close();
    }
}
