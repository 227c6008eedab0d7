package io.fci.consistency;

import com.google.protobuf.FieldMask;
import io.fci.client.FciException;
import io.fci.client.Groups;
import io.fci.client.MaybeDoneException;
import io.fci.client.NotDoneException;
import io.fci.client.UnavailableException;
import io.fci.consistency.ApiReply.Found;
import io.fci.consistency.ApiReply.Written;
import io.fci.consistency.ApiRequest.Etag;
import io.fci.consistency.ApiRequest.Write;
import io.fci.consistency.FaultyCluster.Connection;
import io.fci.v1.ErrorReason;
import io.fci.v1.GetGroupRequest;
import io.fci.v1.Group;
import io.fci.v1.GroupSpec;
import io.fci.v1.ReadOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Sends requests through the real client library and records how each call ended. For one thread.
final class RecordingClient {
    private static final String PREFIX = "groups/";

    private final String name;
    private final Groups groups;
    private final ResponseRevisions revisions;
    private final RequestDelay delay;
    private final ReadOptions read;
    private final CallLog log;
    private final Map<String, List<Etag>> etags = new HashMap<>();

    RecordingClient(String name, Connection client, ReadOptions read, CallLog log) {
        this.name = name;
        this.groups = client.fci().groups();
        this.revisions = client.revisions();
        this.delay = client.delay();
        this.read = read;
        this.log = log;
    }

    RecordingClient(String name, Connection client, CallLog log) {
        this(name, client, ReadOptions.getDefaultInstance(), log);
    }

    ApiReply call(String id, ApiRequest request) {
        long start = log.now();
        ApiReply reply;
        try {
            reply = send(id, request);
        } catch (FciException e) {
            reply = replyOf(request, e);
        }
        log.add(new RecordedCall(name, id, request, reply, start, log.now()));
        return reply;
    }

    /// The first attempt reaches its node only at [#deliverDelayed].
    ApiReply callDelayed(String id, ApiRequest request) {
        return delay.during(() -> call(id, request));
    }

    void deliverDelayed() {
        delay.deliver();
    }

    /// The distinct etags that this client has read under the name, the newest first.
    List<Etag> etags(String group) {
        return etags.getOrDefault(group, List.of()).reversed();
    }

    private ApiReply send(String id, ApiRequest request) {
        return switch (request) {
            case ApiRequest.Create(var group, var description, var labels) ->
                written(groups.create(whole(group, description, labels).build(), r -> r.setRequestId(id)));
            case ApiRequest.Replace(var group, var description, var labels, var etag) -> {
                var next = whole(group, description, labels);
                etag.ifPresent(seen -> next.getMetaBuilder().setEtag(seen.value()));
                // Without a mask, an empty label map would mean "unchanged".
                yield written(groups.update(next.build(), r -> r.setRequestId(id)
                        .setUpdateMask(FieldMask.newBuilder().addPaths("spec").addPaths("labels"))));
            }
            case ApiRequest.Label(var group, var key, var value) -> {
                var next = Group.newBuilder().setName(PREFIX + group);
                value.ifPresent(text -> next.putLabels(key, text));
                var committed = groups.update(next.build(),
                        r -> r.setRequestId(id).setUpdateMask(FieldMask.newBuilder().addPaths("labels." + key)));
                // An overtaken response has what the node proposed, which may lack a concurrent change of other fields.
                var stored = committed.group();
                yield written(committed.revision(),
                        stored.hasStatus() ? stored : stored.toBuilder().clearSpec().build());
            }
            case ApiRequest.Rename(var group, var to, var etag) -> {
                var renamed = groups.rename(group,
                        r -> r.setRequestId(id).setNewName(to).setEtag(etag.map(Etag::value).orElse("")));
                yield written(revisions.last(), renamed);
            }
            case ApiRequest.Delete(var group, var etag) -> {
                groups.delete(group, r -> r.setRequestId(id).setEtag(etag.map(Etag::value).orElse("")));
                yield Written.deleted(revisions.last());
            }
            case ApiRequest.Get(var group) -> {
                var response = groups.read(GetGroupRequest.newBuilder().setName(group).setRead(read).build());
                yield found(response.getHeader().getRevision(), List.of(response.getGroup()));
            }
            case ApiRequest.ListAll() -> {
                var response = groups.list(read);
                yield found(response.getHeader().getRevision(), response.getGroupsList());
            }
        };
    }

    /// An unexpected error becomes a rejection that the model never gives, so the checker reports it.
    private static ApiReply replyOf(ApiRequest request, FciException e) {
        if (e.reason() != ErrorReason.ERROR_REASON_INTERNAL) {
            if (e instanceof MaybeDoneException) {
                return new ApiReply.MaybeDone();
            }
            if (request instanceof Write ? e instanceof NotDoneException : e instanceof UnavailableException) {
                return new ApiReply.NotDone();
            }
        }
        var rejection = switch (e.reason()) {
            case ERROR_REASON_GROUP_NOT_FOUND -> ApiReply.Rejected.NOT_FOUND;
            case ERROR_REASON_GROUP_EXISTS -> ApiReply.Rejected.EXISTS;
            case ERROR_REASON_ETAG_MISMATCH -> ApiReply.Rejected.ETAG_MISMATCH;
            default -> new ApiReply.Rejected(e.toString());
        };
        return e.metadata().containsKey("final") ? new ApiReply.FinalRejection(rejection) : rejection;
    }

    private static Group.Builder whole(String group, String description, Map<String, String> labels) {
        return Group.newBuilder().setName(PREFIX + group).putAllLabels(labels).setSpec(GroupSpec.newBuilder()
                .setDesiredState(GroupSpec.DesiredState.DESIRED_STATE_OFFLINE).setDescription(description));
    }

    private static Written written(Groups.Committed committed) {
        return written(committed.revision(), committed.group());
    }

    private static Written written(long revision, Group group) {
        return new Written(revision, group.getMeta().getEtag(), group.getMeta().getGeneration(),
                Optional.of(group).filter(Group::hasSpec).map(RecordingClient::versionOf));
    }

    private Found found(long revision, List<Group> found) {
        for (var group : found) {
            var etag = new Etag(group.getMeta().getEtag(), versionOf(group));
            var known = etags.computeIfAbsent(nameOf(group), _ -> new ArrayList<>());
            known.remove(etag);
            known.add(etag);
        }
        return new Found(revision,
                found.stream().collect(Collectors.toMap(RecordingClient::nameOf, RecordingClient::versionOf)));
    }

    static String nameOf(Group group) {
        return group.getName().substring(PREFIX.length());
    }

    static GroupVersion versionOf(Group group) {
        return new GroupVersion(group.getSpec().getDescription(), group.getLabelsMap(),
                group.getMeta().getGeneration());
    }
}
