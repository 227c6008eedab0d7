package io.fci.api.access;

import io.fci.api.call.Caller;
import io.fci.api.call.Consensus;
import io.fci.api.call.Statuses;
import io.fci.api.call.UnaryCalls;
import io.fci.consensus.Journal;
import io.fci.core.state.Access.Role;
import io.fci.proto.journal.JoinServiceGrpc;
import io.fci.time.BackgroundTask;
import io.fci.transport.tls.PeerIdentity;
import io.fci.v1.ErrorReason;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/// Authorises every call on the API port. A certificate is examined once per connection; each call costs a few lookups
/// in the member directory and the applied state.
public final class AccessControl implements ServerInterceptor, AutoCloseable {
    static final Attributes.Key<Supplier<PeerIdentity>> PEER = Attributes.Key.create("fci-peer");
    /// Present if the call belongs to a dashboard session.
    static final Attributes.Key<Role> SESSION_ROLE = Attributes.Key.create("fci-session-role");
    static final Context.Key<Attributes> TRANSPORT = Context.key("fci-transport");
    /// For idle streams. A stream that has something to send is checked before each message.
    private static final long RECHECK_MILLIS = 500;

    private final Consensus consensus;
    private final boolean tls;
    private final AccessMarker marker;
    private final AccessAudit audit;
    private final Journal.Subscription subscription;
    /// By the name of a method that is served.
    private final Map<String, AccessRequirement> requirements = new ConcurrentHashMap<>();
    private final Set<GuardedCall<?, ?>> streams = ConcurrentHashMap.newKeySet();
    private final BackgroundTask rechecker = new BackgroundTask("fci-access").onPlatformThread();
    /// Until then the state may come from an old snapshot, in which a revoked key is still valid or roles are off.
    private volatile boolean caughtUp;

    /// @param tls false: callers have no identity, and may call every method that declares who may
    /// @param data the node's data directory
    public AccessControl(Consensus consensus, boolean tls, Path data) {
        this.consensus = consensus;
        this.tls = tls;
        marker = new AccessMarker(data);
        audit = new AccessAudit(consensus.journal()::state);
        subscription = consensus.journal().follow(marker);
        if (tls) {
            rechecker.every(Duration.ofMillis(RECHECK_MILLIS), this::recheckStreams);
        }
    }

