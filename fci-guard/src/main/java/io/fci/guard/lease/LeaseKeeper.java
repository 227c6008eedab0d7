package io.fci.guard.lease;

import io.fci.guard.protocol.Datagram;
import io.fci.guard.protocol.GuardRoster;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.ToDaemon;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// What follows for this machine from what other guards, the daemon and the clock say: it joins the node's own lease ([NodeLease]), this
/// guard's word about the leases of all ([Testimony]), who answers it ([Answering]) and who commands it ([Commander]). Every call brings
/// the time, read after whatever else it brings was received, and answers what is to be done at once and in that order; the list is good
/// until the next call.
///
/// In each round the deadline is compared first ([#isInDoubt]); what lies in the sockets is received before the verdict
/// ([#judge]), since it may hold the acknowledgement that saves the lease; then come orders, and [#round].
public final class LeaseKeeper {
    private final String self;
    private final UUID guard;
    private final Profile profile;
    private final Vitals vitals;
    private final ArrayList<Effect> effects = new ArrayList<>();
    private final NodeLease lease;
    private final Testimony testimony;
    private final Answering answering;
    private final Commander commander;
    private final Attendance attendance = new Attendance();
    private final Recurring signsOfLife;
    private GuardRoster roster = GuardRoster.EMPTY;
    /// From the roster, by member: read for every answer.
    private Map<String, Long> minAcceptors = Map.of();
    /// The version of the voters that the present daemon was told of for this incarnation.
    private OptionalLong reportedVersion = OptionalLong.empty();
    private boolean tearingDown;
    /// It was told to stop, or its launcher ended: from now on no life begins here.
    private boolean ending;
    private boolean stopping;
    private long looked;

    /// @param self this node
    /// @param probed the nodes to probe until the first roster arrives; they never count for a lease (L3)
    /// @param found what an earlier guard left behind and this one ended, if anything
    public LeaseKeeper(String self, UUID guard, Profile profile, SortedSet<String> probed, Vitals vitals,
            Optional<ToDaemon.TornDown> found, long now) {
        this.self = self;
        this.guard = guard;
        this.profile = profile;
        this.vitals = vitals;
        this.looked = now;
        this.lease = new NodeLease(profile, new TreeSet<>(), vitals);
        this.testimony = new Testimony(profile);
        this.answering = new Answering(profile, probed, now);
        this.commander = new Commander(effects, found);
        this.signsOfLife = new Recurring(profile);
    }

    public Holder holder() {
        return lease.holder();
    }

    public GuardRoster roster() {
        return roster;
    }

    public Acceptor acceptor() {
        return testimony.acceptor();
    }

    public AcceptorClocks clocks() {
        return lease.clocks();
    }

    /// The clock was read: between two readings the thread may have stood still, and not heard what lies in its sockets.
    public void look(long now) {
        testimony.stoodStill(looked, now);
        vitals.looked(looked, now);
        looked = Math.max(looked, now);
    }

    /// The thread slept until then because nothing was due, and a datagram would have woken it: that is no standstill.
    public void slept(long until) {
        looked = Math.max(looked, until);
    }

    private void begin(long now) {
        look(now);
        effects.clear();
    }

    // ---- the deadline

    /// Whether [#judge] would give up the lease, if nothing else were received.
    public boolean isInDoubt(long now) {
        look(now);
        return lease.isOverdue(now) || asksInVain(now) || lease.firstLeaseTimedOut(now);
    }

    public List<Effect> judge(long now) {
        begin(now);
        if (lease.isOverdue(now)) {
            lose(now, "the lease expired: no quorum acknowledged a renewal in time", holder().deadline().orElse(now));
        } else if (asksInVain(now)) {
            lose(now, "no quorum answers lease requests");
        } else if (lease.firstLeaseTimedOut(now)) {
            lose(now, "no quorum granted a first lease in time");
        }
        return effects;
    }

    /// What has no lease yet is given up as soon as one that is held would be: the node's groups wait for it.
    private boolean asksInVain(long now) {
        return holder().phase() == Holder.Phase.ASKING && holder().askedForALease() && !answering.majority(now);
    }

    private void lose(long now, String why) {
        lose(now, why, now);
    }

