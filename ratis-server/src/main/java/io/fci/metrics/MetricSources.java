package io.fci.metrics;

import io.fci.api.call.CallStatistics;
import io.fci.audit.AuditLog;
import io.fci.config.NodeConfig;
import io.fci.consensus.Journal;
import io.fci.core.health.ClusterHealth;
import io.fci.core.replication.CopyLag;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.time.LatencyHistogram;
import io.fci.transport.tls.Credentials;
import io.fci.validate.GuardStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// The parts of a node that a scrape reads. None of them blocks.
///
/// @param credentials empty without TLS
public record MetricSources(NodeConfig config, Journal journal, LatencyHistogram commits, LatencyHistogram fsyncs,
        GuardStatistics guard, CallStatistics calls, Optional<Credentials> credentials,
        Function<State, ClusterHealth> health, Function<GroupName, Map<NodeName, CopyLag>> lags,
        Supplier<AuditLog.Backlog> audit) {}
