package io.fci.api.codec;

import io.fci.core.state.HealthCheck;
import io.fci.core.state.HealthReport;

/// Health checks as they are specified, and what they said.
final class HealthWriter {
    private HealthWriter() {}

    static io.fci.v1.HealthCheck write(HealthCheck check) {
        var message = io.fci.v1.HealthCheck.newBuilder()
                .setInterval(Durations.of(check.intervalMillis()))
                .setTimeout(Durations.of(check.timeoutMillis()))
                .setFailures(check.failures())
                .setGrace(Durations.of(check.graceMillis()));
        switch (check.way()) {
            case HealthCheck.Tcp(var port) -> message.getTcpBuilder().setPort(port.number())
                    .setAddress(port.address().orElse(""));
            case HealthCheck.Http(var port, var tls, var path, var host, var statuses) -> message.getHttpBuilder()
                    .setPort(port.number()).setAddress(port.address().orElse("")).setTls(tls).setPath(path)
                    .setHost(host.orElse("")).addAllExpectedStatus(statuses);
            case HealthCheck.Grpc(var port, var tls, var service, var host) -> message.getGrpcBuilder()
                    .setPort(port.number()).setAddress(port.address().orElse("")).setTls(tls).setService(service)
                    .setHost(host.orElse(""));
            case HealthCheck.Itself _ -> throw new IllegalArgumentException("it follows from the process");
            case HealthCheck.Exec(var command) -> message.getExecBuilder().addAllCommand(command);
        }
        return message.build();
    }

    static io.fci.v1.HealthReport write(HealthReport health) {
        return io.fci.v1.HealthReport.newBuilder().setOk(health.well()).setMessage(health.words())
                .setSince(Timestamps.of(health.sinceWall())).build();
    }
}
