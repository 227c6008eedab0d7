package io.fci.client;

import io.fci.v1.BringGroupOnlineRequest;
import io.fci.v1.ClearGroupFailuresRequest;
import io.fci.v1.CreateGroupRequest;
import io.fci.v1.DeleteGroupRequest;
import io.fci.v1.Explanation;
import io.fci.v1.GetGroupClaimsRequest;
import io.fci.v1.GetGroupClaimsResponse;
import io.fci.v1.GetGroupRequest;
import io.fci.v1.GetGroupResponse;
import io.fci.v1.Group;
import io.fci.v1.ListGroupsResponse;
import io.fci.v1.MoveGroupRequest;
import io.fci.v1.ReadOptions;
import io.fci.v1.RebuildCopyRequest;
import io.fci.v1.RenameGroupRequest;
import io.fci.v1.TakeGroupOfflineRequest;
import io.fci.v1.UpdateGroupRequest;
import io.fci.v1.ValidateGroupResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// The calls of [Groups] with futures. See [AsyncClient] for threads and cancellation.
public final class AsyncGroups {
    private final Calls calls;
    private final Groups groups;

    AsyncGroups(Calls calls, Groups groups) {
        this.calls = calls;
        this.groups = groups;
    }

    /// Asynchronous form of [Groups#get(String)].
    ///
    /// @param name its name
    /// @return a future of the group
    public CompletableFuture<Group> get(String name) {
        return calls.async(groups.getAction(name));
    }

    /// Asynchronous form of [Groups#read(GetGroupRequest)].
    ///
    /// @param request the request
    /// @return a future of the group and the header with its revision
    public CompletableFuture<GetGroupResponse> read(GetGroupRequest request) {
        return calls.async(groups.readAction(request));
    }

    /// Asynchronous form of [Groups#explain(String, ReadOptions)].
    ///
    /// @param name its name
    /// @param read the consistency of the read
    /// @return a future of the explanation
    public CompletableFuture<Explanation> explain(String name, ReadOptions read) {
        return calls.async(groups.explainAction(name, read));
    }

    /// Asynchronous form of [Groups#list()].
    ///
    /// @return a future of the groups, sorted by name
    public CompletableFuture<List<Group>> list() {
        return list("");
    }

    /// Asynchronous form of [Groups#list(String)].
    ///
    /// @param labelSelector in Kubernetes syntax, such as `team=orders,tier in (db,cache),!canary`; empty for all
    ///     groups
    /// @return a future of the groups, sorted by name
    public CompletableFuture<List<Group>> list(String labelSelector) {
        return calls.async(groups.listAction(labelSelector));
    }

    /// Asynchronous form of [Groups#list(ReadOptions)].
    ///
    /// @param read the consistency of the read
    /// @return a future of all pages as one response, with the header of the first page; no later page is older
    public CompletableFuture<ListGroupsResponse> list(ReadOptions read) {
        return list(read, "");
    }

    /// Asynchronous form of [Groups#list(ReadOptions, String)].
    ///
    /// @param read the consistency of the read
    /// @param labelSelector in Kubernetes syntax, such as `team=orders,tier in (db,cache),!canary`; empty for all
    ///     groups
    /// @return a future of all pages as one response, with the header of the first page; no later page is older
    public CompletableFuture<ListGroupsResponse> list(ReadOptions read, String labelSelector) {
        return calls.async(groups.listAction(read, labelSelector));
    }

    /// Asynchronous form of [Groups#summaries(ReadOptions)].
    ///
    /// @param read the consistency of the read
    /// @return a future of all pages as one response, with the header of the first page; no later page is older
    public CompletableFuture<ListGroupsResponse> summaries(ReadOptions read) {
        return summaries(read, "");
    }

    /// Asynchronous form of [Groups#summaries(ReadOptions, String)].
    ///
    /// @param read the consistency of the read
    /// @param labelSelector in Kubernetes syntax, such as `team=orders,tier in (db,cache),!canary`; empty for all
    ///     groups
    /// @return a future of all pages as one response, with the header of the first page; no later page is older
    public CompletableFuture<ListGroupsResponse> summaries(ReadOptions read, String labelSelector) {
        return calls.async(groups.summariesAction(read, labelSelector));
    }

