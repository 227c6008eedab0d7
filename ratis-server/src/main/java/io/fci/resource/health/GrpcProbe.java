package io.fci.resource.health;

import io.fci.core.state.HealthCheck;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/// The health service that every gRPC library brings.
final class GrpcProbe {
    private GrpcProbe() {}

    static HealthAnswer ask(HealthCheck.Grpc check, InetSocketAddress at, long timeoutMillis,
            UnaryOperator<String> discreet) throws InterruptedException {
        var asked = "grpc " + HealthProbes.words(at) + (check.service().isEmpty() ? "" : " " + check.service());
        var builder = NettyChannelBuilder.forAddress(at, credentials(check.tls()));
        ManagedChannel channel;
        try {
            check.host().ifPresent(builder::overrideAuthority);
            channel = builder.build();
        } catch (IllegalArgumentException e) {
            return HealthAnswer.no(asked, HealthProbes.why(e));
        }
        try {
            var status = HealthGrpc.newBlockingStub(channel).withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
                    .check(HealthCheckRequest.newBuilder().setService(check.service()).build()).getStatus();
            return new HealthAnswer(status == ServingStatus.SERVING, asked + " answers " + status);
        } catch (StatusRuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return HealthAnswer.no(asked, why(e, timeoutMillis, discreet));
        } finally {
            channel.shutdownNow();
        }
    }

    private static ChannelCredentials credentials(boolean tls) {
        return tls
                ? TlsChannelCredentials.newBuilder().trustManager(new Unverified()).build()
                : InsecureChannelCredentials.create();
    }

    private static String why(StatusRuntimeException e, long timeoutMillis, UnaryOperator<String> discreet) {
        var code = e.getStatus().getCode();
        if (code == Status.Code.DEADLINE_EXCEEDED) {
            return HealthProbes.silent(timeoutMillis);
        }
        var cause = e.getCause();
        var detail = cause == null
                ? Optional.ofNullable(e.getStatus().getDescription()).map(discreet).map(HealthAnswer::line).orElse("")
                : HealthProbes.why(cause);
        return code + (detail.isEmpty() ? "" : ", " + detail);
    }
}