    private void lose(long now, String why, long lostNanos) {
        if (!holder().renewing()) {
            return;
        }
        long incarnation = holder().incarnation();
        effects.add(Effect.Plain.WITHDRAW);
        effects.add(Effect.Plain.STARVE);
        effects.add(Effect.Plain.KILL_ALL);
        effects.add(Effect.Plain.CLOSE_GATE);
        effects.add(new Effect.TearDown(incarnation, LeaseLossReason.UNKNOWN, why, lostNanos));
        answering.begin(now, lostNanos, holder());
        lease.lose();
        attendance.isDone();
        tearingDown = true;
        commander.leaseLost(new ToDaemon.LeaseLost(incarnation, LeaseLossReason.UNKNOWN, why));
    }

    // ---- what is due

    /// Everything that is said at its time.
    public List<Effect> round(long now) {
        begin(now);
        lease.renew(now).ifPresent(renewal -> sendAll(now, renewal));
        probe(now);
        tellReach(now);
        reportVersion();
        testify(now);
        watchDaemon(now);
        if (signsOfLife.isDue(now)) {
            commander.alive();
        }
        petWatchdogOfNothing(now);
        return effects;
    }

    /// When there is something to do, if nothing comes before.
    public long next() {
        long next = Math.min(Math.min(testimony.next(), signsOfLife.next()), lease.next());
        return lease.isHeld() ? next : Math.min(next, answering.next());
    }

    /// While a lease is held, its acknowledgements say who answers.
    private void probe(long now) {
        if (!lease.isHeld() && answering.isDue(now)) {
            sendTo(now, answering.voters(), new Datagram.Probe(now));
        }
    }

    private void tellReach(long now) {
        if (commander.isWelcomed() && !lease.isHeld()) {
            answering.news(now).ifPresent(commander::report);
        }
    }

    private void reportVersion() {
        var proven = holder().provenVersion();
        if (commander.isWelcomed() && proven.isPresent() && !proven.equals(reportedVersion)) {
            reportedVersion = proven;
            commander.report(new ToDaemon.Counts(holder().incarnation(), proven.getAsLong()));
        }
    }

    private void testify(long now) {
        if (!testimony.isDue(now)) {
            return;
        }
        for (var word : testimony.say(now)) {
            sendAll(now, word);
        }
        if (stopping && !tearingDown && testimony.saidEnough()) {
            stopping = false;
            effects.add(Effect.Plain.STOPPED);
        }
    }

    private void watchDaemon(long now) {
        if (commander.fellSilent(now)) {
            leave(now, "the daemon did not respond for " + Commander.SILENCE_NANOS / 1_000_000_000L + " s");
            effects.add(Effect.Plain.REPLACE_DAEMON);
        }
        if (attendance.isOver(now)) {
            lose(now, attendance.words());
        }
    }

    /// Nobody commands any more. What runs goes on for the next daemon; what has no lease yet has nothing to lose.
    private void leave(long now, String why) {
        if (lease.isHeld()) {
            attendance.ends(now, why);
        } else {
            lose(now, why);
        }
    }

    /// Where nothing runs and nothing may be started, no lease is needed for the machine to stay as it is.
    private void petWatchdogOfNothing(long now) {
        if (!lease.isHeld() && !tearingDown) {
            effects.add(new Effect.PetUntil(now + profile.renewNanos()));
        }
    }

    // ---- what guards say to each other

    private void sendAll(long now, Datagram message) {
        sendTo(now, holder().recipients(), message);
    }

    private void sendTo(long now, SortedSet<String> peers, Datagram message) {
        for (var peer : peers) {
            send(now, peer, message);
        }
    }

    private void send(long now, String to, Datagram message) {
        if (to.equals(self)) {
            hear(now, to, message);
        } else {
            effects.add(new Effect.Send(to, message));
        }
    }

    public List<Effect> receive(long now, String from, Datagram message) {
        begin(now);
        hear(now, from, message);
        return effects;
    }

