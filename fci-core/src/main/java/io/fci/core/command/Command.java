package io.fci.core.command;

import io.fci.core.state.Access;
import io.fci.core.state.AdoptionTerms;
import io.fci.core.state.ClusterSetting;
import io.fci.core.state.Conditions;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.CopyReport;
import io.fci.core.state.Downtime;
import io.fci.core.state.Drain;
import io.fci.core.state.Feature;
import io.fci.core.state.Fencing;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Lack;
import io.fci.core.state.LegacyText;
import io.fci.core.state.LocalState;
import io.fci.core.state.LossReason;
import io.fci.core.state.Message;
import io.fci.core.state.Node;
import io.fci.core.state.NodeKeys;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeWarning;
import io.fci.core.state.NotificationTarget;
import io.fci.core.state.ProbeFinding;
import io.fci.core.state.Replication;
import io.fci.core.state.Requests;
import io.fci.core.state.RequirementResult;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.core.state.StopReason;
import io.fci.core.state.Teardown;
import io.fci.core.state.UnexaminedAgents;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;

/// What may be asked of the state. Every command is either applied as a whole or refused with a reason.
public sealed interface Command {
    /// What every node has to know before this may be in the log; empty: the first release understands it.
    default Optional<Feature> needs() {
        return Optional.empty();
    }

    /// The first entry of a log: who the cluster is. Before it nothing else is accepted.
    record ClusterInit(String clusterId, List<Member> members) implements Command {
        public ClusterInit {
            members = List.copyOf(members);
        }

        public record Member(NodeName name, Node.Addresses addresses, boolean voter) {}
    }

    /// Changes nothing. Whoever sees it applied has seen everything acknowledged before it was proposed.
    record Barrier() implements Command {}

    /// Makes a refusal the answer to the proposal's request, unless an attempt with that ID has been applied.
    record RecordRefusal(Requests.Refused refusal) implements Command {
        @Override
        public Optional<Feature> needs() {
            return Optional.of(Feature.FINAL_ANSWERS);
        }
    }

    /// The node is about to send a backup to the proposal's principal.
    record RecordBackup(NodeName node) implements Command {
        @Override
        public Optional<Feature> needs() {
            return Optional.of(Feature.AUTHORS);
        }
    }

    /// What was to happen by now happens: proposed by the leader when [io.fci.core.placement.Deadlines] says that something is
    /// due. Nothing else makes the cluster act by time alone; too early, it does nothing.
    ///
    /// @param windows groups whose window for going back is open by the leader's clock and time zones: what the time of
    ///        day is somewhere is no fact that replicas can compute alike
    record TimePassed(SortedSet<GroupName> windows) implements Command {
        public TimePassed {
            windows = Sorted.copyOf(windows);
        }
    }

    /// @param lacks what nodes said beforehand that they lack of it
    record CreateGroup(GroupName group, GroupSpec spec, SortedMap<String, String> labels, Group.Desired desired,
            SortedMap<NodeName, List<Lack>> lacks, AdoptionTerms adoption) implements Command {
        public CreateGroup {
            labels = Sorted.copyOf(labels);
            lacks = Sorted.copyOf(lacks);
        }

        public CreateGroup(GroupName group, GroupSpec spec, SortedMap<String, String> labels, Group.Desired desired) {
            this(group, spec, labels, desired, Sorted.empty(), AdoptionTerms.LOSSLESS);
        }

        public CreateGroup withLacks(SortedMap<NodeName, List<Lack>> found) {
            return new CreateGroup(group, spec, labels, desired, found, adoption);
        }

        public CreateGroup with(AdoptionTerms accepted) {
            return new CreateGroup(group, spec, labels, desired, lacks, accepted);
        }

        @Override
        public Optional<Feature> needs() {
            var ofContent = spec.needs().or(() -> lacks.isEmpty() ? Optional.empty() : Optional.of(Feature.LACKS));
            var ofAdoption = Optional.of(Feature.CHECKED_ADOPTIONS)
                    .filter(_ -> !adoption.equals(AdoptionTerms.LOSSLESS));
            return Stream.concat(ofAdoption.stream(), ofContent.stream()).max(Comparator.comparingInt(Feature::level));
        }
    }

