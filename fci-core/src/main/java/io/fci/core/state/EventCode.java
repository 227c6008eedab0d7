package io.fci.core.state;

/// The kinds of events. Their names are stored and are part of the API, so none may be renamed. `docs/events.md` is
/// generated from their comments.
public enum EventCode {
    // Nodes
    /// A node joined with a new lease. After a restart of all nodes, the fact `cluster_down_ms` is the time
    /// for which none ran.
    /// The fact `unnoticed_ms` is the time for which it was off without
    /// being declared lost. Severity: info; warning if it had restarted with groups and nobody noticed, as after a
    /// power loss of all nodes.
    NODE_UP,
    /// The cluster declared a node down. After a [common outage](#interruptions), `LEASE_ENDED` replaces it.
    /// Severity: error; info for a drained node that shut down. WSFC: 1135.
    NODE_LOST,
    /// There is further proof that a lost node is down. Severity: info.
    NODE_PROVED_DOWN,
    /// A node's guard stopped all resources on it. The message gives the duration of each step. Severity: warning; info
    /// if `LEASE_ENDED` gives the cause. WSFC: 1177.
    NODE_TORN_DOWN,
    /// A node reported a problem, for example with its lease, its guard or a DNS server. Severity: warning. WSFC: 1127,
    /// 1196.
    NODE_CONCERN,
    /// That problem is resolved. `NODE_UP` also replaces the node's earlier warnings without this event, and so does
    /// the loss of a peer that a warning names. Severity: info.
    NODE_CONCERN_OVER,
    /// A node lost a network. Severity: warning. WSFC: 1127.
    NODE_NETWORK_LOST,
    /// A node connected to a network. Severity: info.
    NODE_NETWORK_JOINED,
    /// A node cannot run a group because a prerequisite is missing. Severity: warning.
    NODE_LACKS,
    /// The node now has all prerequisites of the group. Severity: info.
    NODE_LACKS_NOTHING,
    /// A node fails a [requirement](placement.md#requirements) of a group. Severity: warning.
    REQUIREMENT_FAILED,
    /// The node passes that requirement again. Severity: info.
    REQUIREMENT_PASSED,
    /// A node stopped reporting: its guard is unresponsive, its daemon does not receive the Raft log, or it is
    /// unreachable and too few nodes remain to declare it lost. Severity: warning. WSFC: 1146.
    GUARD_QUIET,
    /// The node reports again. Severity: info.
    GUARD_SPEAKS,
    /// A node has no working daemon, for example because its log's disk is full. It
    /// [hands over](troubleshooting.md#a-node-without-a-working-daemon) the groups that another node can take.
    /// `metadata.cause` gives the [cause](#interruptions). Severity: error.
    NODE_UNATTENDED,
    /// Its daemon works again. Severity: info.
    NODE_ATTENDED,
    /// A node accepts no new groups, but keeps its current ones. Severity: info.
    NODE_PAUSED,
    /// A drain started. Severity: info.
    NODE_DRAINING,
    /// A drain finished. Severity: info.
    NODE_DRAINED,
    /// A drain failed. Severity: warning. WSFC: 1137.
    NODE_DRAIN_FAILED,
    /// A node accepts groups again. Severity: info.
    NODE_RESUMED,

    // Interruptions
    /// Leases expired and resumed. Suspended groups continue with the same processes and epoch. Severity: warning.
    LEASE_SUSPENDED,
    /// Leases expired for good, and the guards stopped all groups. The message also names nodes that resumed. Severity:
    /// error.
    LEASE_ENDED,
    /// The disk of the Raft log stalled and works again. Severity: warning.
    LOG_DISK_STALLED,

