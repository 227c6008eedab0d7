package io.fci.core;

import io.fci.core.command.Command;
import io.fci.core.membership.MembershipStatus;
import io.fci.core.membership.VoterChangePlanner;
import io.fci.core.membership.VoterReadiness;
import io.fci.core.membership.VoterStep;
import io.fci.core.state.Node;
import io.fci.core.state.NodeKeys;
import io.fci.core.state.NodeName;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.core.wording.Wording;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The membership commands of a scenario. A key or a token is named by a word, and a node's keys by its name.
final class MembershipScript {
    private MembershipScript() {}

    static Command parse(State state, String word, Words.Line line) {
        return switch (word) {
            case "enrol" -> {
                var node = line.word();
                yield new Command.EnrolNode(new NodeName(node), keys(line.next("keys") ? line.word() : node),
                        line.next("at") ? addresses(line.word()) : state.nodes().get(new NodeName(node)).addresses(),
                        Optional.empty());
            }
            // token t1 b [witness] [replace]
            case "token" -> new Command.CreateJoinToken(fingerprint(line.word()), new NodeName(line.word()),
                    line.next("witness"), line.next("replace"), 3_600_000);
            case "revoke-tokens" -> new Command.RevokeJoinTokens(new NodeName(line.word()));
            // join TOKEN KEYS ADDRESS
            case "join" -> new Command.JoinNode(fingerprint(line.word()), keys(line.word()), addresses(line.word()),
                    Optional.empty());
            case "promote" -> new Command.ChangeVoters(names(line), Sorted.emptySet());
            case "demote" -> new Command.ChangeVoters(Sorted.emptySet(), names(line));
            case "cancel-change" -> new Command.CancelVoterChange();
            case "set-voters" -> new Command.SetVoters(state.voterVersion(), names(line));
            case "raft-follows" -> new Command.RaftFollows(state.voterVersion());
            case "counts" -> counts(state, new NodeName(line.word()));
            case "revoke-lease" -> {
                var node = new NodeName(line.word());
                yield new Command.RevokeLease(node, state.nodes().get(node).life().last());
            }
            default -> throw new IllegalArgumentException("unknown word '" + word + "'");
        };
    }

    /// Acts as the leader and the guards do until the planner waits or is done, and returns what it says then.
    ///
    /// @param stale nodes that neither follow the log nor report
    static String lead(Supplier<State> current, NodeName first, Set<NodeName> stale, long now, Consumer<Command> submit,
            Consumer<String> say) {
        var leader = first;
        for (int round = 0; round < 100; round++) {
            current.get().notCounting().stream().filter(node -> !stale.contains(node))
                    .forEach(node -> submit.accept(counts(current.get(), node)));
            var following = current.get().nodes().values().stream()
                    .filter(node -> node.isUp() && !stale.contains(node.name())).map(Node::name)
                    .collect(Collectors.toSet());
            switch (VoterChangePlanner
                    .next(new VoterChangePlanner.View(current.get(), leader, following, now, false))) {
                case VoterStep.Done _ -> {
                    return "is done";
                }
                case VoterStep.Wait(var why) -> {
                    return "waits: " + Wording.of(why);
                }
                case VoterStep.Propose(var command) -> submit.accept(command);
                case VoterStep.TransferLeadership(var to) -> {
                    say.accept("hands over to " + to);
                    leader = to;
                }
                case VoterStep.ConfigureRaft(var version, var ids) -> {
                    if (!following.containsAll(VoterReadiness
                            .missingFrom(current.get().membership().voters().previous(), current.get().voters()))) {
                        return "tries in vain to configure Raft as " + ids.values();
                    }
                    say.accept("configures Raft as " + ids.values());
                    submit.accept(new Command.RaftFollows(version));
                }
            }
        }
        throw new AssertionError("the planner does not come to rest");
    }

    static String status(State state) {
        var status = MembershipStatus.of(state);
        return "  voters " + state.voters() + ", tolerates " + status.failuresTolerated() + "\n"
                + status.pending()
                        .map(pending -> "  wants " + pending.target() + ", held up by " + pending.waitingFor() + ": "
                                + Wording.of(pending.reason()) + "\n")
                        .orElse("")
                + status.warnings().stream().map(warning -> "  warning: " + Wording.of(warning) + "\n")
                        .collect(Collectors.joining());
    }

    static Command counts(State state, NodeName node) {
        return new Command.Counts(node, state.nodes().get(node).life().last(), state.voterVersion());
    }

    static SortedSet<NodeName> names(Words.Line line) {
        return new TreeSet<>(line.words().stream().map(NodeName::new).toList());
    }

    static String fingerprint(String word) {
        return HexFormat.of().formatHex(Arrays.copyOf(word.getBytes(StandardCharsets.UTF_8), 32));
    }

    static NodeKeys keys(String word) {
        return new NodeKeys(fingerprint("tls " + word), true, fingerprint("guard " + word));
    }

    static Node.Addresses addresses(String host) {
        return new Node.Addresses(host + ":7400", host + ":7401", host + ":7402");
    }
}
