package io.fci.client;

import io.fci.v1.GetReportFilesRequest;
import io.fci.v1.GetReportFilesResponse;
import io.fci.v1.Incident;
import io.fci.v1.SimulateResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The calls of an [FciClient] with futures. They share its connections, retries and errors, and no thread waits for them.
///
/// A future completes on a callback thread of the client, never on a transport thread, so a dependent stage may block.
/// Cancelling the returned future stops the call and its retries; a mutation may still take effect. As with any
/// `CompletableFuture`, cancelling a dependent stage does not. A call keeps the values of the current gRPC context, but
/// not its deadline or cancellation.
public final class AsyncClient {
    private final FciClient client;
    private final Calls calls;

    AsyncClient(FciClient client, Calls calls) {
        this.client = client;
        this.calls = calls;
    }

    /// {@return the calls of [Groups] with futures}
    public AsyncGroups groups() {
        return new AsyncGroups(calls, client.groups());
    }

    /// {@return the calls of [Nodes] with futures}
    public AsyncNodes nodes() {
        return new AsyncNodes(calls, client.nodes());
    }

    /// {@return the calls of [Resources] with futures}
    public AsyncResources resources() {
        return new AsyncResources(calls, client.resources());
    }

    /// {@return the calls of [Holds] with futures}
    public AsyncHolds holds() {
        return new AsyncHolds(calls, client.holds());
    }

    /// {@return the calls of [ClusterSettings] with futures}
    public AsyncClusterSettings settings() {
        return new AsyncClusterSettings(calls, client.settings());
    }

    /// {@return the calls of [Users] with futures}
    public AsyncUsers users() {
        return new AsyncUsers(calls, client.users());
    }

    /// {@return the calls of [JoinTokens] with futures}
    public AsyncJoinTokens tokens() {
        return new AsyncJoinTokens(calls, client.tokens());
    }

    /// {@return the calls of [Operations] with futures}
    public AsyncOperations operations() {
        return new AsyncOperations(calls, client.operations());
    }

    /// {@return the calls of [NotificationTargets] with futures}
    public AsyncNotificationTargets notifications() {
        return new AsyncNotificationTargets(calls, client.notifications());
    }

    /// {@return the calls of [Events] with futures}
    public AsyncEvents events() {
        return new AsyncEvents(calls, client.events());
    }

    /// {@return the calls of [Instances] with futures}
    public AsyncInstances instances() {
        return new AsyncInstances(calls, client.instances());
    }

    /// Asynchronous form of [FciClient#reportFiles(GetReportFilesRequest)].
    ///
    /// @param request which node, and which files
    /// @return a future of the files
    public CompletableFuture<GetReportFilesResponse> reportFiles(GetReportFilesRequest request) {
        return calls.async(client.reportFilesAction(request));
    }

    /// Asynchronous form of [FciClient#simulate(List)].
    ///
    /// @param incidents failures and drains that happen together
    /// @return a future of the plan
    public CompletableFuture<SimulateResponse> simulate(List<Incident> incidents) {
        return calls.async(client.simulateAction(incidents));
    }
}
