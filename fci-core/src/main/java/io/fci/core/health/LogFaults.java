package io.fci.core.health;

import io.fci.core.health.Problem.Subject;
import io.fci.core.placement.Majority;
import io.fci.core.state.NodeName;
import java.util.List;
import java.util.Optional;

/// What a node has learned about restored voters by comparing its Raft log with those of the other members.
///
/// @param deadlock present if no leader can be elected for that reason
public record LogFaults(Optional<Deadlock> deadlock, List<Contradiction> contradictions) {
    public static final LogFaults NONE = new LogFaults(Optional.empty(), List.of());

    public LogFaults {
        contradictions = List.copyOf(contradictions);
    }

    /// Why the voters that run cannot elect a leader.
    public sealed interface Deadlock {
        String cause();

        String remedy();

        /// @param restored voters that lack committed entries which they once acknowledged
        /// @param intact the other voters that run
        /// @param absent the voters that do not answer
        record Restored(List<NodeName> restored, List<NodeName> intact, List<NodeName> absent) implements Deadlock {
            @Override
            public String cause() {
                return Majority.list(restored, "and") + (restored.size() == 1
                        ? " lacks committed changes that it once acknowledged, as after the restore of a snapshot, and"
                                + " does not vote until it has caught up"
                        : " lack committed changes that they once acknowledged, as after the restore of a snapshot,"
                                + " and do not vote until they have caught up");
            }

            @Override
            public String remedy() {
                return startOrRecover(absent, intact.size() == 1
                        ? intact.getFirst().value()
                        : "the one for which 'fci recover --dry-run' shows the highest revision");
            }
        }

        /// @param nodes each has committed changes that the first one lacks, or is that one
        record Diverged(List<NodeName> nodes, List<NodeName> absent) implements Deadlock {
            @Override
            public String cause() {
                return Majority.list(nodes, "and") + " have committed different changes, as after the restore of a"
                        + " voter from a snapshot";
            }

            @Override
            public String remedy() {
                return startOrRecover(absent, "the one whose changes you want to keep");
            }
        }

        private static String startOrRecover(List<NodeName> absent, String where) {
            var recover = "stop all nodes and run 'fci recover' on " + where;
            return absent.isEmpty()
                    ? recover
                    : "start " + Majority.list(absent, "or") + "; only if "
                            + (absent.size() == 1 ? "it is" : "they are") + " gone for good, " + recover
                            + ", which loses the later changes";
        }
    }

    /// A voter that has committed changes which the running cluster lacks. It keeps its log and takes no part.
    ///
    /// @param undone the first [#MAX_NAMED] of them
    /// @param count of all of them
    public record Contradiction(NodeName node, List<String> undone, int count) {
        public static final int MAX_NAMED = 10;

        public Contradiction {
            undone = undone.stream().limit(MAX_NAMED).toList();
        }

        private String cause() {
            return node + " has committed changes that contradict the cluster's log, as after the restore of another"
                    + " voter from a snapshot; it keeps its own log and takes no part";
        }

        private String remedy() {
            return "repeat the undone changes, stop " + node + " and replace it ('fci token " + node + " --replace');"
                    + " or, to return to them and give up all later ones, stop all nodes and run 'fci recover' on "
                    + node;
        }

        Problem problem() {
            var more = count > undone.size() ? "; and " + (count - undone.size()) + " more, which it has logged" : "";
            return new Problem(ProblemCode.LOG_CONTRADICTED, Subject.of(node), Problem.UNKNOWN,
                    cause() + (undone.isEmpty() ? "" : ". Undone: " + String.join("; ", undone) + more), remedy());
        }
    }

    /// Why this node has no quorum, and the way out. Names no change, because callers without a role get to read it.
    public Optional<String> obstacle(NodeName self) {
        return contradictionOf(self).map(own -> own.cause() + "; " + own.remedy())
                .or(() -> deadlock.map(present -> present.cause() + "; " + present.remedy()));
    }

    Optional<Contradiction> contradictionOf(NodeName node) {
        return contradictions.stream().filter(each -> each.node().equals(node)).findFirst();
    }
}