    // Membership
    /// A [join token](installation.md#tokens) was created. Severity: info.
    TOKEN_CREATED,
    /// A node's unused tokens were revoked. Severity: info.
    TOKENS_REVOKED,
    /// A machine became a member. Severity: info.
    NODE_JOINED,
    /// A machine took the place of a member. Severity: info.
    NODE_REPLACED,
    /// A member was removed. Severity: info.
    NODE_REMOVED,
    /// The cluster lists a member's keys for the first time. Severity: info.
    NODE_ENROLLED,
    /// A member reported new keys. Severity: info.
    NODE_KEYS_CHANGED,
    /// A member reported new addresses. Severity: info.
    NODE_ADDRESS_CHANGED,
    /// A promotion or demotion began. Severity: info.
    VOTER_CHANGE_STARTED,
    /// One step of a promotion was committed. Severity: info.
    VOTER_ADDED,
    /// One step of a demotion was committed. Severity: info.
    VOTER_DROPPED,
    /// Raft and all leases use the new voters. Severity: info.
    VOTERS_SETTLED,
    /// A step could not settle and was taken back. Severity: warning.
    VOTERS_RESTORED,
    /// The change timed out, failed or was cancelled. Severity: warning.
    VOTER_CHANGE_FAILED,
    /// An operator revoked a node's lease. Severity: warning.
    LEASE_REVOKED,

    // Groups
    /// A group was created. Severity: info.
    GROUP_CREATED,
    /// A group's definition or labels changed. Severity: info.
    GROUP_UPDATED,
    /// A group was renamed. Severity: info.
    GROUP_RENAMED,
    /// A group was deleted. Severity: info.
    GROUP_DELETED,
    /// A node became the owner, with a new epoch. Severity: info.
    GROUP_ASSIGNED,
    /// The group is online. The message notes if it is only partially online. Severity: info.
    GROUP_ONLINE,
    /// The group is stopping in order to move, for example on request or after its node lost the client network.
    /// Severity: info.
    GROUP_MOVING,
    /// The group is stopping on its owner after a request. The message says what happens next. Severity: info.
    GROUP_STOPPING,
    /// The owner stopped the group and verified the stop. Severity: info.
    GROUP_RELEASED,
    /// The guard stopped the group during a suspension, or to hand it over. It
    /// [starts again](placement.md#after-a-pause-or-a-common-outage) with a new epoch. `metadata.stop_reason` is
    /// `NOT_SUSPENDABLE`, `LIMIT_EXCEEDED`, `FREEZE_FAILED`, `IO_URING`, `FOREIGN_CGROUP`, `WATCHDOG`, `NO_FREEZER`,
    /// `KILLED_BY_LAUNCHER`, `HANDED_OVER` or `UNKNOWN`. Severity: warning.
    GROUP_STOPPED_BY_GUARD,
    /// The group is offline. Severity: info.
    GROUP_OFFLINE,
    /// An offline group was moved, and will start on the new node next time. Severity: info.
    GROUP_MOVED,
    /// A request changed what happens to a group once its wait for the previous owner is over. Severity: info.
    GROUP_REDIRECTED,
    /// The target of a move is no longer available. Severity: warning.
    GROUP_DIVERTED,
    /// The owner lost the client network. The group moves after 0.5 s if another node still has that network. Severity:
    /// warning.
    GROUP_CUT_OFF,
    /// The group stays, because no other eligible node has the client network. Severity: info.
    GROUP_STAYS,
    /// The group is failing over, typically because a resource exceeded its restart limit. Severity: error. WSFC:
    /// follows 1069.
    GROUP_FAILING_OVER,
    /// The group is not restarted: its failover budget is exhausted, or its policy forbids a failover. Severity:
    /// critical. WSFC: 1205, 1254.
    GROUP_FAILED,
    /// A start waits for requirement results, a [required group](placement.md#start-order), its
    /// [previous owner](placement.md#after-a-pause-or-a-common-outage), or the end of the wait after a
    /// [recovery](backup.md#when-groups-start). Severity: info.
    GROUP_START_DEFERRED,
    /// No node is eligible to run the group, or a [service outside the
    /// lease](checks.md#services-started-by-systemd-or-docker) may still run. Severity: critical.
    GROUP_BLOCKED,
    /// The group waits for proof, such as fencing, that its previous owner no longer runs it. Severity: critical.
    GROUP_WAITING,
    /// A new series of start attempts began. Severity: info.
    GROUP_RETRIED,
    /// Failure counts were reset. If FCI did this itself, the message gives the reason, such as a resolved address
    /// conflict. Severity: info.
    FAILURES_CLEARED,