    /// @param generation if present, must be the group's present one
    /// @param allowDisruption permits a change that restarts what is online
    /// @param defer what would restart something takes effect when it is started next
    /// @param lacks what nodes said beforehand that they lack of it
    /// @param mask if present, another generation is no reason to refuse: these parts are written into the present group
    record UpdateGroup(GroupName group, GroupSpec spec, SortedMap<String, String> labels, OptionalLong generation,
            boolean allowDisruption, boolean defer, SortedMap<NodeName, List<Lack>> lacks, Optional<UpdateMask> mask)
            implements Command {
        public UpdateGroup {
            labels = Sorted.copyOf(labels);
            lacks = Sorted.copyOf(lacks);
        }

        public UpdateGroup(GroupName group, GroupSpec spec, SortedMap<String, String> labels, OptionalLong generation,
                boolean allowDisruption, boolean defer) {
            this(group, spec, labels, generation, allowDisruption, defer, Sorted.empty(), Optional.empty());
        }

        public UpdateGroup withLacks(SortedMap<NodeName, List<Lack>> found) {
            return new UpdateGroup(group, spec, labels, generation, allowDisruption, defer, found, mask);
        }

        public UpdateGroup withMask(Optional<UpdateMask> next) {
            return new UpdateGroup(group, spec, labels, generation, allowDisruption, defer, lacks, next);
        }

        @Override
        public Optional<Feature> needs() {
            var ofContent = spec.needs().or(() -> lacks.isEmpty() ? Optional.empty() : Optional.of(Feature.LACKS));
            return Stream.concat(ofContent.stream(), mask.map(UpdateMask::needs).stream())
                    .max(Comparator.comparingInt(Feature::level));
        }
    }

    /// @param force take it offline first
    record DeleteGroup(GroupName group, OptionalLong generation, boolean force) implements Command {}

    /// @param node where; empty: the cluster decides
    record BringOnline(GroupName group, Optional<NodeName> node, OptionalLong generation) implements Command {}

    record TakeOffline(GroupName group, OptionalLong generation) implements Command {}

    /// @param node where; empty: the best other node
    /// @param expectedOwner refused when somebody else owns it by now
    /// @param preempt replace a running operation instead of being refused
    record MoveGroup(GroupName group, Optional<NodeName> node, Optional<NodeName> expectedOwner,
            OptionalLong generation,
            boolean preempt) implements Command {}

    /// A guard asks for a new life. It has terminated everything left over before, so this is also evidence that the
    /// previous incarnation is over; compare-and-set on that one, so that a delayed duplicate fails.
    ///
    /// @param tunnels whether IPv6 tunnels can be made on the node
    /// @param teardown how it terminated the last one, where it knows
    /// @param endedMillis for how long nothing of the last one had run, as far as that is known
    /// @param otherMachine the last one ran on another machine, so this proves only that its lease has expired
    record GuardUp(NodeName node, String guardUuid, long previousIncarnation, String profile, List<String> concerns,
            List<String> networks, boolean tunnels, Optional<Teardown> teardown, long endedMillis, boolean otherMachine,
Optional<Downtime> downtime)
            implements
                Command {
        public GuardUp {
            concerns = List.copyOf(concerns);
            networks = List.copyOf(networks);
        }

        public GuardUp(NodeName node, String guardUuid, long previousIncarnation, String profile, List<String> concerns,
                List<String> networks, boolean tunnels, Optional<Teardown> teardown, long endedMillis,
                boolean otherMachine) {
            this(node, guardUuid, previousIncarnation, profile, concerns, networks, tunnels, teardown, endedMillis,
                    otherMachine, Optional.empty());
        }

        public GuardUp after(Optional<Downtime> measured) {
            return new GuardUp(node, guardUuid, previousIncarnation, profile, concerns, networks, tunnels, teardown,
                    endedMillis, otherMachine, measured);
        }

        /// From the machine that ran the last incarnation.
        public GuardUp(NodeName node, String guardUuid, long previousIncarnation, String profile, List<String> concerns,
                List<String> networks, boolean tunnels, Optional<Teardown> teardown, long endedMillis) {
            this(node, guardUuid, previousIncarnation, profile, concerns, networks, tunnels, teardown, endedMillis,
                    false);
        }

        /// Of a guard that had nothing to terminate and makes no tunnels.
        public GuardUp(NodeName node, String guardUuid, long previousIncarnation, String profile,
                List<String> concerns, List<String> networks) {
            this(node, guardUuid, previousIncarnation, profile, concerns, networks, false, Optional.empty(), 0);
        }

        @Override
        public Optional<Feature> needs() {
            if (downtime.isPresent()) {
return Optional.of(Feature.CLUSTER_RESTARTS);
}
if (otherMachine || teardown.filter(done -> done.reason() != LossReason.UNKNOWN).isPresent()) {
                return teardown.flatMap(done -> done.reason().needs())
                        .or(() -> Optional.of(otherMachine ? Feature.MACHINE_CHANGES : Feature.LOSS_REASONS));
            }
            return endedMillis == 0 ? Optional.empty() : Optional.of(Feature.OUTAGES_BEFORE_A_RETURN);
        }
    }

    /// A node's daemon says whether its guard speaks; or the leader, that the daemon itself does not follow the log.
    ///
    /// @param guardUuid the guard it means: a word about an earlier one is outdated
    /// @param quiet what is not heard, in words; empty: all is
    record ReportGuard(NodeName node, String guardUuid, Optional<String> quiet) implements Command {}

    /// Something is done to one resource of a group that is wanted online; the group goes nowhere because of it.
    ///
    /// @param inPlace the restart of replicated data keeps the primary on its node
    record ActOnResource(GroupName group, ResourceName resource, Act act, boolean inPlace) implements Command {
        public ActOnResource(GroupName group, ResourceName resource, Act act) {
            this(group, resource, act, false);
        }

