package io.fci.network.arp;

import io.fci.proto.journal.SightGrpc;
import io.fci.proto.journal.SightProto.LookReply;
import io.fci.proto.journal.SightProto.LookRequest;
import io.fci.proto.journal.SightProto.OwnAddress;
import io.fci.proto.journal.SightProto.SeenAddress;
import io.fci.proto.journal.SightProto.SoughtAddress;
import io.fci.transport.ClusterIdCheck;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Looks for others. The server that carries it must admit nodes of the cluster only.
public final class SightService extends SightGrpc.SightImplBase {
    static final int MOST = 50;

    /// Of all callers together: what a guard does for this node's own groups must not wait behind it.
    private static final int AT_ONCE = 8;

    private final String clusterId;
    private final Hands hands;
    private final Semaphore looking = new Semaphore(AT_ONCE);

    public SightService(String clusterId, Hands hands) {
        this.clusterId = clusterId;
        this.hands = hands;
    }

    @Override
    public void look(LookRequest request, StreamObserver<LookReply> caller) {
        if (ClusterIdCheck.rejects(clusterId, request.getClusterId(), caller)) {
            return;
        }
        if (request.getAddressesCount() > MOST) {
            caller.onError(Status.INVALID_ARGUMENT.withDescription(request.getAddressesCount() + " addresses, at most "
                    + MOST + " at once").asRuntimeException());
            return;
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var asked = Context.current();
            var looks = request.getAddressesList().stream()
                    .map(address -> threads.submit(() -> seen(asked, address, request.getOwn())))
                    .toList();
            var reply = LookReply.newBuilder();
            for (var look : looks) {
                reply.addSeen(look.get());
            }
            caller.onNext(reply.build());
            caller.onCompleted();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            caller.onError(Status.UNAVAILABLE.withDescription("this node is stopping").asRuntimeException());
        } catch (ExecutionException e) {
            caller.onError(Status.INTERNAL.withDescription(String.valueOf(e.getCause())).asRuntimeException());
        }
    }

    /// One that cannot be looked for is no reason not to look for the others. Nobody waits longer than the caller does, and
    /// what he does not wait for any more is not asked.
    private SeenAddress seen(Context asked, SoughtAddress sought, boolean own) throws InterruptedException {
        var blind = SeenAddress.newBuilder().setBlind(true).build();
        if (!looking.tryAcquire(Eyes.ANSWER_MILLIS, TimeUnit.MILLISECONDS)) {
            return blind;
        }
        try {
            if (asked.isCancelled()) {
                return blind;
            }
            var address = InetAddress.getByAddress(sought.getAddress().toByteArray());
            var seen = hands.look(address,
                    sought.getPrefixLength(), sought.hasIface() ? Optional.of(sought.getIface()) : Optional.empty());
            var out = SeenAddress.newBuilder();
            seen.answers().ifPresent(out::setAnswers);
            seen.remembered().ifPresent(out::setRemembered);
            if (own) {
                Own.of(address).ifPresent(its -> out
                        .setOwn(OwnAddress.newBuilder().setIface(its.iface()).setPrefixLength(its.prefixLength())));
            }
            return out.build();
        } catch (HandsRefused e) {
            return MemberMachines.interfaces(e).map(names -> blind.toBuilder().setInterfaces(names).build())
                    .orElse(blind);
        } catch (UnknownHostException | IllegalArgumentException e) {
            return blind;
        } finally {
            looking.release();
        }
    }
}