    // Resources
    /// A resource started. Severity: info.
    RESOURCE_ONLINE,
    /// A resource stopped. Severity: info; warning if it was killed.
    RESOURCE_OFFLINE,
    /// An operator took a resource offline. Severity: info.
    RESOURCE_KEPT_OFFLINE,
    /// An operator requested it online again. Severity: info.
    RESOURCE_WANTED,
    /// A resource failed. See [Failure causes](#failure-causes). Severity: warning. WSFC: 1069.
    RESOURCE_FAILED,
    /// A resource is restarted on the same node. Severity: info.
    RESOURCE_RESTARTING,
    /// A resource is retried on the same node after a delay. Severity: info.
    RESOURCE_RETRIED,
    /// A redundant resource failed. Its dependents have an alternative, so the group continues without it. Severity:
    /// warning.
    RESOURCE_LEFT_OUT,
    /// FCI restored a virtual IP that another program had removed. Severity: warning. WSFC: 1077.
    RESOURCE_MENDED,
    /// A resource could not be stopped even by force, and its group is blocked. Severity: critical. WSFC: 1230.
    RESOURCE_NOT_STOPPED,
    /// An online resource failed a health check. Severity: warning.
    CHECK_NOT_PASSED,
    /// It passes all health checks again. Severity: info.
    CHECK_PASSED,
    /// A [probe](checks.md#strays-and-probes) failed, or found a stray resource or a process that a lease expiry could
    /// not kill. `metadata.kind` tells which. Severity: error if it blocks a start, otherwise warning.
    PROBE_FINDING,
    /// The node's probes pass again. Severity: info.
    PROBE_CLEAR,
    /// The other nodes see a virtual IP on its owner. Severity: info.
    ADDRESS_SEEN,
    /// Not all nodes see the virtual IP on its owner. Severity: warning.
    ADDRESS_SEEN_ELSEWHERE,
    /// The owner confirmed that it released a [reserved
    /// address](ownership.md#moving-an-address-or-a-disk-between-groups). Severity: info.
    ADDRESS_REMOVED,
    /// Health monitoring was suspended. Severity: info.
    MAINTENANCE_BEGUN,
    /// Health monitoring resumed. Severity: info; warning if a resource exited meanwhile.
    MAINTENANCE_OVER,
    /// A resource was locked against operator actions. Severity: info.
    RESOURCE_LOCKED,
    /// A resource was unlocked. Severity: info.
    RESOURCE_UNLOCKED,

