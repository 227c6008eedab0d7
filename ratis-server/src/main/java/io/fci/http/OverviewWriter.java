package io.fci.http;

import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import io.fci.api.access.Redaction;
import io.fci.api.codec.ApiNames;
import io.fci.api.codec.EventWriter;
import io.fci.api.codec.NodeWriter;
import io.fci.api.watch.GroupSummary;
import io.fci.core.state.Access.Role;
import io.fci.core.state.Group;
import io.fci.core.state.State;
import io.fci.v1.ClusterHealth;
import io.fci.v1.Event;
import io.fci.v1.Failure;
import io.fci.v1.GroupStatus;
import io.fci.v1.Hold;
import io.fci.v1.Node;
import io.fci.v1.NodeStatus;
import io.fci.v1.Problem;
import io.fci.v1.Reminder;
import io.fci.v1.ResponseHeader;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Iterator;
import java.util.Optional;

/// Writes the fields that the dashboard's lists show, under their names in the API. A viewer may read all of them.
/// JsonFormat would take a second for 1,000 groups, because it uses reflection.
final class OverviewWriter {
    private static final int CHUNK_CHARACTERS = 24 << 10;
    private static final int MAX_EVENTS = 10;
    /// More than the page names, so that it knows when there are others.
    private static final int MAX_OBSTACLES = 8;

    private final JsonText json = new JsonText();
    private final State state;
    private final Iterator<io.fci.core.state.Node> nodes;
    private final Iterator<Group> groups;
    private final Role role;
    private final ClusterHealth health;
    private final Iterator<Problem> problems;
    private boolean inGroups;
    private boolean inProblems;
    private boolean finished;

    OverviewWriter(State state, ResponseHeader header, ClusterHealth health, LoginEndpoints.Session session) {
        this.role = session.caller().role();
        this.health = visible(health);
        problems = this.health.getProblemsList().iterator();
        this.state = state;
        nodes = state.nodes().values().iterator();
        groups = state.groups().withoutChildren().iterator();
        session.write(json.open('{').name("session"));
        writeHeader(header);
        json.objects("events",
                state.events().reversed().values().stream().limit(MAX_EVENTS).map(EventWriter::write).map(this::visible)
                        .toList(),
                this::writeEvent);
        json.name("nodes").open('[');
    }

    boolean isFinished() {
        return finished;
    }

    /// The next part of the document. It exceeds the usual size by at most one object.
    byte[] nextChunk() {
        while (!finished && json.length() < CHUNK_CHARACTERS) {
            if (nodes.hasNext()) {
                writeNode(visible(NodeWriter.write(state, nodes.next(), Optional.empty())));
            } else if (!inGroups) {
                json.close(']').name("groups").open('[');
                inGroups = true;
            } else if (groups.hasNext()) {
                writeGroup(groups.next());
            } else if (!inProblems) {
                json.close(']').name("health").open('{').field("verdict", health.getVerdict().name())
                        .field("severity", health.getSeverityValue() == 0 ? "" : health.getSeverity().name())
                        .name("omittedProblems").literal(health.getOmittedProblems())
                        .objects("reminders", health.getRemindersList(), this::writeReminder)
                        .name("problems").open('[');
                inProblems = true;
            } else if (problems.hasNext()) {
                writeProblem(problems.next());
            } else {
                json.close(']').close('}').close('}');
                finished = true;
            }
        }
        return json.take();
    }

    @SuppressWarnings("unchecked")
    private <M extends Message> M visible(M message) {
        return (M) Redaction.forRole(role, message);
    }

    private void writeProblem(Problem problem) {
        json.open('{').field("code", problem.getCode()).field("severity", problem.getSeverity().name())
                .field("subject", problem.getSubject())
                .field("startTime", problem.hasStartTime() ? text(problem.getStartTime()) : "")
                .field("message", problem.getMessage()).field("remedy", problem.getRemedy()).close('}');
    }

    private void writeReminder(Reminder reminder) {
        json.field("code", reminder.getCode()).field("subject", reminder.getSubject())
                .field("message", reminder.getMessage()).field("remedy", reminder.getRemedy());
    }

    private void writeHeader(ResponseHeader header) {
        json.name("header").open('{').field("node", header.getNode())
                .field("revision", Long.toString(header.getRevision())).field("leader", header.getLeader())
                .field("staleness", header.hasStaleness() ? text(header.getStaleness()) : "")
                .name("failuresTolerated").literal(header.getFailuresTolerated()).close('}');
    }

    private void writeEvent(Event event) {
        json.field("name", event.getName()).field("time", text(event.getTime()))
                .field("severity", event.getSeverity().name()).field("reason", event.getReason())
                .field("subject", event.getSubject()).field("message", event.getMessage())
                .field("cause", event.getCause()).field("node", event.getNode()).field("incident", event.getIncident())
                .field("author", event.getAuthor());
    }

