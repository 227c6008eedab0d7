module app {
    requires io.fci.client;
    requires io.fci.proto;
    requires io.grpc;
    requires io.grpc.stub;
    requires com.google.protobuf;
}
