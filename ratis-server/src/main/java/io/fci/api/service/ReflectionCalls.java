package io.fci.api.service;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.rpc.ErrorInfo;
import io.fci.v1.ErrorsProto;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Server reflection. gRPC's own implementation lists every service on the port, including those between nodes, and
/// omits the types of error details, because no service imports them.
public final class ReflectionCalls extends ServerReflectionGrpc.ServerReflectionImplBase {
    private final SortedSet<String> services = new TreeSet<>();
    private final Map<String, FileDescriptor> files = new HashMap<>();
    private final Map<String, FileDescriptor> symbols = new HashMap<>();
    private final List<FieldDescriptor> extensions = new ArrayList<>();

    public ReflectionCalls(List<ServerServiceDefinition> served) {
        Stream.concat(served.stream().map(ServerServiceDefinition::getServiceDescriptor),
                Stream.of(ServerReflectionGrpc.getServiceDescriptor())).forEach(service -> {
                    services.add(service.getName());
                    index(((ProtoServiceDescriptorSupplier) service.getSchemaDescriptor()).getFileDescriptor());
                });
        // The file of ErrorInfo also has BadRequest.
        index(ErrorInfo.getDescriptor().getFile());
        index(com.google.rpc.Status.getDescriptor().getFile());
        index(ErrorsProto.getDescriptor());
    }

    private void index(FileDescriptor file) {
        if (files.putIfAbsent(file.getName(), file) != null) {
            return;
        }
        file.getDependencies().forEach(this::index);
        name(file.getServices());
        file.getServices().forEach(service -> name(service.getMethods()));
        name(file.getEnumTypes());
        name(file.getExtensions());
        extensions.addAll(file.getExtensions());
        index(file.getMessageTypes());
    }

    private void index(List<Descriptor> messages) {
        name(messages);
        for (var message : messages) {
            name(message.getFields());
            name(message.getEnumTypes());
            extensions.addAll(message.getExtensions());
            index(message.getNestedTypes());
        }
    }

    private void name(List<? extends GenericDescriptor> descriptors) {
        descriptors.forEach(descriptor -> symbols.put(descriptor.getFullName(), descriptor.getFile()));
    }

    @Override
    public StreamObserver<ServerReflectionRequest> serverReflectionInfo(
            StreamObserver<ServerReflectionResponse> caller) {
        var session = new Session((ServerCallStreamObserver<ServerReflectionResponse>) caller);
        session.stream.disableAutoRequest();
        session.stream.setOnReadyHandler(session::requestNext);
        // With a handler, a response to a cancelled call is dropped instead of throwing.
        session.stream.setOnCancelHandler(() -> {});
        session.requestNext();
        return session;
    }

    /// Takes the next request only when the caller has room for the response. gRPC serializes the callbacks.
    private final class Session implements StreamObserver<ServerReflectionRequest> {
        private final ServerCallStreamObserver<ServerReflectionResponse> stream;
        private boolean requested;

        Session(ServerCallStreamObserver<ServerReflectionResponse> stream) {
            this.stream = stream;
        }

        void requestNext() {
            if (!requested && stream.isReady()) {
                requested = true;
                stream.request(1);
            }
        }

        @Override
        public void onNext(ServerReflectionRequest request) {
            stream.onNext(answer(request).setValidHost(request.getHost()).setOriginalRequest(request).build());
            requested = false;
            requestNext();
        }

        @Override
        public void onError(Throwable cause) {
            // The caller has cancelled, and the session holds nothing.
        }

        @Override
        public void onCompleted() {
            stream.onCompleted();
        }
    }

    private ServerReflectionResponse.Builder answer(ServerReflectionRequest request) {
        return switch (request.getMessageRequestCase()) {
            case LIST_SERVICES -> serviceList();
            case FILE_BY_FILENAME -> file(files.get(request.getFileByFilename()));
            case FILE_CONTAINING_SYMBOL -> file(symbols.get(request.getFileContainingSymbol()));
            case FILE_CONTAINING_EXTENSION ->
                file(extensionsOf(request.getFileContainingExtension().getContainingType())
                        .filter(field -> field.getNumber() == request.getFileContainingExtension().getExtensionNumber())
                        .findFirst().map(FieldDescriptor::getFile).orElse(null));
            case ALL_EXTENSION_NUMBERS_OF_TYPE -> extensionNumbers(request.getAllExtensionNumbersOfType());
            case MESSAGEREQUEST_NOT_SET -> error(Status.Code.UNIMPLEMENTED, "unknown kind of request");
        };
    }

    private ServerReflectionResponse.Builder serviceList() {
        var response = ServerReflectionResponse.newBuilder();
        services.forEach(name -> response.getListServicesResponseBuilder().addServiceBuilder().setName(name));
        return response;
    }

    private Stream<FieldDescriptor> extensionsOf(String type) {
        return extensions.stream().filter(field -> field.getContainingType().getFullName().equals(type));
    }

    private ServerReflectionResponse.Builder extensionNumbers(String type) {
        if (!symbols.containsKey(type)) {
            return error(Status.Code.NOT_FOUND, "no such type");
        }
        var response = ServerReflectionResponse.newBuilder();
        response.getAllExtensionNumbersResponseBuilder().setBaseTypeName(type)
                .addAllExtensionNumber(extensionsOf(type).map(FieldDescriptor::getNumber).toList());
        return response;
    }

    private static ServerReflectionResponse.Builder file(@Nullable FileDescriptor file) {
        if (file == null) {
            return error(Status.Code.NOT_FOUND, "no such file, symbol or extension");
        }
        var all = new LinkedHashSet<FileDescriptor>();
        addWithImports(file, all);
        var response = ServerReflectionResponse.newBuilder();
        all.forEach(each -> response.getFileDescriptorResponseBuilder()
                .addFileDescriptorProto(each.toProto().toByteString()));
        return response;
    }

    private static void addWithImports(FileDescriptor file, Set<FileDescriptor> all) {
        if (all.add(file)) {
            file.getDependencies().forEach(imported -> addWithImports(imported, all));
        }
    }

    private static ServerReflectionResponse.Builder error(Status.Code code, String message) {
        var response = ServerReflectionResponse.newBuilder();
        response.getErrorResponseBuilder().setErrorCode(code.value()).setErrorMessage(message);
        return response;
    }
}