    private void hear(long now, String from, Datagram message) {
        switch (message) {
            case Datagram.Renew renewal ->
                testimony.renew(now, from, renewal).ifPresent(answer -> send(now, from, answer));
            case Datagram.Answer answer -> answered(now, from, answer);
            case Datagram.Ask question -> testimony.ask(now, question).ifPresent(answer -> send(now, from, answer));
            case Datagram.Silent m ->
                commander.report(
                        new ToDaemon.Silent(from, m.acceptorIncarnation(), m.holder(), m.incarnation(), m.ageMillis()));
            case Datagram.Attest m ->
                commander.report(
                        new ToDaemon.Attest(from, m.acceptorIncarnation(), m.holder(), m.incarnation(), m.ageMillis()));
            case Datagram.Heard m -> commander.report(new ToDaemon.Heard(from, m.holder(), m.incarnation()));
            case Datagram.Dead m -> commander.report(new ToDaemon.Dead(from, m.incarnation(), m.reason()));
            case Datagram.Unattended _,Datagram.HandOver _,Datagram.Released _ -> {}
            case Datagram.Probe probe -> send(now, from, new Datagram.Here(probe.sentNanos()));
            case Datagram.Here here -> answering.answered(now, from, here.sentNanos());
        }
    }

    private void answered(long now, String from, Datagram.Answer answer) {
        if (!answer.holder().equals(self) || !holder().counts(now, from, answer)) {
            return;
        }
        // A replaced machine may still run, and its promises do not bind its successor.
        if (answer.acceptorIncarnation() < minAcceptors.getOrDefault(from, 0L)) {
            return;
        }
        var stoodStill = lease.stoodStillNanos(now, from, answer);
        if (stoodStill.isPresent()) {
            lose(now, "this machine's clock stalled for " + stoodStill.getAsLong() / 1_000_000
                    + " ms while that of " + from + " kept running");
            return;
        }
        boolean first = !lease.isHeld();
        if (first && answer instanceof Datagram.Ack) {
            answering.answered(now, from, answer.sentNanos());
        }
        if (lease.answered(now, from, answer)) {
            act(holder().incarnation(), holder().deadline().orElseThrow());
            if (first) {
                commander.report(new ToDaemon.LeaseHeld(holder().incarnation(), 0));
            }
        }
    }

    /// The machine may act for the incarnation until the deadline of its lease.
    private void act(long incarnation, long deadline) {
        // The launcher first: nothing is started that it does not know an end for.
        effects.add(new Effect.EndAt(deadline));
        effects.add(new Effect.Permit(incarnation, deadline));
        effects.add(new Effect.OpenUntil(deadline));
        effects.add(new Effect.PetUntil(deadline - profile.leaseNanos() + profile.renewNanos()));
    }

    // ---- what this machine says

    /// From now on this daemon commands, and no older one.
    public List<Effect> connected(long now, Daemon daemon) {
        begin(now);
        commander.connected(daemon);
        answering.forgetTold();
        reportedVersion = OptionalLong.empty();
        leave(now, "a new daemon connected");
        welcome();
        return effects;
    }

    public List<Effect> disconnected(long now, Daemon daemon, String why) {
        begin(now);
        if (commander.is(daemon)) {
            commander.disconnected();
            leave(now, "the daemon's connection closed (" + why + ")");
        }
        return effects;
    }

    /// It ends, and none can follow it soon: what runs here is not kept for the next one.
    public List<Effect> givesUp(long now, Daemon daemon, String why) {
        begin(now);
        if (commander.is(daemon)) {
            lose(now, why);
        }
        return effects;
    }

    /// It knows what runs here, and looks after it from now on.
    public List<Effect> tookOver(long now, Daemon daemon) {
        begin(now);
        if (commander.is(daemon)) {
            attendance.isDone();
        }
        return effects;
    }

    /// The log's newest word on every node.
    public List<Effect> view(long now, Daemon from, GuardRoster view) {
        begin(now);
        if (commander.is(from)) {
            believe(now, view);
        }
        return effects;
    }

    /// All acceptors are asked about a node.
    public List<Effect> passOn(long now, Daemon from, Datagram order) {
        begin(now);
        if (commander.is(from)) {
            sendAll(now, order);
        }
        return effects;
    }

    /// Whoever commands is told.
    public List<Effect> report(long now, ToDaemon message) {
        begin(now);
        commander.report(message);
        return effects;
    }