    // Replicated data
    /// A copy has caught up, and confirms each new commit. Severity: info.
    COPY_JOINING,
    /// A copy has every commit. Severity: info.
    COPY_IN_SYNC,
    /// An asynchronous standby has caught up, and may take over. Severity: info.
    COPY_CAUGHT_UP,
    /// Commits no longer wait for a copy, or an asynchronous one is 10 s behind. Severity: info; warning if it was too
    /// slow.
    COPY_DROPPED,
    /// A copy may have writes that the new primary lacks, and stays untouched until `fci rebuild`. Severity: warning.
    COPY_KEPT,
    /// The next primary of an asynchronous group lacks acknowledged writes. Severity: warning.
    WRITES_LOST,
    /// An operator lets a copy with other collation versions take over. Severity: warning.
    COLLATION_CHANGE_ACCEPTED,
    /// A copy's volume or server has a fault that a restart would not repair. Severity: warning.
    COPY_IMPAIRED,
    /// The faults of a copy are over, and it has not restarted. Severity: info.
    COPY_RECOVERED,
    /// A request stops the last running copy of a group without persistence. Severity: warning.
    LAST_COPY_STOPS,
    /// A [copy](replication.md) has become the primary. Severity: info.
    COPY_PROMOTED,
    /// A copy is rewound or cloned. Severity: info; warning if an operator ordered it.
    COPY_REBUILDING,
    /// Somebody changed the set in the server, so all standbys are confirmed again. Severity: warning.
    COPIES_UNCONFIRMED,
    /// A driver of 0.3.0 skipped a timeline. Take a new base backup if you archive WAL. Severity: warning.
    TERM_SKIPPED,
    /// A primary has prepared its [planned stop](postgresql.md#planned-changes). The outage counts from here.
    /// Severity: info.
    PRIMARY_PREPARED,
    /// An operator has started the group from a copy that may lack commits. Severity: critical.
    DATA_LOSS_ACCEPTED,

    // Fencing (STONITH)
    /// A node's fencing devices changed. Severity: info.
    FENCING_CONFIGURED,
    /// Fencing of a node was requested. Severity: warning.
    FENCING_REQUESTED,
    /// A node began to power off the target. Severity: info.
    FENCING_STARTED,
    /// The devices confirmed that the target is off. Severity: warning.
    NODE_FENCED,
    /// A fencing attempt failed. Severity: error.
    FENCING_FAILED,
    /// No node is able to fence the target. Severity: error.
    FENCING_UNAVAILABLE,
    /// A device passed its periodic test. Severity: info.
    FENCING_DEVICE_OK,
    /// A device failed its periodic test. Severity: error.
    FENCING_DEVICE_FAILED,

    // Cluster
    /// The cluster formed. This occurs once. Severity: info.
    CLUSTER_INITIALISED,
    /// An operator [recovered the cluster](backup.md#recover). Changes after the revision in the fact `source_revision`
    /// are lost. Severity: critical.
    CLUSTER_RECOVERED,
    /// The recovered cluster [starts no group](backup.md#when-groups-start) for `metadata.duration_ms`. Severity:
    /// warning.
    STARTS_HELD,
    /// A node began to send a [backup](backup.md), which contains all secrets. Severity: info.
    BACKUP_TAKEN,
    /// A cluster setting changed. The metadata has `setting`, `previous_ms`, `value_ms` and `by`. Severity: info.
    SETTING_CHANGED,
    /// A new [feature level](upgrade.md#feature-levels) applies. Older releases cannot rejoin. Severity: info.
    LEVEL_RAISED,
    /// Group definitions have reached 80% of their [limit](limits.md). Severity: warning.
    QUOTA_NEARLY_FULL,
    /// A [user](security.md#users) was added. The metadata has `by`, `role` and `fingerprint`. Severity: info.
    USER_ADDED,
    /// A user got another role or expiry, with the same metadata. Severity: info.
    USER_CHANGED,
    /// A user was revoked, with the same metadata. Severity: info.
    USER_REVOKED,
    /// Roles were turned on. The metadata has `by`. Severity: info.
    ROLES_ON,
    /// Roles were turned off. The metadata has `by`. Severity: warning.
    ROLES_OFF,
    /// A [notification target](monitoring.md#notifications) was added. Severity: info.
    NOTIFICATION_TARGET_ADDED,
    /// A target was replaced. Severity: info.
    NOTIFICATION_TARGET_CHANGED,
    /// A target was removed. Severity: info.
    NOTIFICATION_TARGET_REMOVED,
    /// Three attempts to notify a target failed. Severity: warning.
    NOTIFICATIONS_FAILING,
    /// A failing target received a notification. Severity: info.
    NOTIFICATIONS_RESTORED,
    /// A target [missed events](monitoring.md#delivery). Severity: warning.
    NOTIFICATIONS_DROPPED
}
