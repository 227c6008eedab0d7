package io.fci.api.access;

import io.fci.api.codec.ApiRoles;
import io.fci.core.state.Access.Role;
import io.fci.v1.OptionsProto;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;

/// Who may call a method.
sealed interface Requirement {
    /// Services between nodes, which act in the cluster's own name.
    record NodesOnly() implements Requirement {}

    /// The era's status, from which a former member learns that the cluster was recovered without it. Such a node may no
    /// longer be in this node's configuration file.
    record SignedByCa() implements Requirement {}

    /// The method declares no role.
    record Undeclared() implements Requirement {}

    /// Health and reflection, which reveal nothing of the configuration: any role.
    record AnyRole() implements Requirement {}

    record AtLeast(Role role) implements Requirement {}

    static Requirement of(MethodDescriptor<?, ?> method) {
        var name = method.getFullMethodName();
        if (name.equals("fci.journal.v1.EraService/GetStatus")) {
            return new SignedByCa();
        }
        if (name.startsWith("fci.journal.")) {
            return new NodesOnly();
        }
        if (name.startsWith("grpc.health.v1.") || name.startsWith("grpc.reflection.")) {
            return new AnyRole();
        }
        if (!(method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema)) {
            return new Undeclared();
        }
        return ApiRoles.read(schema.getMethodDescriptor().getOptions().getExtension(OptionsProto.requiredRole))
                .<Requirement>map(AtLeast::new).orElseGet(Undeclared::new);
    }
}
