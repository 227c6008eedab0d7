package io.fci.api.service;

import io.fci.api.call.Consensus;
import io.fci.api.call.UnaryCalls;
import io.fci.time.BackgroundTask;
import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.time.Duration;
import java.util.List;

/// What load balancers and probes are told by gRPC's own health service: whether this node can answer for the cluster. It serves when
/// there is a cluster and this node has caught up with a quorum; an open port alone means nothing.
public final class Health implements AutoCloseable {
    /// Also keeps the freshness of the state current for the name server, when nobody watches.
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final HealthStatusManager manager = new HealthStatusManager();
    private final Consensus consensus;
    private final List<String> services;
    private final BackgroundTask task = new BackgroundTask("fci-health").onPlatformThread();
    private volatile boolean served;

    /// @param services the full names that a check may ask for
    public Health(Consensus consensus, List<String> services) {
        this.services = List.copyOf(services);
        this.consensus = consensus;
        tell(ServingStatus.NOT_SERVING);
        task.every(Duration.ZERO, INTERVAL, this::look);
    }

    public BindableService service() {
        return manager.getHealthService();
    }

    public boolean isServing() {
        return served;
    }

    private void look() {
        boolean serves;
        try {
            serves = serves();
        } catch (RuntimeException e) {
            // Whoever is asked again in a moment must not go on saying what was true before.
            UnaryCalls.bug(e);
            serves = false;
        }
        if (serves != served) {
            served = serves;
            tell(serves ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
        }
    }

    private boolean serves() {
        return consensus.freshness().refresh() && consensus.journal().state().clusterId().isPresent();
    }

    private void tell(ServingStatus status) {
        manager.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
        manager.setStatus("fci.v1", status);
        services.forEach(service -> manager.setStatus(service, status));
    }

    @Override
    public void close() {
        task.close();
        manager.enterTerminalState();
    }
}
