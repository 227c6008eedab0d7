package io.fci.api.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.Feature;
import io.fci.v1.GroupSpec;
import org.junit.jupiter.api.Test;

class GrpcHostTest {
    @Test
    void aHostIsKeptAndNeedsItsFeature() {
        var message = GroupSpec.newBuilder();
        var resource = message.addResourcesBuilder().setId("service");
        resource.getProcessBuilder().addCommand("/bin/true");
        var grpc = resource.addChecksBuilder().getGrpcBuilder().setPort(443);
        var reader = new GroupReader(false);
        assertThat(reader.spec("spec", message.build()).needs()).contains(Feature.HEALTH_CHECKS);

        grpc.setHost("orders.example.net");
        var spec = reader.spec("spec", message.build());
        assertThat(spec.needs()).contains(Feature.GRPC_CHECK_HOST);
        assertThat(HealthWriter.write(spec.resources().getFirst().checks().getFirst()).getGrpc())
                .isEqualTo(grpc.build());
    }
}