    private void writeNode(Node node) {
        var spec = node.getSpec();
        var status = node.getStatus();
        json.open('{').field("name", node.getName());
        json.name("spec").open('{').field("clientAddress", spec.getClientAddress())
                .field("raftRole", spec.getRaftRole().name()).field("drained", spec.getDrained())
                .field("drainReason", spec.getDrainReason()).field("witness", spec.getWitness()).close('}');
        json.name("status").open('{').field("state", status.getState().name())
                .field("since", status.hasSince() ? text(status.getSince()) : "").field("profile", status.getProfile())
                .strings("concerns", status.getConcernsList()).field("downReason", status.getDownReason())
                .strings("networks", status.getNetworksList()).field("fencingProgress", status.getFencingProgress())
                .field("pendingRole", status.getPendingRoleValue() == 0 ? "" : status.getPendingRole().name())
                .objects("fencingDevices", status.getFencingDevicesList(), device -> {
                    json.field("id", device.getId());
                    if (device.hasFailure()) {
                        writeFailure(device.getFailure());
                    }
                });
        if (status.hasUnattended()) {
            json.name("unattended").open('{').field("message", status.getUnattended().getMessage()).close('}');
        }
        writeHolds(status);
        json.close('}').close('}');
    }

    private void writeHolds(NodeStatus status) {
        if (status.hasDrain()) {
            var drain = status.getDrain();
            json.name("drain").open('{').field("state", drain.getState().name())
                    .field("initiator", drain.getInitiator())
                    .strings("movedGroups", drain.getMovedGroupsList()).field("failure", drain.getFailure()).close('}');
        }
        if (status.hasMaintenance()) {
            writeMaintenance(status.getMaintenance());
        }
    }

    private void writeGroup(Group group) {
        json.open('{').field("name", ApiNames.of(group.name())).strings("addresses", group.spec().ips())
                .strings("requiredGroups", group.spec().requiredGroups().stream().map(ApiNames::of).toList());
        if (!group.labels().isEmpty()) {
            json.name("labels").open('{');
            group.labels().forEach((key, value) -> json.name(key).string(value));
            json.close('}');
        }
        json.name("spec").open('{').field("description", group.spec().description()).close('}');
        json.name("status").open('{');
        var status = visible(GroupSummary.of(state, group));
        writePlacement(status);
        writeProblems(status);
        json.close('}').close('}');
    }

    private void writePlacement(GroupStatus status) {
        json.field("state", status.getState().name()).field("owner", status.getOwner()).strings("standbyNodes",
                status.getStandbyNodesList());
        if (status.getCopiesCount() > 0) {
            json.field("copySummary", status.getCopySummary()).objects("copies", status.getCopiesList(),
                    copy -> json.field("node", copy.getNode())
                            .field("role", copy.getRoleValue() == 0 ? "" : copy.getRole().name())
                            .field("state", copy.getState().name()));
        }
        if (status.hasInstance()) {
            json.name("instance").open('{').field("networkName", status.getInstance().getNetworkName())
                    .strings("aliases", status.getInstance().getAliasesList()).close('}');
        }
        if (status.hasLastChange()) {
            var change = status.getLastChange();
            json.name("lastChange").open('{').field("kind", change.getKind().name())
                    .field("createTime", text(change.getCreateTime())).field("message", change.getMessage())
                    .field("outage", change.hasOutage() ? text(change.getOutage()) : "").close('}');
        }
    }

    private void writeProblems(GroupStatus status) {
        if (status.hasFailure()) {
            writeFailure(status.getFailure());
        }
        if (status.hasMaintenance()) {
            writeMaintenance(status.getMaintenance());
        }
        json.field("probeWait", status.getProbeWait()).field("requirementWarning", status.getRequirementWarning());
        json.objects("obstacles",
                status.getObstaclesList().subList(0, Math.min(MAX_OBSTACLES, status.getObstaclesCount())),
                obstacle -> json.field("node", obstacle.getNode()).field("message", obstacle.getMessage()));
        json.objects("warnings", status.getWarningsList(),
                warning -> json.field("node", warning.getNode()).field("resource", warning.getResource())
                        .field("message", warning.getMessage()).field("blocksStart", warning.getBlocksStart()));
        if (status.getResourcesCount() > 0) {
            json.objects("resources",
                    status.getResourcesList().stream().filter(resource -> !resource.getEnded().isEmpty()).toList(),
                    resource -> json.field("name", resource.getName()).field("state", resource.getState().name())
                            .field("ended", resource.getEnded()));
        }
    }

    private void writeFailure(Failure failure) {
        json.name("failure").open('{').field("message", failure.getMessage()).close('}');
    }

    private void writeMaintenance(Hold hold) {
        json.name("maintenance").open('{').field("reason", hold.getReason()).field("by", hold.getBy())
                .field("until", hold.hasUntil() ? text(hold.getUntil()) : "").close('}');
    }

    private static String text(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds(), time.getNanos()).toString();
    }

    private static String text(Duration duration) {
        return duration.getNanos() == 0
                ? duration.getSeconds() + "s"
                : BigDecimal.valueOf(Durations.toMillis(duration), 3).toPlainString() + "s";
    }
}
