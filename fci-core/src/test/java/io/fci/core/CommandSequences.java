package io.fci.core;

import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Proposal;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.RandomDistribution;

/// Random logs of a small cluster. Each number of a list picks the next command by looking at the state so far, so most
/// commands are plausible, some are late or mistaken, and a shorter list is still a plausible log: it shrinks well.
public final class CommandSequences {
    private static final long WALL = 1_700_000_000_000L;

    private CommandSequences() {}

    public static Arbitrary<History> histories() {
        return histories(80);
    }

    /// @param longest how many commands after the one that begins the cluster
    public static Arbitrary<History> histories(int longest) {
        return histories(longest, false);
    }

    /// Also logs with replicated data and groups on every node, for properties that hold for any kind of group.
    public static Arbitrary<History> historiesWithCopies() {
        return Arbitraries.oneOf(histories(), historiesOfCopies());
    }

    /// Only such logs. They take several times as long to apply.
    static Arbitrary<History> historiesOfCopies() {
        return histories(160, true);
    }

    private static Arbitrary<History> histories(int longest, boolean copies) {
        return Combinators.combine(Arbitraries.integers().between(3, 5),
                Arbitraries.longs()
                        .dontShrink()
                        .list()
                        .ofMaxSize(longest)
                        .withSizeDistribution(RandomDistribution.uniform()))
                .as((nodes, choices) -> of(nodes, choices, copies));
    }

    static History of(int nodes, List<Long> choices) {
        return of(nodes, choices, false);
    }

    static History of(int nodes, List<Long> choices, boolean copies) {
        var entries = new ArrayList<Entry>();
        entries.add(new Entry(0, WALL, List.of(Proposal.of(init(nodes)))));
        var state = Cluster.apply(State.EMPTY, entries.getFirst()).state();
        // Some clusters began with an older release.
        int raised = choices.isEmpty() || choices.getFirst() % 4 != 0 ? 0 : choices.size() / 2;
        for (int i = 0; i < choices.size(); i++) {
            if (i == raised && Beginning.LEVEL > state.featureLevel()) {
                entries.add(new Entry(state.clusterTime(), WALL,
                        List.of(Proposal.of(new Command.RaiseLevel(Beginning.LEVEL)))));
                state = Cluster.apply(state, entries.getLast()).state();
            }
            var random = new Random(choices.get(i));
            long time = state.clusterTime() + pause(random);
            var entry = new Entry(time, WALL + time, List.of(proposal(random, state, entries, copies)));
            entries.add(entry);
            state = Cluster.apply(state, entry).state();
        }
        return new History(entries);
    }

    /// Of five nodes two have no vote: nodes that run groups and acceptors are different sets.
    public static Command.ClusterInit init(int nodes) {
        var members = new ArrayList<Command.ClusterInit.Member>();
        for (int i = 0; i < nodes; i++) {
            var host = "10.77.0." + (11 + i);
            members.add(new Command.ClusterInit.Member(new NodeName(String.valueOf((char) ('a' + i))),
                    new Node.Addresses(host + ":7400", host + ":7401", host + ":7402"), nodes < 5 || i < 3));
        }
        return new Command.ClusterInit("demo", members);
    }

    /// Mostly moments, at times longer than any budget's period.
    private static long pause(Random random) {
        return switch (random.nextInt(10)) {
            case 0, 1, 2 -> 0;
            case 3 -> random.nextInt(10 * 60_000);
            case 4 -> random.nextInt(50) == 0 ? 7 * 3_600_000L : 1;
            default -> random.nextInt(1_000);
        };
    }

    private static Proposal proposal(Random random, State state, List<Entry> entries, boolean copies) {
        if (random.nextInt(12) == 0) {
            return entries.get(random.nextInt(entries.size())).proposals().getFirst();
        }
        var ofCopies = copies ? new PlausibleCopies(random, state).next() : Optional.<Command>empty();
        var command = ofCopies.orElseGet(new PlausibleCommands(random, state)::next);
        var request = random.nextInt(3) == 0
                ? Optional.of(new Proposal.Request("r" + random.nextInt(200), digest(command)))
                : Optional.<Proposal.Request>empty();
        return new Proposal(request, random.nextBoolean() ? "alice" : "", command);
    }

    static String digest(Command command) {
        return Integer.toHexString(command.toString().hashCode());
    }

    /// A log of this many nodes that are all up, with the entries that brought them there.
    public static History allUp(int nodes) {
        var entries = new ArrayList<Entry>();
        entries.add(new Entry(0, WALL, List.of(Proposal.of(init(nodes)))));
        for (int i = 0; i < nodes; i++) {
            entries.add(new Entry(0, WALL, List.of(Proposal.of(new Command.GuardUp(
                    new NodeName(String.valueOf((char) ('a' + i))), "guard-" + i, 0, "lan", List.of(), List.of())))));
        }
        return new History(entries);
    }

    /// Labels that nothing depends on.
    public static TreeMap<String, String> noLabels() {
        return new TreeMap<>();
    }
}