        @Override
        public Optional<Feature> needs() {
            return Optional.of(Feature.RESTARTS_IN_PLACE).filter(_ -> inPlace);
        }

        public enum Act {
            /// Stopped, with what needs it, and kept so until it or the group is brought online.
            OFFLINE,
            /// Started again, with what it needs and what an operator kept offline of that.
            ONLINE,
            /// Stopped and started, with what needs it.
            RESTART,
            /// Taken for failed, to try the failure policy.
            FAIL
        }
    }

    /// The group is called something else from now on; everything else of it stays. It has to be offline: what runs, runs under
    /// its name.
    record RenameGroup(GroupName group, GroupName to, OptionalLong generation) implements Command {}

    /// The node is no member any more, and in no list. It has to be over and to have no vote.
    record RemoveNode(NodeName node) implements Command {}

    /// What failed before is mended: budgets are full again, and what was given up is tried again.
    ///
    /// @param resource only this one; empty: all, and the group's failovers
    /// @param why how a node knows it, in words; empty: a person says so
    record ClearFailures(GroupName group, Optional<ResourceName> resource, Optional<String> why) implements Command {
        public ClearFailures(GroupName group, Optional<ResourceName> resource) {
            this(group, resource, Optional.empty());
        }

        @Override
        public Optional<Feature> needs() {
            return why.map(_ -> Feature.REASONS_TO_THE_END);
        }
    }

    /// Health is not looked at while it lasts: what ends or answers wrongly stays as it is. Starts, stops and the loss of a node
    /// go on as ever.
    ///
    /// @param terms empty: it is over
    record Maintain(Subject subject, Optional<Terms> terms) implements Command {
        public sealed interface Subject {
            /// Everything that runs there.
            record OfNode(NodeName node) implements Subject {}

            record OfGroup(GroupName group) implements Subject {}

            record OfResource(GroupName group, ResourceName resource) implements Subject {}
        }
    }

    /// Nobody may start, stop, move, change or delete it or its group while that lasts, as during a backup.
    ///
    /// @param terms empty: it is over
    record LockResource(GroupName group, ResourceName resource, Optional<Terms> terms) implements Command {}

    /// Changes who may call the API.
    record ChangeAccess(Change change) implements Command {
        public sealed interface Change {}

        /// Lists a key, or replaces the role and expiry of a listed one.
        public record Add(Access.Grant grant) implements Change {}

        public record Revoke(String name) implements Change {}

        /// Turns roles on or off.
        public record Enforce(boolean on) implements Change {}

        @Override
        public Optional<Feature> needs() {
            return Optional.of(Feature.USERS);
        }
    }

    /// Changes a notification target.
    sealed interface OfNotifications extends Command {
        @Override
        default Optional<Feature> needs() {
            return Optional.of(Feature.NOTIFICATIONS);
        }
    }

    /// Adds a target, or replaces its specification.
    record SetNotificationTarget(NotificationTarget.Spec spec) implements OfNotifications {
        @Override
        public Optional<Feature> needs() {
            return Optional.of(spec.perIncident() ? Feature.INCIDENTS : Feature.NOTIFICATIONS);
        }
    }

    record RemoveNotificationTarget(String name) implements OfNotifications {}

    /// How far the leader has got with a target's events.
    ///
    /// @param revision of the target that they were sent to
    /// @param cursor the number of the last event that needs no more delivery
    /// @param failure why deliveries fail; holds no secret
    /// @param gaveUp the event at the cursor was not delivered
    record RecordDelivery(String name, long revision, long cursor, Optional<String> failure, boolean gaveUp)
            implements OfNotifications {}

    /// Changes the members or the voters.
    sealed interface OfMembership extends Command {
        @Override
        default Optional<Feature> needs() {
            return Optional.of(Feature.MEMBERSHIP);
        }
    }

    /// A member states its keys and addresses: when it migrates, moves or rotates a key.
    record EnrolNode(NodeName node, NodeKeys keys, Node.Addresses addresses,
            Optional<Node.Addresses> secondAddresses) implements OfMembership {}

    /// @param replace for a machine that takes the place and the role of a member that is down
    record CreateJoinToken(String fingerprint, NodeName node, boolean witness, boolean replace,
            long ttlMillis) implements OfMembership {}

    /// Drops the unused tokens for a name.
    record RevokeJoinTokens(NodeName node) implements OfMembership {}

    /// Spends a token and adds a non-voter. Repeating it changes nothing.
    ///
    /// @param token its fingerprint
    record JoinNode(String token, NodeKeys keys, Node.Addresses addresses,
            Optional<Node.Addresses> secondAddresses) implements OfMembership {}

