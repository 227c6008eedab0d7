package io.fci.core.state;

/// What is decided or recorded otherwise than by the first release. Nodes of two releases share a log while they are
/// upgraded one after the other, and all must compute the same state from it. So each of these takes effect with one
/// entry, [io.fci.core.command.Command.RaiseLevel], which is proposed when every node knows it.
///
/// A rule asks `Feature.NAME.isIn(state)`; a command, or one with a new field, says what it [needs][io.fci.core.command.Command#needs].
public enum Feature {
    /// A new specification restarts a group only where something that serves cannot go on; everything else is changed at once, and what
    /// failed starts as what it is now.
    CHANGES_AT_ONCE(2),
    /// What was given up is tried again soon, and then ever later, unless somebody asked for another time; until then it has failed.
    TRIED_SOON(2),
    /// What fails and is missed by nobody neither moves its group nor makes it a failed one.
    SPARES(2),
    /// A group whose node loses the network of its clients stays until it is known whether the others lose it, too.
    OTHERS_CUT_OFF(2),
    /// An event says that a resource waits only if it does, and that budgets are full only if something had failed.
    WORDS_THAT_HOLD(2),
    /// The event that ends a silence says that the node reports again: it was not always its guard that said nothing.
    REPORTS_AGAIN(2),
    /// The end of a process by force is told as one.
    ENDS_BY_FORCE(2),
    /// The end of a maintenance says what ended meanwhile.
    ENDED_IN_MAINTENANCE(2),
    /// When there is no room for all events and operations, those of whom most is remembered go first, not the oldest.
    SHARES_OF_HISTORY(2),
    /// A parameter of a fencing device that says where a secret is, such as `token_file`, is stored as it is given.
    PLACES_OF_SECRETS(2),
    /// A group that is on its way to a node counts there: for the spread of groups, for those kept apart, and when that node is
    /// drained. A drain that failed is done once its node is empty.
    COUNTED_ON_THEIR_WAY(2),
    /// An outage lasts until the service is back, over attempts that failed and waits for a node; and a move that ended elsewhere has
    /// failed.
    OUTCOMES_AS_THEY_ARE(2),
    /// A group goes back to the node that it prefers whatever happened since that node is back, and later to one that is lost often.
    FAILBACK_LASTS(2),
    /// Also when a node's own return, or its guard, tells of its loss, the outage counts from when it was heard last.
    OUTAGES_BEFORE_A_RETURN(2),
    /// The events of a failover say from its beginning to its end what caused it, and failures that no person clears are cleared for a
    /// reason.
    REASONS_TO_THE_END(2),
    /// A group stays where its address is found to be in use by somebody else: on every other node it would be, too.
    CONFLICTS_STAY(2),
    /// A process is online when it is ready, and has failed when it does not answer any more.
    HEALTH_CHECKS(2),
    /// A process is started and supervised as a service manager does it: it may say itself when it is ready, and has
    /// limits.
    SERVICES(2),
    /// Nodes say what they lack of what a group needs, and are no place for it then.
    LACKS(2),
    /// The stored configuration is limited in bytes. Growth beyond the quota is refused; shrinking is always allowed.
    STATE_QUOTA(3),
    /// Specifications that risk two writers on one disk, or that hide a mount, are refused.
    STORAGE_RULES(3),
    /// Possible owners are probed, and a resource that is active outside its group blocks the start on every node.
    ACTIVITY_PROBES(3),
    /// A resource of a new group fails if it starts a process that a lease expiry could not kill.
    CONTAINMENT(3),
    /// A group that is down is retried on another node, even if its failover budget is exhausted.
    RETRY_ON_OTHER_NODE(3),
    /// A node that is cut off from a network while the link is up is not said to have no interface there.
    ISOLATION_NAMED(3),
    /// A stop that asked for more time and then finished is not reported as forced.
    EXTENDED_STOPS(3),
    /// A drained node that stops with no groups is reported as information, not as an error.
    PLANNED_SHUTDOWN(3),
    /// A gRPC health check may name the host that it sends as authority and TLS server name.
    GRPC_CHECK_HOST(3),
    /// Rules read a node's shutdown and its [Conditions] from typed fields instead of parsing [LegacyText].
    TYPED_NODE_STATUS(3),
    /// A refusal that has several possible remedies names the right one in a fact.
    REMEDY_FACTS(3),
    /// The state stores each [Message] as a code with arguments instead of its legacy text.
    CODED_MESSAGES(3),
    /// Outcomes and remembered requests have a [Receipt].
    RECEIPTS(3),
    /// A proposal may name the uid of its group, so that it cannot affect a later group of the same name.
    UID_PRECONDITIONS(3),
    /// The state lists users with their keys and roles, and whether unlisted certificates are refused.
    USERS(3),
    /// An update may name the parts that it writes, and is then applied to a group that has changed since it was merged.
    MASKED_UPDATES(3),
    /// Nodes are enrolled with their keys and join with tokens, and the voters can change.
    MEMBERSHIP(3),
    /// The state lists notification targets, each with a cursor into the events.
    NOTIFICATIONS(3),
    /// A group may require checks that its node passes, and other groups that are online before it starts.
    REQUIREMENTS(3),
    /// An address may have routes, and be the source address of its owner.
    ADDRESS_ROUTES(3),
    /// An address that leaves a running group starts in no other group until its removal is confirmed.
    ADDRESS_RESERVATIONS(3),
    /// A report that a resource is online is ignored once that attempt has been given up.
    LATE_ONLINE_IGNORED(3),
    /// When a node clears a failure itself, the restart gives the node's reason and does not count as requested.
    AUTOMATIC_RETRY_CAUSE(3),
    /// An expired lease suspends groups up to a limit, which is a cluster setting. A guard may stop single groups,
    /// and a weaker takeover policy applies only from the next epoch.
    SUSPENSION(4),
    /// The end of a lease has a [LossReason]. A cause that nodes share is reported once, and their groups wait
    /// for them.
    LOSS_REASONS(4),
    /// A node without a working daemon keeps its lease, and hands over the groups that another node can take.
    UNATTENDED_NODES(4),
    /// The state remembers a refusal if the caller asks for it, so that no earlier attempt is applied afterwards.
    FINAL_ANSWERS(4),
    /// A failed resource keeps moving between nodes at its longest retry interval, even beside a working service.
    ENDLESS_RETRIES(4),
    /// A group starts on another node only after its previous owner, if that is up, has probed it.
    FORMER_OWNER_PROBES(4),
    /// Probes also look for the command lines that a resource's own process has had.
    COMMAND_FINGERPRINTS(4),
    /// A [Reservation] covers all [Claims], not only addresses.
    CLAIM_RESERVATIONS(4),
    /// The setting for the wait at a cold start.
    COLD_START_WAIT(4),
    /// A timer, path or socket unit is a resource, and a process that starts one with `systemctl` is refused.
    TRIGGER_UNITS(4),
    /// After a node failure, every eligible preferred node comes before the other nodes.
    PREFERRED_NODES_FIRST(4),
    /// A group does not fail back to a node that an operator moved it from, or on which it failed.
    FAILBACK_EXCLUSIONS(4),
    /// Nodes report each [NodeWarning] with its kind.
    TYPED_WARNINGS(4),
    /// The events of a resource's start and stop name it in a fact.
    RESOURCE_FACTS(4),
    /// Operations and events name their incident, and a notification target may ask for one message per incident. A
    /// warning that ends because a peer is down is not reported as cleared.
    INCIDENTS(4),
    /// A requirement may have a name.
    REQUIREMENT_NAMES(4),
    /// A requirement may have a weight, with which it only ranks the nodes.
    PREFERENCES(4),
    /// A node that returns on another machine gives no proof that its former machine has stopped.
    MACHINE_CHANGES(4),
    /// Five frequent events have new codes. The old ones keep their text, so mixed releases show one history.
    REWORDED_EVENTS(4),
    /// A group may run on every node or have replicated data, and other groups may require its copy on their node.
    COPIES(4),
    /// One report may say that several resources of a group are online.
    COMBINED_STARTS(4),
    /// A release may carry the result of the owner's probes, for which the next owner would otherwise wait.
    PROBED_RELEASES(4),
    /// A full history drops a tenth of its events or operations at once, because choosing them reads all.
    BATCHED_TRIMMING(4),
    /// Maintenance and priority 0 prevent a failback.
    HELD_FAILBACKS(4),
    /// A failed or cut-off group may move as soon as another node is resumed, or its guard responds again.
    MOVES_TO_REOPENED_NODES(4),
    /// A drain keeps a copy that commits need also while its group is between two primaries.
    DRAINS_DURING_FAILOVER(5),
    /// Bringing a group online lifts the blocks that work outside the lease has put on its copies.
    UNBLOCKED_COPIES(5),
    /// A working asynchronous primary is not moved to a copy that does not stream, and its successor in a planned
    /// change must have reached its [FinalPosition]. After a failure, the [CopyStanding] of each copy decides.
    LOSSLESS_SWITCHOVERS(5),
    /// The last standby of an asynchronous group is not rebuilt while another one is.
    ONE_STANDBY_KEEPS_ITS_DATA(5),
    /// A move that interrupts a failover does not count the time for which the new primary has served.
    OUTAGES_WITHOUT_SERVING_TIME(5),
    /// The operation after a lease expiry says why its group was not suspended, also if the incarnation ended.
    KILL_REASONS(5),
    /// A copy stays frozen for as long as its node has no lease, unless its group has a limit of its own. It can
    /// therefore outlive its role, and no other copy is promoted until it is demoted, stopped or lost.
    UNLIMITED_COPIES(5),
    /// Copies report the state of their data volume, and a stalled one is replaced only if others could do better.
    VOLUME_PROBES(5),
    /// A self-fence has a [LossReason] of its own.
    SELF_FENCE_REASON(5),
    /// Copies report [CopyFacts], and a primary that cannot store data moves if other copies can.
    COPY_FACTS(5),
    /// A new group checks what its adoption would lose, and keeps its [AdoptionTerms].
    CHECKED_ADOPTIONS(5),
    /// An update that restarts the copies of replicated data has an operation.
    ROLLOUT_OPERATIONS(5),
    /// Probes also know a process by its executable and sockets, and an owner reports a second copy beside its own.
    LISTENER_FINGERPRINTS(5),
    /// A drain may be refused while the cluster needs the node, and may end with the node's next boot.
    SAFE_DRAINS(5),
    /// An owner reports the limits that its units lose, and the services that they start outside the group.
    UNIT_WARNINGS(5),
    /// The first node after a restart of the whole cluster reports its [Downtime]. Outages include that, and groups
    /// wait briefly for their nodes.
    CLUSTER_RESTARTS(5),
    /// The loss of a node says how long it waited for the election of a leader.
    ELECTION_DELAYS(5),
    /// The failures of a replicated group and of its copies are one incident, and only the group has an outage.
    COPY_INCIDENTS(5),
    /// The refusal of writable storage in a group on every node does not advise a takeover policy.
    EVERY_NODE_STORAGE_ADVICE(5),
    /// The event of a joining copy has a new code. The old one keeps its text, so mixed releases show one history.
    JOINS_AS_PROGRESS(5),
    /// The warning about client connections that would not be reset has a kind of its own.
    CONNECTION_WARNINGS(5),
    /// A PostgreSQL group may have [PostgresSettings] and verified TLS.
    POSTGRES_SETTINGS(5),
    /// The restart of a replicated resource restarts its copies in turn.
    ROLLING_RESTARTS(5),
    /// Every start in a new epoch needs a recent probe of each standby that is up.
    RECENT_PROBES(5),
    /// The start of a replicated group is not reported as blocked before its copies have been told to start.
    COPIES_START_FIRST(5),
    /// The outage of a move begins with its owner's last heartbeat, if the owner had crashed before the move.
    OUTAGES_BEFORE_A_MOVE(5),
    /// The log records [Replication#acknowledged], and a copy may report that its primary lacks acknowledged commits.
    ACKNOWLEDGED_POSITIONS(6),
    /// Copies report their [LocalState], and a request that would lose it is refused unless it accepts that. A copy
    /// with other [CollationVersions] is not promoted.
    PLANNED_LOSSES(6),
    /// A restart may keep the primary on its node, and a requested start waits for the last primary.
    RESTARTS_IN_PLACE(6),
    /// A node reports the voters that refuse its lease, and replaces it after a safe drain that ends by itself.
    SAFE_REJOINS(6),
    /// A silent owner fails no requirement for a local copy, so its loss is a failover and not a move.
    SILENT_LOCAL_COPIES(6),
    /// A rebuild erases a copy that a failover may need only while the primary serves and the set can spare it.
    CHECKED_REBUILDS(6),
    /// The policy `lease` refuses OCF agents that hand their work to another daemon. A group that has one anyway, an
    /// agent that is not yet examined, or a disk that turns out to be shared, fails over only after fencing.
    UNCOVERED_RESOURCES(6),
    /// A new group adopts an untested major version of its server only if its definition allows that.
    TESTED_VERSIONS(6),
    /// Copies report failed logins and damaged pages, and no planned change chooses a standby whose logins fail.
    COPY_SELF_TESTS(6),
    /// PostgreSQL honours `listen_addresses`, which may be a parameter. Older groups are [Replication#unrestricted].
    RESTRICTED_ACCESS(6),
    /// The end of a copy's faults is an event.
    COPY_RECOVERIES(6),
    /// A [NodeWarning] may be about a group that the node runs.
    SERVICE_WARNINGS(6),
    /// The warning about a command that the leader rejected because the rules threw has a kind of its own.
    RULE_FAILURE_WARNINGS(6),
    /// The rolling update of a group on every node stays on its first node for longer.
    WATCHED_ROLLOUTS(6),
    /// Events name their author, operations that continue a request name its initiator, and a backup is an event.
    AUTHORS(6),
    /// A [ProbeFinding] takes the message of the last report, which may name another process.
    CURRENT_FINDINGS(6);

    /// Of the rules of the first release.
    public static final int FIRST = 1;

    /// Below this level a node only replays the log and raises the level. So only the rules ask for earlier features.
    public static final int OLDEST_RUNNING = 5;

    /// The highest that this program knows. What is added belongs to it until a release has it; then the next one begins.
    public static final int NEWEST = 6;

    private final int level;

    Feature(int level) {
        this.level = level;
    }

    /// The cluster has it from this feature level on.
    public int level() {
        return level;
    }

    public boolean isIn(State state) {
        return state.featureLevel() >= level;
    }
}
