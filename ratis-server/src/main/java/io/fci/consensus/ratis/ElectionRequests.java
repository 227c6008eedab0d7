package io.fci.consensus.ratis;

import io.fci.consensus.NotDecided.NotDone;
import io.fci.consensus.ratis.support.Causes;
import io.fci.core.placement.Handover.Follower;
import io.fci.core.state.NodeName;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks Ratis for another leader or other voters. It may hold its lock for a while, so that nobody waits for it here. What is asked completes exceptionally
/// when Ratis could not be asked.
final class ElectionRequests {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionRequests.class);

    private final Supplier<Optional<RatisServer>> member;
    private final Executor threads;

    private interface Request<T> {
        T of(RatisServer member) throws IOException, InterruptedException;
    }

    /// @param member empty: this node runs no Raft
    ElectionRequests(Supplier<Optional<RatisServer>> member, Executor threads) {
        this.member = member;
        this.threads = threads;
    }

    /// Of this node as the leader; empty: it does not lead.
    SortedMap<NodeName, Follower> followers() {
        var present = member.get();
        try {
            return present.isEmpty() ? new TreeMap<>() : present.get().campaigns().followers();
        } catch (IOException e) {
            // The replica is dead, which its watch sees too.
            return new TreeMap<>();
        }
    }

    CompletableFuture<Boolean> handOver(NodeName to) {
        return elsewhere(present -> present.campaigns().handOver(to)).thenCompose(done -> done);
    }

    CompletableFuture<Boolean> stepDown() {
        return elsewhere(present -> present.campaigns().stepDown()).thenCompose(done -> done);
    }

    /// To whichever follower has most of the log. The leader that is asked believes what the log of the asking node was; the one that is
    /// elected believes nothing.
    CompletableFuture<Boolean> startOver(String asking) {
        return followers().entrySet()
                .stream()
                .filter(each -> !each.getKey().value().equals(asking))
                .min(Comparator.comparingLong(each -> each.getValue().behind()))
                .map(each -> handOver(each.getKey()))
                .orElse(CompletableFuture.completedFuture(false));
    }

    /// @param addresses the label of each Raft ID
    CompletableFuture<Void> configure(long term, Map<String, String> addresses) {
        return elsewhere(present -> present.configurator().configure(term, addresses)).thenCompose(done -> done);
    }

    void standAgainst(NodeName leader) {
        elsewhere(present -> {
            if (present.voter()) {
                present.campaigns().standAgainst(leader);
            }
            return true;
        });
    }

    void overdue(NodeName node) {
        elsewhere(present -> {
            if (present.voter()) {
                present.promptElection().replace(node);
            }
            return true;
        });
    }

    private <T> CompletableFuture<T> elsewhere(Request<T> request) {
        var present = member.get();
        if (present.isEmpty()) {
            return CompletableFuture.failedFuture(new NotDone("this node runs no Raft"));
        }
        try {
            return CompletableFuture.supplyAsync(() -> {
                try {
                    return request.of(present.get());
                } catch (IOException | RuntimeException e) {
                    LOG.info("Ratis did not accept a request: error={}", Causes.sentence(e));
                    throw new CompletionException(e);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new CompletionException(new NotDone("this node is stopping"));
                }
            }, threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new NotDone("this node is stopping"));
        }
    }
}
