package app;

import io.fci.v1.Group;

/** Messages from the newest protoc that import FCI's .proto files from the jar, without a declared protobuf version. */
public final class OwnMessagesProbe {
    public static void main(String[] args) throws Exception {
        var builder = Report.newBuilder().putByName("a", Group.newBuilder().setName("groups/a").build());
        builder.getGroupBuilder().setName("groups/b");
        var report = Report.parseFrom(builder.build().toByteArray());
        Probe.check(report.equals(builder.build()) && report.toString().contains("groups/b"), report);
        Probe.main(args);
    }
}
