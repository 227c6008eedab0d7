package io.fci.api.access;

import com.google.protobuf.Message;
import io.fci.api.call.Caller;
import io.fci.core.state.Access;
import io.fci.core.state.State;
import io.fci.proto.journal.AuditProto.AuditRecord;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Describes logins, refusals and reads for the audit log, by names and never by values. Thread-safe; never blocks.
public final class AccessAudit {
    private final Supplier<State> state;
    private volatile Consumer<AuditRecord> log = _ -> {};

    AccessAudit(Supplier<State> state) {
        this.state = state;
    }

    /// @param log must not block
    public void writeTo(Consumer<AuditRecord> log) {
        this.log = log;
    }

    public void login(Attributes session, String path) {
        log.accept(record(AuditRecord.Type.LOGIN, session, path).build());
    }

    /// Ignores a status that is no refusal of access, such as that of a lost quorum.
    ///
    /// @param action the name of an RPC, or an HTTP path without its query
    public void refusal(Attributes transport, String action, Status status) {
        if (status.getCode() == Status.Code.PERMISSION_DENIED || status.getCode() == Status.Code.UNAUTHENTICATED) {
            log.accept(record(AuditRecord.Type.REFUSAL, transport, action)
                    .setReason(Objects.requireNonNullElse(status.getDescription(), "")).build());
        }
    }

    /// @param name what the certificate claims
    public void refusedHandshake(String name, String fingerprint) {
        log.accept(AuditRecord.newBuilder().setType(AuditRecord.Type.REFUSAL).setAuthor(name).setKey(fingerprint)
                .setAction("TLS").setReason("the certificate is not trusted, and its key is not listed").build());
    }

    void read(AuditRecord.Type type, Attributes transport, String method, Message request) {
        var name = request.getDescriptorForType().findFieldByName("name");
        log.accept(record(type, transport, method).setObject(name == null ? "" : request.getField(name).toString())
                .build());
    }

    private AuditRecord.Builder record(AuditRecord.Type type, Attributes transport, String action) {
        var record = AuditRecord.newBuilder().setType(type).setAction(action).setAuthor(Caller.ANONYMOUS.principal())
                .setSession(transport.get(AccessControl.SESSION_ROLE) != null);
        if (transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote) {
            record.setAddress(remote.getHostString());
        }
        var identity = transport.get(AccessControl.PEER);
        if (identity == null) {
            return record;
        }
        try {
            var peer = identity.get();
            return record.setKey(peer.fingerprint()).setAuthor(
                    state.get().access().withKey(peer.fingerprint()).map(Access.User::name).orElse(peer.commonName()));
        } catch (StatusRuntimeException sessionEnded) {
            return record;
        }
    }
}