    /// The hands verified that nothing is left.
    public List<Effect> tornDown(long now, ToDaemon.TornDown report) {
        begin(now);
        tearingDown = false;
        effects.add(Effect.Plain.NOTHING_HELD);
        testimony.ended(report.incarnation());
        commander.tornDown(report);
        // A daemon that hears of it asks for the next life, which this guard would never hold and which counts as up until
        // the others have waited for its first word.
        if (!ending) {
            commander.tellTeardown();
            welcome();
        }
        return effects;
    }

    /// The guard is to end: the lease is given up and that is said; [Effect.Plain#STOPPED] follows.
    public List<Effect> stop(long now) {
        begin(now);
        stopping = true;
        ending = true;
        lose(now, "the guard was told to stop");
        testimony.hurry();
        return effects;
    }

    /// Without its launcher nobody would end the groups of a guard that hangs or dies.
    public List<Effect> unwatched(long now) {
        begin(now);
        if (!ending) {
            ending = true;
            lose(now, "the launcher exited, so nothing would stop the groups if the guard hung");
            effects.add(Effect.Plain.UNWATCHED);
        }
        return effects;
    }

    /// Only a daemon that hears that nothing is held may propose that the last incarnation is over.
    private void welcome() {
        commander.welcome(!tearingDown && !ending, lease.isHeld() ? holder().incarnation() : 0);
    }

    public List<Effect> adopt(long now, Daemon from, HandsRequest.Adopt request, Consumer<HandsAnswer> reply) {
        begin(now);
        var answer = adopt(now, from, request);
        effects.add(new Effect.Reply(reply, answer));
        return effects;
    }

    private HandsAnswer adopt(long now, Daemon from, HandsRequest.Adopt request) {
        if (!commander.is(from)) {
            return Adoption.superseded(request);
        }
        return switch (Adoption.of(request, guard, holder(), readiness())) {
            case Adoption.Refused(var answer) -> answer;
            case Adoption.Goes() -> {
                believe(now, request.roster());
                if (lease.isHeld() && attendance.isMissing()) {
                    commander.report(new ToDaemon.LeaseHeld(request.incarnation(), attendance.millis(now)));
                }
                yield new HandsAnswer.Done();
            }
            case Adoption.Begins() -> {
                hold(now, request);
                yield new HandsAnswer.Done();
            }
        };
    }

    private Adoption.Readiness readiness() {
        if (ending) {
            return Adoption.Readiness.STOPPING;
        }
        return tearingDown || !commander.isWelcomed() ? Adoption.Readiness.TEARING_DOWN : Adoption.Readiness.READY;
    }

    private void hold(long now, HandsRequest.Adopt request) {
        // The voters first, so that the lease statistics begin with them.
        believe(now, request.roster());
        lease.begin(now, request.incarnation());
        reportedVersion = OptionalLong.empty();
        testimony.adopted(now, request.acceptorIncarnation(), roster.standings());
        // All that recurs is done in one round, so that the thread wakes once for it.
        testimony.keepStep(now);
        signsOfLife.dueFrom(now);
        believe(now, roster);
    }

    /// Takes voters and standings in one step, and never goes back to an older roster (L3).
    private void believe(long now, GuardRoster offered) {
        if (offered.revision() < roster.revision()) {
            return;
        }
        roster = offered;
        minAcceptors = roster.members().stream()
                .collect(Collectors.toMap(GuardRoster.Member::name, GuardRoster.Member::minAcceptor));
        var voters = roster.voters();
        testimony.roster(now, roster, voters.contains(self));
        answering.voters(now, voters);
        roster.member(self).ifPresentOrElse(member -> heed(now, member),
                () -> lose(now, "this node is no longer a member of the cluster"));
        lease.voters(now, roster.version(), voters);
    }

    /// The log may say that this node itself is over.
    private void heed(long now, GuardRoster.Member own) {
        long held = holder().incarnation();
        var standing = own.standing();
        if (standing.incarnation() > held || standing.incarnation() == held && standing.over()) {
            lose(now, "the cluster has ended incarnation " + held);
        } else if (standing.incarnation() == held && own.revoked()) {
            lose(now, "an operator revoked the lease");
        }
    }
}
