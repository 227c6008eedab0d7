package io.fci.http;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.fci.api.access.AccessAudit;
import io.fci.api.call.Statuses;
import io.fci.v1.ErrorReason;
import io.fci.v1.OptionsProto;
import io.fci.v1.Role;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/// Serves RPCs as JSON, through the same handlers and interceptors as the gRPC port.
final class ApiBridge {
    static final String PREFIX = "/api/";
    private static final String TIMEOUT_HEADER = "X-FCI-Timeout-Ms";
    /// Lets a client that has a cheaper way to get the state spare the node the printing of a large message.
    private static final String SIZE_HEADER = "X-FCI-Max-Message-Bytes";
    private static final long MAX_TIMEOUT_MILLIS = 30_000;
    /// The others define commands, issue credentials or return all secrets. A stolen cookie must not be worth that.
    private static final Set<String> SERVED_ADMIN_METHODS = Set.of("fci.v1.OutputService/ReadOutput");
    /// It would let a session renew itself for ever.
    private static final String LOGIN_SERVICE = "fci.v1.DashboardService";

    private final Map<String, ServerMethodDefinition<?, ?>> methods;
    private final AccessAudit audit;
    private final ScheduledExecutorService deadlines;
    private final Semaphore calls;
    private final Semaphore streams;
    /// Printing is most of the cost of a call. One at a time, it takes one processor at most.
    private final Lock printing = new ReentrantLock(true);

    ApiBridge(List<ServerServiceDefinition> services, AccessAudit audit, HttpLimits limits,
            ScheduledExecutorService deadlines) {
        methods = services.stream().filter(service -> service.getServiceDescriptor().getName().startsWith("fci.v1."))
                .flatMap(service -> service.getMethods().stream())
                .collect(
                        Collectors.toMap(method -> method.getMethodDescriptor().getFullMethodName(), method -> method));
        this.audit = audit;
        this.deadlines = deadlines;
        calls = new Semaphore(limits.calls());
        streams = new Semaphore(limits.streams());
    }

    /// Blocks until the call has ended.
    void call(HttpExchange exchange, Attributes credentials) {
        var method = methods.get(exchange.path().substring(PREFIX.length()));
        if (method == null) {
            exchange.send(JsonReplies.error(404, "there is no such method; the path is /api/fci.v1.SERVICE/METHOD"));
        } else if (!isServed(method.getMethodDescriptor())) {
            var descriptor = method.getMethodDescriptor();
            var why = descriptor.getBareMethodName() + " is not available over HTTP; use fci or gRPC";
            audit.refusal(credentials, descriptor.getFullMethodName(), Status.PERMISSION_DENIED.withDescription(why));
            exchange.send(JsonReplies.error(403, why));
        } else {
            run(method, exchange, credentials);
        }
    }

    private static boolean isServed(MethodDescriptor<?, ?> method) {
        var role = ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor()).getMethodDescriptor().getOptions()
                .getExtension(OptionsProto.requiredRole);
        return method.getType().clientSendsOneMessage() && !LOGIN_SERVICE.equals(method.getServiceName())
                && (role != Role.ROLE_ADMIN || SERVED_ADMIN_METHODS.contains(method.getFullMethodName()));
    }

    private <Q, A> void run(ServerMethodDefinition<Q, A> method, HttpExchange exchange, Attributes credentials) {
        var descriptor = method.getMethodDescriptor();
        boolean unary = descriptor.getType().serverSendsOneMessage();
        var room = unary ? calls : streams;
        if (!room.tryAcquire()) {
            exchange.send(
                    JsonReplies.busy("this node is serving too many " + (unary ? "calls" : "streams") + " over HTTP"));
            return;
        }
        try (var context = unary
                ? Context.ROOT.withDeadlineAfter(limit(exchange, TIMEOUT_HEADER, MAX_TIMEOUT_MILLIS),
                        TimeUnit.MILLISECONDS, deadlines)
                : Context.ROOT.withCancellation()) {
            var request = parse(descriptor, exchange.bodyText());
            new BridgedCall<>(descriptor, credentials, exchange, this::print,
                    limit(exchange, SIZE_HEADER, Integer.MAX_VALUE))
                    .run(method.getServerCallHandler(), request, context);
        } finally {
            room.release();
        }
    }

    /// The header's value, which can only lower the maximum.
    private static long limit(HttpExchange exchange, String header, long maximum) {
        var text = exchange.header(header).orElse(Long.toString(maximum));
        if (!text.matches("[1-9][0-9]{0,9}")) {
            throw Statuses.of(ErrorReason.ERROR_REASON_INVALID_FIELD, header + " must be a positive number");
        }
        return Math.min(Long.parseLong(text), maximum);
    }

    private static <Q> Q parse(MethodDescriptor<Q, ?> method, String json) {
        var marshaller = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
        var request = ((Message) marshaller.getMessagePrototype()).newBuilderForType();
        try {
            JsonFormat.parser().merge(json.isBlank() ? "{}" : json, request);
        } catch (InvalidProtocolBufferException e) {
            throw Statuses.of(ErrorReason.ERROR_REASON_INVALID_FIELD, "the body is not a "
                    + request.getDescriptorForType().getName() + " in JSON: "
                    + String.valueOf(e.getMessage()).replaceFirst("(?s)^(.{300}).+", "$1..."));
        }
        return marshaller.getMessageClass().cast(request.build());
    }

    private byte[] print(Message message) {
        printing.lock();
        try {
            return JsonReplies.line(message);
        } finally {
            printing.unlock();
        }
    }
}