    /// Changes the wanted voters, and supersedes the operation of an earlier change.
    record ChangeVoters(SortedSet<NodeName> promote, SortedSet<NodeName> demote) implements OfMembership {
        public ChangeVoters {
            promote = Sorted.copyOf(promote);
            demote = Sorted.copyOf(demote);
        }
    }

    /// No further step begins, and a promotion that Raft has not adopted is taken back. Any other step that is under
    /// way still settles or is taken back by the leader.
    record CancelVoterChange() implements OfMembership {}

    /// The leader gives up the wanted voters.
    record AbandonVoterChange(long operation, Message why) implements OfMembership {}

    /// Adds or drops one voter, or returns to the previous voters.
    record SetVoters(long expectedVersion, SortedSet<NodeName> voters) implements OfMembership {
        public SetVoters {
            voters = Sorted.copyOf(voters);
        }
    }

    /// A quorum of the voters of this version has extended the node's lease.
    record Counts(NodeName node, long incarnation, long version) implements OfMembership {}

    /// Raft has committed the voters of this version as its configuration.
    record RaftFollows(long version) implements OfMembership {}

    /// Tells the voters to refuse an incarnation, so that it is lost once its lease has expired.
    record RevokeLease(NodeName node, long incarnation) implements OfMembership {}

    /// @param millis after which it ends by itself; empty: never
    record Terms(String reason, OptionalLong millis) {}

    /// A node takes no groups from now on, and gives away what it has.
    ///
    /// @param reason why; shown wherever the node is
    /// @param target where its groups go; empty: each where it goes best
    /// @param keepGroups only take no more: what it owns stays
    /// @param force stop what has nowhere to go
    /// @param maxParallel how many groups move at once
    /// @param shutdown the node drains itself because it is shutting down
    record DrainNode(NodeName node, String reason, Optional<NodeName> target, boolean keepGroups, boolean force,
            int maxParallel, boolean shutdown, Condition condition) implements Command {
        public enum Condition {
            NONE,
            /// Refused while the cluster cannot spare the node.
            WHEN_SAFE,
            /// Also refused during another reboot. Groups that cannot move stop, and the next boot ends the drain.
            FOR_REBOOT,
            /// The node's own request to replace a refused incarnation. It ends with the refusal, or when it fails.
            FOR_REJOIN
        }

        public DrainNode(NodeName node, String reason, Optional<NodeName> target, boolean keepGroups, boolean force,
                int maxParallel, boolean shutdown) {
            this(node, reason, target, keepGroups, force, maxParallel, shutdown, Condition.NONE);
        }

        public DrainNode with(Condition next) {
            return new DrainNode(node, reason, target, keepGroups, force, maxParallel, shutdown, next);
        }

        /// An operator's request.
        public DrainNode(NodeName node, String reason, Optional<NodeName> target, boolean keepGroups, boolean force,
                int maxParallel) {
            this(node, reason, target, keepGroups, force, maxParallel, false);
        }

        /// The request of a node that is shutting down, in the form that the state's feature level requires.
        public static DrainNode forShutdown(State state, NodeName node, boolean keepGroups) {
            return new DrainNode(node, LegacyText.shutdownReason(node), Optional.empty(), keepGroups, !keepGroups,
                    Drain.MOST_PARALLEL, Feature.TYPED_NODE_STATUS.isIn(state));
        }

        @Override
        public Optional<Feature> needs() {
            if (condition == Condition.FOR_REJOIN) {
                return Optional.of(Feature.SAFE_REJOINS);
            }
            if (condition != Condition.NONE) {
return Optional.of(Feature.SAFE_DRAINS);
}
return shutdown ? Optional.of(Feature.TYPED_NODE_STATUS) : Optional.empty();
        }
    }

    /// It takes groups again.
    record ResumeNode(NodeName node, Back back) implements Command {
        /// What becomes of the groups that the drain sent away.
        public enum Back {
            /// They stay where they are.
            STAY,
            /// They come back at once, whatever their failback policy says.
            RETURN
        }
    }

    /// Every node knows the rules of this feature level: they apply from here on. There is no way back. A node of a release that
    /// does not know the level stops here.
    record RaiseLevel(int level) implements Command {}

    /// What is worse with an incarnation of a node than it should be, instead of what was said before.
    ///
    /// @param conditions empty: the stored ones stay
    /// @param withdrawn earlier concerns that end without being resolved, because the peer that they name is down
    record ReportConcerns(NodeName node, long incarnation, List<String> concerns, Optional<Conditions> conditions,
            List<String> withdrawn) implements Command {
        public ReportConcerns {
            concerns = List.copyOf(concerns);
            withdrawn = List.copyOf(withdrawn);
        }

        public ReportConcerns(NodeName node, long incarnation, List<String> concerns, Optional<Conditions> conditions) {
            this(node, incarnation, concerns, conditions, List.of());
        }

        public ReportConcerns(NodeName node, long incarnation, List<String> concerns) {
            this(node, incarnation, concerns, Optional.empty());
        }

        @Override
        public Optional<Feature> needs() {
            if (conditions.filter(typed -> !typed.refusedBy().isEmpty()).isPresent()) {
                return Optional.of(Feature.SAFE_REJOINS);
            }
            return conditions.stream().flatMap(typed -> typed.warnings().stream()).map(NodeWarning::needs)
                    .max(Comparator.comparingInt(Feature::level))
                    .or(() -> Optional.of(Feature.INCIDENTS).filter(_ -> !withdrawn.isEmpty()))
                    .or(() -> conditions.map(_ -> Feature.TYPED_NODE_STATUS));
        }
    }

