package io.fci.sim;

import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.state.Life;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.guard.lease.Holder;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The checks that concern changing members. It also counts the changes, which shows that the runs exercise them.
final class MembershipOracle {
    private final World world;
    private final SortedMap<String, Long> changes = new TreeMap<>();
    private Set<String> voters = Set.of();
    private boolean faultless;
    private boolean leasesMustLast;

    MembershipOracle(World world) {
        this.world = world;
    }

    /// By kind.
    SortedMap<String, Long> changes() {
        return changes;
    }

    /// While there are no faults, no lease may be lost and no process may end.
    void expectNoInterruption(boolean expected) {
        faultless = expected;
    }

    void expectNoLeaseLoss(boolean expected) {
        leasesMustLast = expected;
    }

    /// A machine that was replaced or removed while it was suspended ends its lease only at the limit, when all else
    /// is well.
    void leaseLost(Host host, String why) {
        if ((faultless || leasesMustLast) && world.host(host.name) == host
                && world.log.newest().node(host.name).isPresent()) {
            throw new Violation("the healthy node " + host + " loses its lease: " + why);
        }
    }

    void interrupted(Host host, String what) {
        if (faultless) {
            throw new Violation("without any fault, " + host + " " + what);
        }
    }

    void begins(Host host, EpochKey what) {
        if (host.identity.witness()) {
            throw new Violation("the witness " + host + " runs " + what);
        }
        interrupted(host, "starts a resource of " + what);
    }

    /// The guard has got or extended a lease that is valid now.
    void leased(Host host, Holder holder) {
        if (host.unaware()) {
            return;
        }
        if (host.isRemoved()) {
            throw new Violation("the removed machine " + host + " gets a lease");
        }
        if (!world.log.newest().nodes().get(host.name).life().equals(new Life.Up(holder.incarnation()))) {
            throw new Violation(host + " gets a lease for incarnation " + holder.incarnation() + ", which is over");
        }
        // One partition would then give two owners. Waiting for that partition to happen would take far more seeds.
        if (!voters.equals(holder.acceptors()) && haveDisjointMajorities(voters, holder.acceptors())) {
            throw new Violation(host + " gets its lease from " + holder.acceptors() + ", and a majority of " + voters
                    + " could attest its loss meanwhile");
        }
    }

    private static boolean haveDisjointMajorities(Set<String> one, Set<String> other) {
        long all = Stream.concat(one.stream(), other.stream()).distinct().count();
        return one.size() / 2 + 1 + other.size() / 2 + 1 <= all;
    }

    void committed(State before, SharedLog.Committed entry) {
        var after = entry.after();
        if (after.revision() == before.revision() || !(entry.outcome() instanceof Outcome.Accepted)) {
            return;
        }
        voters = after.voters().stream().map(NodeName::value).collect(Collectors.toCollection(TreeSet::new));
        switch (entry.proposal().command()) {
            case Command.EnrolNode c -> count("enrolments", c.node());
            case Command.JoinNode c -> {
                var token = after.membership().token(c.token()).orElseThrow();
                count(token.replace()
                        ? "replacements"
                        : world.names().contains(token.node())
                                ? "joins under a used name"
                                : token.witness() ? "witness joins" : "host joins",
                        token.node());
            }
            case Command.RemoveNode c -> count("removals", c.node());
            case Command.RevokeLease c -> count("revocations", c.node());
            case Command.SetVoters c -> count(c.voters().equals(before.membership().voters().previous())
                    ? "reversals"
                    : c.voters().size() > before.voters().size() ? "promotions" : "demotions", c.voters());
            case Command.AbandonVoterChange _ -> count("abandoned changes", after.voters());
            case Command.ChangeVoters _ -> after.membership().wanted()
                    .ifPresent(wanted -> world.note("log: the wanted voters are " + wanted.target()));
            default -> {
            }
        }
    }

    private void count(String kind, Object subject) {
        world.note("log: " + kind + ": " + subject);
        changes.merge(kind, 1L, Long::sum);
    }

    /// What keeps the membership from being settled; empty if nothing does.
    Optional<String> unsettled(State state) {
        for (var node : state.nodes().values()) {
            if (node.isUp() && node.leaseRevoked()) {
                return Optional.of("the revoked lease of " + node.name() + " has not ended");
            }
            if (!node.isEnrolled() && world.host(node.name()).isManaged()) {
                return Optional.of(node.name() + " is not enrolled");
            }
        }
        var membership = state.membership();
        if (membership.wanted().isPresent() || !membership.voters().previous().isEmpty()) {
            return Optional.of("the voters " + state.voters() + " have not settled: " + membership.voters() + ", "
                    + membership.wanted() + ", not counting: " + state.notCounting());
        }
        var raftIds = state.voters().stream()
                .collect(Collectors.toMap(name -> name, name -> state.nodes().get(name).raftId().orElseThrow()));
        return world.log.hasVoters(raftIds) ? Optional.empty() : Optional.of("Raft has other voters than " + raftIds);
    }
}
