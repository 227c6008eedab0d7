package io.fci.core.state;

import java.util.Optional;
import java.util.SortedMap;

/// Makes a [State] that differs from another in some parts. Lives within one expression.
public final class StateBuilder {
    private Optional<String> clusterId;
    private long revision;
    private long clusterTime;
    private int featureLevel;
    private SortedMap<NodeName, Node> nodes;
    private GroupTable groups;
    private OperationTable operations;
    private Requests requests;
    private SortedMap<Long, Event> events;
    private Access access;
    private MembershipState membership;
    private SortedMap<String, NotificationTarget> notifications;
    private ClusterSettings settings;
    private SuspensionState suspensions;

    StateBuilder(State from) {
        clusterId = from.clusterId();
        revision = from.revision();
        clusterTime = from.clusterTime();
        featureLevel = from.featureLevel();
        nodes = from.nodes();
        groups = from.groups();
        operations = from.operations();
        requests = from.requests();
        events = from.events();
        access = from.access();
        membership = from.membership();
        notifications = from.notifications();
        settings = from.settings();
        suspensions = from.suspensions();
    }

    public StateBuilder clusterId(Optional<String> next) {
        clusterId = next;
        return this;
    }

    public StateBuilder revision(long next) {
        revision = next;
        return this;
    }

    public StateBuilder clusterTime(long next) {
        clusterTime = next;
        return this;
    }

    public StateBuilder featureLevel(int next) {
        featureLevel = next;
        return this;
    }

    public StateBuilder nodes(SortedMap<NodeName, Node> next) {
        nodes = next;
        return this;
    }

    public StateBuilder groups(GroupTable next) {
        groups = next;
        return this;
    }

    public StateBuilder operations(OperationTable next) {
        operations = next;
        return this;
    }

    public StateBuilder requests(Requests next) {
        requests = next;
        return this;
    }

    public StateBuilder events(SortedMap<Long, Event> next) {
        events = next;
        return this;
    }

    public StateBuilder access(Access next) {
        access = next;
        return this;
    }

    public StateBuilder membership(MembershipState next) {
        membership = next;
        return this;
    }

    public StateBuilder notifications(SortedMap<String, NotificationTarget> next) {
        notifications = next;
        return this;
    }

    public StateBuilder settings(ClusterSettings next) {
        settings = next;
        return this;
    }

    public StateBuilder suspensions(SuspensionState next) {
        suspensions = next;
        return this;
    }

    public State build() {
        return new State(clusterId, revision, clusterTime, featureLevel, nodes, groups, operations, requests, events,
                access, membership, notifications, settings, suspensions);
    }
}