    /// A node is in networks that it was not in when its life began.
    ///
    /// @param networks in which it is now, of the form address/length
    record ReportNetworks(NodeName node, long incarnation, List<String> networks) implements Command {
        public ReportNetworks {
            networks = List.copyOf(networks);
        }
    }

    /// What a node lacks of what a group needs, instead of what it said before.
    ///
    /// @param generation of the group that was looked at
    record ReportLacks(NodeName node, long incarnation, GroupName group, long generation, List<Lack> lacks)
            implements
                Command {
        public ReportLacks {
            lacks = List.copyOf(lacks);
        }

        @Override
        public Optional<Feature> needs() {
            return Optional.of(Feature.LACKS);
        }
    }

    /// The requirements of a group whose result has changed on a node.
    ///
    /// @param uid with `generation`, identifies the specification that the positions refer to
    /// @param results by position in `requires`; empty for a pass
    record ReportRequirements(NodeName node, long incarnation, GroupName group, String uid, long generation,
            SortedMap<Integer, Optional<RequirementResult.Failure>> results) implements Command {
        public ReportRequirements {
            results = Sorted.copyOf(results);
        }

        public static ReportRequirements of(Node node, Group group,
                SortedMap<Integer, Optional<RequirementResult.Failure>> results) {
            return new ReportRequirements(node.name(), node.life().last(), group.name(), group.uid(),
                    group.versions().generation(), results);
        }

        @Override
        public Optional<Feature> needs() {
            return Optional.of(Feature.REQUIREMENTS);
        }
    }

    /// Replaces a node's probe findings for one group.
    ///
    /// @param result empty if the node only registers as one that probes
    record ReportProbes(NodeName node, long incarnation, Optional<ProbeResult> result) implements Command {
        @Override
        public Optional<Feature> needs() {
            if (result.filter(ProbeResult::isAboutCoverage).isPresent()) {
                return Optional.of(Feature.UNCOVERED_RESOURCES);
            }
            if (result.filter(each -> each.aheadAt().isPresent()).isPresent()) {
                return Optional.of(Feature.RECENT_PROBES);
            }
            if (result.filter(each -> !each.listeners().isEmpty()).isPresent()) {
                return Optional.of(Feature.LISTENER_FINGERPRINTS);
            }
            return Optional.of(result.filter(each -> !each.fingerprints().isEmpty()).isPresent()
                    ? Feature.COMMAND_FINGERPRINTS
                    : Feature.ACTIVITY_PROBES);
        }
    }

    /// @param revision that the node had applied when it began to probe
    /// @param fingerprints of the owner's processes whose command line is not the configured one
    /// @param listeners of the owner's processes that have listening sockets
    /// @param aheadAt the cluster time at which a standby began a clean probe ahead of a new owner
    /// @param uncovered resources that outlive the lease; such a result says nothing else
    /// @param covered the fingerprints of agents that run under the lease; such a result says nothing else either
    record ProbeResult(GroupName group, long revision, List<ProbeFinding> findings,
            SortedMap<ResourceName, String> fingerprints, SortedMap<ResourceName, List<String>> listeners,
            OptionalLong aheadAt, SortedSet<ResourceName> uncovered, SortedSet<String> covered) {
        public ProbeResult {
            findings = List.copyOf(findings);
            fingerprints = Sorted.copyOf(fingerprints);
            listeners = Sorted.copyOf(listeners);
            uncovered = Sorted.copyOf(uncovered);
            covered = Sorted.copyOf(covered);
        }

        public ProbeResult(GroupName group, long revision, List<ProbeFinding> findings,
                SortedMap<ResourceName, String> fingerprints, SortedMap<ResourceName, List<String>> listeners) {
            this(group, revision, findings, fingerprints, listeners, OptionalLong.empty(), Sorted.emptySet(),
                    Sorted.emptySet());
        }

        public ProbeResult(GroupName group, long revision, List<ProbeFinding> findings) {
            this(group, revision, findings, Sorted.empty(), Sorted.empty());
        }

        public static ProbeResult cleanAhead(GroupName group, long revision, long began) {
            return new ProbeResult(group, revision, List.of(), Sorted.empty(), Sorted.empty(), OptionalLong.of(began),
                    Sorted.emptySet(), Sorted.emptySet());
        }

        public static ProbeResult uncovered(GroupName group, long revision, ResourceName resource) {
            return new ProbeResult(group, revision, List.of(), Sorted.empty(), Sorted.empty(), OptionalLong.empty(),
                    Sorted.with(Sorted.<ResourceName>emptySet(), resource), Sorted.emptySet());
        }

        public static ProbeResult covered(GroupName group, long revision, ResourceSpec agent) {
            return new ProbeResult(group, revision, List.of(), Sorted.empty(), Sorted.empty(), OptionalLong.empty(),
                    Sorted.emptySet(), Sorted.with(Sorted.<String>emptySet(), UnexaminedAgents.fingerprint(agent)));
        }

        public boolean isAboutCoverage() {
            return !uncovered.isEmpty() || !covered.isEmpty();
        }
    }

