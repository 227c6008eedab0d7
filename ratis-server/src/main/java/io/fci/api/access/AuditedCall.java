package io.fci.api.access;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.fci.api.call.Caller;
import io.fci.core.state.Access.Role;
import io.fci.proto.journal.AuditProto.AuditRecord;
import io.fci.v1.BackupResponse;
import io.fci.v1.ReadOutputResponse;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/// An admitted call of the public API: records its first response with secrets, and a later refusal.
final class AuditedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final AccessAudit audit;
    private volatile Message request = Empty.getDefaultInstance();
    private volatile boolean examinesResponses;

    AuditedCall(ServerCall<Q, A> call, Caller caller, AccessAudit audit) {
        super(call);
        this.audit = audit;
        // Lower roles get redacted responses.
        examinesResponses = caller.role() == Role.ADMIN;
    }

    Listener<Q> observe(Listener<Q> handler) {
        return new SimpleForwardingServerCallListener<>(handler) {
            @Override
            public void onMessage(Q message) {
                request = (Message) message;
                super.onMessage(message);
            }
        };
    }

    /// It goes by the response, so a new RPC that returns a definition is covered.
    @Override
    public void sendMessage(A message) {
        if (examinesResponses && (message instanceof BackupResponse || message instanceof ReadOutputResponse
                || Redaction.hasSecrets((Message) message))) {
            examinesResponses = false;
            audit.read(message instanceof BackupResponse ? AuditRecord.Type.BACKUP : AuditRecord.Type.SECRET_READ,
                    getAttributes(), getMethodDescriptor().getFullMethodName(), request);
        }
        super.sendMessage(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        audit.refusal(getAttributes(), getMethodDescriptor().getFullMethodName(), status);
        super.close(status, trailers);
    }
}
