package io.fci.api.codec;

import io.fci.core.explain.Incident;
import io.fci.v1.IncidentSummary;

/// An incident, as the API shows it.
public final class IncidentWriter {
    private static final int MAX_GROUPS = 20;

    private IncidentWriter() {}

    public static IncidentSummary write(Incident incident) {
        var summary = IncidentSummary.newBuilder().setName(name(incident.id()))
                .setKind(switch (incident.kind()) {
                    case NODE_LOST -> IncidentSummary.Kind.KIND_NODE_LOST;
                    case DRAIN -> IncidentSummary.Kind.KIND_DRAIN;
                    case RESOURCE_FAILED -> IncidentSummary.Kind.KIND_RESOURCE_FAILED;
                    case REQUIREMENT_FAILED -> IncidentSummary.Kind.KIND_REQUIREMENT_FAILED;
                })
                .setState(switch (incident.outcome()) {
                    case IN_PROGRESS -> IncidentSummary.State.STATE_IN_PROGRESS;
                    case ENDED -> IncidentSummary.State.STATE_ENDED;
                    case FAILED -> IncidentSummary.State.STATE_FAILED;
                })
                .setSubject(incident.subject()).setMessage(incident.summary())
                .setSeverity(EventWriter.severity(incident.severity()))
                .setStartTime(Timestamps.of(incident.startedWall()))
                .setUpdateTime(Timestamps.of(incident.updatedWall()))
                .addAllGroups(incident.groups().stream().limit(MAX_GROUPS).map(ApiNames::of).toList())
                .setGroupCount(incident.groups().size()).setPartial(incident.partial());
        incident.outageMillis().ifPresent(millis -> summary.setOutage(Durations.of(millis)));
        return summary.build();
    }

    static String name(long id) {
        return "incidents/" + id;
    }
}