    /// That incarnation is over: nothing of it runs and none of it ever will.
    record NodeLost(NodeName node, long incarnation, Evidence evidence) implements Command {
        @Override
        public Optional<Feature> needs() {
            if (evidence instanceof Evidence.Attests attests && attests.electionMillis() > 0) {
return Optional.of(Feature.ELECTION_DELAYS);
}
if (evidence instanceof Evidence.Dead dead && (dead.reason() != LossReason.UNKNOWN || dead.common())) {
                return dead.reason().needs().or(() -> Optional.of(Feature.LOSS_REASONS));
            }
            return evidence instanceof Evidence.Dead dead && dead.endedMillis() != 0
                    ? Optional.of(Feature.OUTAGES_BEFORE_A_RETURN)
                    : Optional.empty();
        }
    }

    /// The owner has stopped the group, verified it in the kernel and will never run this epoch again.
    ///
    /// @param stopped what it has not reported yet of the resources that it stopped, in that order
    /// @param byGuard present if the guard stopped the group, which need not have been told to stop then
    /// @param probedGeneration present if the owner has probed that generation of the group since, and found nothing
    record Released(NodeName node, long incarnation, GroupName group, long epoch, List<StoppedResource> stopped,
            Optional<GuardStop> byGuard, OptionalLong probedGeneration) implements Command {
        public Released {
            stopped = List.copyOf(stopped);
        }

        public Released(NodeName node, long incarnation, GroupName group, long epoch, List<StoppedResource> stopped,
                Optional<GuardStop> byGuard) {
            this(node, incarnation, group, epoch, stopped, byGuard, OptionalLong.empty());
        }

        public Released(NodeName node, long incarnation, GroupName group, long epoch) {
            this(node, incarnation, group, epoch, List.of());
        }

        public Released(NodeName node, long incarnation, GroupName group, long epoch, List<StoppedResource> stopped) {
            this(node, incarnation, group, epoch, stopped, Optional.empty());
        }

        public Released(NodeName node, long incarnation, GroupName group, long epoch, GuardStop byGuard) {
            this(node, incarnation, group, epoch, List.of(), Optional.of(byGuard));
        }

        public Released probed(long generation) {
            return new Released(node, incarnation, group, epoch, stopped, byGuard, OptionalLong.of(generation));
        }

        @Override
        public Optional<Feature> needs() {
            return byGuard.flatMap(stop -> stop.lease().needs()).or(() -> probedGeneration.isPresent()
                    ? Optional.of(Feature.PROBED_RELEASES)
                    : byGuard.map(_ -> Feature.SUSPENSION));
        }
    }

    /// Why a guard stopped a group and closed its epoch.
    ///
    /// @param lease why the lease was suspended, or why the node had no daemon
    /// @param stoppedMillis for how long the group has been out of service, as far as that is known
    record GuardStop(StopReason reason, LossReason lease, long stoppedMillis) {}

    /// Changes what the log knows of the copies of replicated data.
    sealed interface OfCopies extends Command {
        GroupName group();

        NodeName node();

        @Override
        default Optional<Feature> needs() {
            return Optional.of(Feature.COPIES);
        }
    }

    /// Replaces the report of a node's copy.
    ///
    /// @param secret becomes the group's if that has none yet, because rules cannot draw random numbers
    /// @param replaces the `reportedAt` of the report that this one follows. The rules of an asynchronous group draw
    ///        lasting conclusions from each report, so a late one must not take effect
    record ReportCopy(GroupName group, NodeName node, CopyReport report, Replication.Secret secret,
            OptionalLong replaces) implements OfCopies {
        public ReportCopy(GroupName group, NodeName node, CopyReport report, Replication.Secret secret) {
            this(group, node, report, secret, OptionalLong.empty());
        }

        @Override
        public Optional<Feature> needs() {
            if (!report.details().facts().local().equals(LocalState.NONE)) {
                return Optional.of(Feature.PLANNED_LOSSES);
            }
            if (!report.details().facts().equals(CopyFacts.NONE)) {
                return report.details().facts().faults().stream().map(CopyFacts.Fault::needs)
                        .max(Comparator.comparingInt(Feature::level)).or(() -> Optional.of(Feature.COPY_FACTS));
            }
            if (report.details().volume() != CopyReport.Volume.WORKS) {
                return Optional.of(Feature.VOLUME_PROBES);
            }
            return Optional.of(report.details().catchingUp() || report.details().end().isPresent()
                    || replaces.isPresent()
                    ? Feature.LOSSLESS_SWITCHOVERS
                    : Feature.COPIES);
        }
    }