    /// Asynchronous form of [Groups#overview(ReadOptions, String)].
    ///
    /// @param read the consistency of the read
    /// @param labelSelector in Kubernetes syntax; empty for all groups
    /// @return a future of all pages as one response, with the header of the first page; no later page is older
    public CompletableFuture<ListGroupsResponse> overview(ReadOptions read, String labelSelector) {
        return calls.async(groups.overviewAction(read, labelSelector));
    }

    /// Asynchronous form of [Groups#claims(GetGroupClaimsRequest)].
    ///
    /// @param request the group's name and, optionally, a proposed specification
    /// @return a future of the claims
    public CompletableFuture<GetGroupClaimsResponse> claims(GetGroupClaimsRequest request) {
        return calls.async(groups.claimsAction(request));
    }

    /// Asynchronous form of [Groups#validate(Group)].
    ///
    /// @param group the group
    /// @return a future of all problems that were found
    public CompletableFuture<ValidateGroupResponse> validate(Group group) {
        return calls.async(groups.validateAction(group));
    }

    /// Asynchronous form of [Groups#create(Group)].
    ///
    /// @param group the group
    /// @return a future of the stored group
    public CompletableFuture<Groups.Committed> create(Group group) {
        return create(group, request -> {});
    }

    /// Asynchronous form of [Groups#create(Group, Consumer)].
    ///
    /// @param group the group
    /// @param settings sets further fields of the request
    /// @return a future of the stored group
    public CompletableFuture<Groups.Committed> create(Group group, Consumer<CreateGroupRequest.Builder> settings) {
        return calls.async(groups.createAction(group, settings));
    }

    /// Asynchronous form of [Groups#update(Group)].
    ///
    /// @param group the group
    /// @return a future of the stored group
    public CompletableFuture<Groups.Committed> update(Group group) {
        return update(group, request -> {});
    }

    /// Asynchronous form of [Groups#update(Group, Consumer)].
    ///
    /// @param group the group
    /// @param settings sets further fields of the request
    /// @return a future of the stored group
    public CompletableFuture<Groups.Committed> update(Group group, Consumer<UpdateGroupRequest.Builder> settings) {
        return calls.async(groups.updateAction(group, settings));
    }

    /// Asynchronous form of [Groups#update(String, UnaryOperator)].
    ///
    /// @param name its name
    /// @param change returns the wanted spec and labels; may be called several times
    /// @return a future of the stored group
    public CompletableFuture<Groups.Committed> update(String name, UnaryOperator<Group> change) {
        return update(name, change, request -> {});
    }

    /// Asynchronous form of [Groups#update(String, UnaryOperator, Consumer)].
    ///
    /// @param name its name
    /// @param change returns the wanted spec and labels; may be called several times
    /// @param settings sets further fields of the request
    /// @return a future of the stored group
    public CompletableFuture<Groups.Committed> update(String name, UnaryOperator<Group> change,
            Consumer<UpdateGroupRequest.Builder> settings) {
        return calls.async(groups.updateAction(name, change, settings));
    }

    /// Asynchronous form of [Groups#rename(String, Consumer)].
    ///
    /// @param name its name
    /// @param settings sets the new name and further fields of the request
    /// @return a future of the group under its new name
    public CompletableFuture<Group> rename(String name, Consumer<RenameGroupRequest.Builder> settings) {
        return calls.async(groups.renameAction(name, settings));
    }

    /// Asynchronous form of [Groups#delete(String)].
    ///
    /// @param name its name
    /// @return a future of the operation that takes it offline first, if any
    public CompletableFuture<Optional<OperationHandle>> delete(String name) {
        return delete(name, request -> {});
    }