    /// A server with TLS needs this filter; without it, every call is refused.
    public static ServerTransportFilter identifying(Function<SSLSession, Optional<PeerIdentity>> identify) {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                return Optional.ofNullable(attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                        .filter(session -> identify.apply(session).isPresent())
                        .map(session -> attributes.toBuilder().set(PEER, () -> identify.apply(session).orElseThrow())
                                .build())
                        .orElse(attributes);
            }
        };
    }

    public AccessAudit audit() {
        return audit;
    }

    /// This node has applied everything that was committed before it started.
    public void caughtUp() {
        caughtUp = true;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        var method = call.getMethodDescriptor();
        var requirement = requirements.computeIfAbsent(method.getFullMethodName(), _ -> AccessRequirement.of(method));
        var attributes = call.getAttributes();
        Caller caller;
        try {
            caller = admitFirst(attributes, method.getFullMethodName(), method.isSafe(), requirement);
        } catch (StatusRuntimeException refusal) {
            audit.refusal(attributes, method.getFullMethodName(), refusal.getStatus());
            Statuses.close(call, refusal);
            return new ServerCall.Listener<>() {
            };
        }
        // A join is the one call outside the public API whose handler checks a credential.
        if (!method.getFullMethodName().startsWith("fci.v1.")
                && !JoinServiceGrpc.SERVICE_NAME.equals(method.getServiceName())) {
            return start(call, headers, next, caller, requirement);
        }
        var audited = new AuditedCall<>(call, caller, audit);
        return audited.observe(start(audited, headers, next, caller, requirement));
    }

    private <Q, A> ServerCall.Listener<Q> start(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next,
            Caller caller, AccessRequirement requirement) {
        var method = call.getMethodDescriptor();
        var attributes = call.getAttributes();
        var peer = attributes.get(PEER);
        var context = caller.attachedTo(Context.current()).withValue(TRANSPORT, attributes);
        if (peer == null
                || (caller.kind() == Caller.Kind.NODE && method.getType() == MethodDescriptor.MethodType.UNARY)) {
            return Contexts.interceptCall(context, call, headers, next);
        }
        var guarded = new GuardedCall<>(call, caller, () -> admit(attributes, method.getFullMethodName(), requirement));
        var listener = guarded.guard(Contexts.interceptCall(context, guarded, headers, next));
        if (method.getType() != MethodDescriptor.MethodType.UNARY) {
            streams.add(guarded);
            // gRPC cancels the context however the call ends.
            context.addListener(_ -> streams.remove(guarded), Runnable::run);
        }
        return listener;
    }

    /// Authorises a read of an HTTP endpoint by the rules for an RPC. May block.
    ///
    /// @throws StatusRuntimeException the refusal
    public Caller admitRead(Attributes attributes, String path, Role needed) {
        try {
            return admitFirst(attributes, path, true, new AccessRequirement.AtLeast(needed));
        } catch (StatusRuntimeException refusal) {
            audit.refusal(attributes, path, refusal.getStatus());
            throw refusal;
        }
    }

    private Caller admitFirst(Attributes attributes, String method, boolean safe, AccessRequirement requirement) {
        var peer = attributes.get(PEER);
        if (peer != null) {
            requireCurrentState(peer.get(), safe, requirement);
            return admit(attributes, method, requirement);
        }
        if (tls) {
            throw AccessPolicy.unauthenticated("the connection has no client certificate");
        }
        if (requirement instanceof AccessRequirement.Undeclared) {
            throw AccessPolicy.undeclared(method);
        }
        return Caller.ANONYMOUS;
    }

    private Caller admit(Attributes attributes, String method, AccessRequirement requirement) {
        var peer = attributes.get(PEER).get();
        var granted = attributes.get(SESSION_ROLE);
        var state = consensus.journal().state();
        long now = System.currentTimeMillis();
        return granted == null
                ? AccessPolicy.admit(peer, method, requirement, state, now)
                : AccessPolicy.admitSession(peer, granted, method, requirement, state, now);
    }

    /// A node that was down or partitioned may have missed a revocation, and must not forward a change on that basis.
    /// Reads need no quorum after the start unless the node has seen access control in use.
    private void requireCurrentState(PeerIdentity peer, boolean safe, AccessRequirement requirement) {
        if (peer.node() || !(requirement instanceof AccessRequirement.AtLeast)) {
            return;
        }
        if (!caughtUp && marker.isSet()) {
            catchUp();
        } else if (!safe && (!caughtUp || consensus.cutOff())) {
            consensus.barrier();
            caughtUp = true;
        }
    }

    private void catchUp() {
        try {
            consensus.barrier();
            caughtUp = true;
        } catch (StatusRuntimeException e) {
            throw Statuses.of(
                    Statuses.hasReason(e, ErrorReason.ERROR_REASON_NO_QUORUM)
                            ? ErrorReason.ERROR_REASON_NO_QUORUM
                            : ErrorReason.ERROR_REASON_NO_LEADER,
                    e.getStatus().getDescription() + ". This node has had no quorum since it started, so it answers"
                            + " only node certificates: run 'fci status --as-node' as root on a node");
        }
    }

    private void recheckStreams() {
        for (var stream : streams) {
            try {
                stream.recheck();
            } catch (RuntimeException e) {
                // An exception would end the task, and with it the check of all other streams.
                UnaryCalls.bug(e);
            }
        }
    }

    @Override
    public void close() {
        subscription.close();
        rechecker.close();
    }
}