    /// The owner has promoted its copy, and replaces the set. New members are joining.
    ///
    /// @param version of the set that it replaces
    /// @param members with their data IDs, the owner included
    /// @param reconfirm commits may have skipped the members, so all standbys are joining again
    record SetCopies(GroupName group, NodeName node, long version, CopyPosition fork, SortedMap<NodeName,
            String> members,
            boolean reconfirm) implements OfCopies {
        public SetCopies {
            members = Sorted.copyOf(members);
        }
    }

    /// The owner has seen that the copy on the node has all that was written before commits began to wait for it.
    record ConfirmCopy(GroupName group, NodeName node, long version) implements OfCopies {}

    /// The owner has seen that an asynchronous standby has caught up, or that it is too far behind.
    ///
    /// @param run of the standby's server that has caught up; empty: it is behind
    record SetMember(GroupName group, NodeName node, long version, Optional<String> run) implements OfCopies {
        @Override
        public Optional<Feature> needs() {
            return Optional.of(Feature.LOSSLESS_SWITCHOVERS);
        }
    }

    /// The owner has seen the acknowledgement of a commit that ends at this offset of its term.
    record RecordCommit(GroupName group, NodeName node, long version, long offset) implements OfCopies {
        @Override
        public Optional<Feature> needs() {
            return Optional.of(Feature.ACKNOWLEDGED_POSITIONS);
        }
    }

    /// The primary has served clients while it prepared its stop, and the owner now begins to stop the group.
    record PrimaryPrepared(GroupName group, NodeName node, long epoch) implements OfCopies {}

    /// An operator starts the group from a copy that may lack commits.
    record AcceptDataLoss(GroupName group, NodeName node, OptionalLong generation) implements OfCopies {}

    /// An operator has a copy replaced by a clone of the primary.
    record RebuildCopy(GroupName group, NodeName node) implements OfCopies {}

    /// Sets the named settings, in milliseconds. The others stay.
    record ChangeSettings(SortedMap<ClusterSetting, Long> values) implements Command {
        public ChangeSettings {
            values = Sorted.copyOf(values);
        }

        @Override
        public Optional<Feature> needs() {
            return Stream.concat(Stream.of(Feature.SUSPENSION), values.keySet().stream().map(ClusterSetting::feature))
                    .max(Comparator.comparingInt(Feature::level));
        }
    }

    /// Reports trouble that an incarnation survives.
    sealed interface OfInterruptions extends Command {
        NodeName node();

        @Override
        default Optional<Feature> needs() {
            return Optional.of(Feature.SUSPENSION);
        }
    }

    /// The node's lease was suspended and has resumed.
    ///
    /// @param id differs between a node's reports and stays the same in a retry, which is then refused as stale
    /// @param frozenGroups how many groups were frozen and continue
    record ReportSuspension(NodeName node, long incarnation, long id, LossReason reason, long millis, int frozenGroups)
            implements OfInterruptions {
        @Override
        public Optional<Feature> needs() {
            return reason.needs().or(OfInterruptions.super::needs);
        }
    }

    /// The disk of the node's log was stalled and works again.
    ///
    /// @param id as in [ReportSuspension]
    /// @param detail names the disk or the directory
    record ReportDiskStall(NodeName node, long id, long millis, String detail) implements OfInterruptions {}

    /// Why the owner's guard would stop the group at expiry although its terms allow a suspension; empty: it would not.
    record ReportSuspensionObstacle(NodeName node, long incarnation, GroupName group, long epoch,
            Optional<StopReason> obstacle) implements OfInterruptions {}

    /// Replaces the group's [io.fci.core.state.EpochState#watchdogUnits]. Names that are no units of it are ignored.
    record ReportWatchdogUnits(NodeName node, long incarnation, GroupName group, long epoch,
            SortedSet<ResourceName> units, List<String> warnings) implements OfInterruptions {
        public ReportWatchdogUnits {
            units = Sorted.copyOf(units);
warnings = List.copyOf(warnings);
}

@Override
public Optional<Feature> needs() {
return Optional.of(warnings.isEmpty() ? Feature.SUSPENSION : Feature.UNIT_WARNINGS);
}
    }

    /// The leader has learnt from the node's guard that the node has no working daemon.
    record ReportUnattended(NodeName node, long incarnation, LossReason reason, String detail)
            implements OfInterruptions {
        @Override
        public Optional<Feature> needs() {
            return reason.needs().or(OfInterruptions.super::needs);
        }
    }

    /// The node's own daemon works again.
    record ReportAttended(NodeName node, long incarnation) implements OfInterruptions {}

    /// The same as a report of [Report.Stopped].
    record StoppedResource(ResourceName resource, int attempt, long elapsedMillis) {}