    /// Asynchronous form of [Groups#delete(String, Consumer)].
    ///
    /// @param name its name
    /// @param settings sets further fields of the request
    /// @return a future of the operation that takes it offline first, if any
    public CompletableFuture<Optional<OperationHandle>> delete(String name,
            Consumer<DeleteGroupRequest.Builder> settings) {
        return calls.async(groups.deleteAction(name, settings));
    }

    /// Asynchronous form of [Groups#deleteWithRevision(String, Consumer)].
    ///
    /// @param name its name
    /// @param settings sets further fields of the request
    /// @return a future of the revision and the operation
    public CompletableFuture<Groups.Deletion> deleteWithRevision(String name,
            Consumer<DeleteGroupRequest.Builder> settings) {
        return calls.async(groups.deleteWithRevisionAction(name, settings));
    }

    /// Asynchronous form of [Groups#online(String)].
    ///
    /// @param name its name
    /// @return a future of the operation
    public CompletableFuture<OperationHandle> online(String name) {
        return online(name, request -> {});
    }

    /// Asynchronous form of [Groups#online(String, Consumer)].
    ///
    /// @param name its name
    /// @param settings sets further fields of the request
    /// @return a future of the operation
    public CompletableFuture<OperationHandle> online(String name, Consumer<BringGroupOnlineRequest.Builder> settings) {
        return calls.async(groups.onlineAction(name, settings));
    }

    /// Asynchronous form of [Groups#offline(String)].
    ///
    /// @param name its name
    /// @return a future of the operation
    public CompletableFuture<OperationHandle> offline(String name) {
        return offline(name, request -> {});
    }

    /// Asynchronous form of [Groups#offline(String, Consumer)].
    ///
    /// @param name its name
    /// @param settings sets further fields of the request
    /// @return a future of the operation
    public CompletableFuture<OperationHandle> offline(String name, Consumer<TakeGroupOfflineRequest.Builder> settings) {
        return calls.async(groups.offlineAction(name, settings));
    }

    /// Asynchronous form of [Groups#move(String)].
    ///
    /// @param name its name
    /// @return a future of the operation
    public CompletableFuture<OperationHandle> move(String name) {
        return move(name, request -> {});
    }

    /// Asynchronous form of [Groups#move(String, Consumer)].
    ///
    /// @param name its name
    /// @param settings sets further fields of the request
    /// @return a future of the operation
    public CompletableFuture<OperationHandle> move(String name, Consumer<MoveGroupRequest.Builder> settings) {
        return calls.async(groups.moveAction(name, settings));
    }

    /// Asynchronous form of [Groups#clear(String, Consumer)].
    ///
    /// @param name its name
    /// @param settings sets further fields of the request
    /// @return a future of the operation that brings it online, if any
    public CompletableFuture<Optional<OperationHandle>> clear(String name,
            Consumer<ClearGroupFailuresRequest.Builder> settings) {
        return calls.async(groups.clearAction(name, settings));
    }

    /// Asynchronous form of [Groups#awaitInSync(String, Duration)].
    ///
    /// @param name the group's name
    /// @param atMost the timeout
    /// @return a future of the group
    public CompletableFuture<Group> awaitInSync(String name, Duration atMost) {
        return calls.async(new SyncWait(groups.getAction(name), OptionalInt.empty(), atMost));
    }

    /// Asynchronous form of [Groups#awaitInSync(String, int, Duration)].
    ///
    /// @param name the group's name
    /// @param copies how many must be in sync, including the primary
    /// @param atMost the timeout
    /// @return a future of the group
    public CompletableFuture<Group> awaitInSync(String name, int copies, Duration atMost) {
        return calls.async(new SyncWait(groups.getAction(name), OptionalInt.of(copies), atMost));
    }

    /// Asynchronous form of [Groups#rebuildCopy(String, String, Consumer)].
    ///
    /// @param name the group's name
    /// @param node the node of the copy
    /// @param settings sets further fields of the request
    /// @return a future that completes when the rebuild is ordered
    public CompletableFuture<Void> rebuildCopy(String name, String node,
            Consumer<RebuildCopyRequest.Builder> settings) {
        return calls.async(groups.rebuildCopyAction(name, node, settings));
    }
}
