package io.fci.metrics;

import io.fci.consensus.Journal;
import io.fci.core.state.Access.Role;
import io.fci.http.HttpReply;
import io.fci.http.HttpRoute;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Answers scrapes. Thread-safe.
public final class MetricsExporter implements AutoCloseable {
    private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";
    /// An election is not a loss of the quorum.
    private static final Duration MAX_ELECTION = Duration.ofSeconds(2);
    private static final long NEVER = -1;
    /// A busy node is always a few entries behind, for a few milliseconds each.
    private static final long MAX_BACKLOG = 100;

    private final MetricSources sources;
    private final FailoverCounters counters;
    private final GroupMetrics groups = new GroupMetrics();
    private volatile Journal.@Nullable Subscription subscription;
    /// Prometheus sees only the difference between two samples. So a series starts at 0, and reports what happened
    /// before its first scrape, such as a failover right after a restart, in the second.
    private long scrapedRevision = NEVER;
    private long scrapedCommitIndex = NEVER;

    public MetricsExporter(MetricSources sources) {
        this.sources = sources;
        this.counters = new FailoverCounters(sources.config().node());
    }

    /// Call when the node has replayed its log, and before it takes any group.
    public void caughtUp() {
        subscription = sources.journal().follow(counters);
    }

    public HttpRoute route() {
        return new HttpRoute("/metrics", Role.VIEWER, _ -> HttpReply.of(200, CONTENT_TYPE, scrape()));
    }

    /// One scrape at a time, which bounds the CPU and heap that they take.
    synchronized byte[] scrape() {
        var leadership = sources.journal().leadership();
        var profile = sources.config().profile();
        long maxSilenceMillis = MAX_ELECTION.plusNanos(profile.leaseNanos() + profile.reactionNanos()).toMillis();
        boolean quorum = leadership.heardMillisAgo() >= 0 && leadership.heardMillisAgo() <= maxSilenceMillis;
        var progress = sources.journal().progress();
        boolean stale = !quorum || subscription == null || isBehind(progress);
        var state = sources.journal().state();

        var out = new MetricWriter();
        LocalMetrics.write(out, sources, leadership, quorum);
        LocalMetrics.writeCounters(out, counters, scrapedRevision == NEVER);
        SuspensionMetrics.write(out, sources.guard().suspensions(), scrapedRevision == NEVER);
        ClusterMetrics.write(out, state, stale);
        ClusterMetrics.write(out, sources.health().apply(state));
        groups.write(out, state, counters, scrapedRevision);
        CopyMetrics.write(out, state, sources.lags());
        ProcessMetrics.write(out);
        scrapedRevision = state.revision();
        scrapedCommitIndex = progress.committed();
        return out.toBytes();
    }

    /// A small backlog counts only if it has lasted since the previous scrape.
    private boolean isBehind(Journal.Progress progress) {
        return progress.committed() - progress.applied() > MAX_BACKLOG
                || progress.applied() < Math.min(progress.committed(), scrapedCommitIndex);
    }

    @Override
    public void close() {
        var current = subscription;
        if (current != null) {
            current.close();
        }
    }
}