    /// A resource without health checks that has come online.
    ///
    /// @param earlierMillis how long before the resource of the report that carries it
    record StartedResource(ResourceName resource, int attempt, long elapsedMillis, long earlierMillis) {}

    /// Replaces the devices that can turn a node off.
    ///
    /// @param generation if present, must be the present one of the node's fencing
    record ConfigureFencing(NodeName node, List<Fencing.Device> devices, OptionalLong generation) implements Command {
        public ConfigureFencing {
            devices = List.copyOf(devices);
        }
    }

    /// Turn a node off through its devices, whatever it runs.
    ///
    /// @param incarnation if present, must be the node's present or last one
    record FenceNode(NodeName node, OptionalLong incarnation, String comment) implements Command {}

    /// An attempt to turn a node off did not end with a confirmation.
    ///
    /// @param order of that attempt
    record FenceFailed(NodeName node, long incarnation, long order, NodeName by, String why) implements Command {}

    /// A device was asked whether it would work.
    ///
    /// @param failure empty: it would
    record FenceTested(NodeName node, long generation, String device, NodeName by, Optional<String> failure)
            implements
                Command {}

    /// A person looked and says that the machine is off.
    ///
    /// @param incarnation the life that was looked at: a later one is not confirmed by it
    /// @param comment how it was checked
    record ConfirmDown(NodeName node, long incarnation, String comment) implements Command {}

    /// @param elapsedMillis how long the reported step took on the node
    /// @param startedBefore the resources that came online earlier and have not been reported, in that order
    record ReportResource(NodeName node, long incarnation, GroupName group, long epoch, ResourceName resource,
            int attempt, Report report, long elapsedMillis, List<StartedResource> startedBefore) implements Command {
        public ReportResource {
            startedBefore = List.copyOf(startedBefore);
        }

        public ReportResource(NodeName node, long incarnation, GroupName group, long epoch, ResourceName resource,
                int attempt, Report report, long elapsedMillis) {
            this(node, incarnation, group, epoch, resource, attempt, report, elapsedMillis, List.of());
        }

        /// The same as one report for each resource, in order.
        public List<ReportResource> separately() {
            return Stream.concat(
                    startedBefore.stream().map(each -> new ReportResource(node, incarnation, group, epoch,
                            each.resource(), each.attempt(), new Report.Online(), each.elapsedMillis())),
                    Stream.of(after(List.of()))).toList();
        }

        public ReportResource after(List<StartedResource> started) {
            return new ReportResource(node, incarnation, group, epoch, resource, attempt, report, elapsedMillis,
                    started);
        }

        @Override
        public Optional<Feature> needs() {
            if (!startedBefore.isEmpty()) {
                return Optional.of(Feature.COMBINED_STARTS);
            }
            return switch (report) {
                case Report.Online(var checks) -> checks.map(_ -> Feature.HEALTH_CHECKS);
                case Report.Checked _ -> Optional.of(Feature.HEALTH_CHECKS);
                case Report.Stopped(var extended) -> extended ? Optional.of(Feature.EXTENDED_STOPS) : Optional.empty();
                case Report.Removed _ -> Optional.of(Feature.ADDRESS_RESERVATIONS);
                case Report.Failed _,Report.Stuck _,Report.Mended _,Report.Seen _ -> Optional.empty();
            };
        }
    }

    /// What an owner says about a resource.
    sealed interface Report {
        /// @param checks what its health checks answered; empty: it has none
        record Online(Optional<String> checks) implements Report {
            public Online() {
                this(Optional.empty());
            }
        }

        /// What its health checks say of a process that is not ready yet, or is online, where that is news. Nothing follows.
        ///
        /// @param well all are passed
        record Checked(boolean well, String words) implements Report {}

        /// @param extended it was given more than its stop timeout and was not killed
        record Stopped(boolean extended) implements Report {
            public Stopped() {
                this(false);
            }
        }

        /// @param cause for programs, like ADDRESS_IN_USE; empty: only the sentence says it
        record Failed(String why, Optional<String> cause) implements Report {
            public Failed(String why) {
                this(why, Optional.empty());
            }
        }

        /// It was to stop and did not, although it was ended by force; that is tried again.
        record Stuck(String why) implements Report {}

        /// It is online, and what somebody took from it was put back without a restart.
        record Mended(String what) implements Report {}

        /// Nothing is left of the definitions that were replaced or removed up to that revision, whatever their attempt.
        record Removed(long revision) implements Report {}

        /// It is an address that is online, and the other nodes were asked where they see it.
        ///
        /// @param hardware address of the interface that it is on
        /// @param by nodes that see it there
        /// @param otherwise what the others see instead, in words
        record Seen(String hardware, List<NodeName> by, SortedMap<NodeName, String> otherwise) implements Report {
            public Seen {
                by = List.copyOf(by);
                otherwise = Sorted.copyOf(otherwise);
            }
        }
    }
}
