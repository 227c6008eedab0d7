package io.fci.node;

import io.fci.core.reconcile.Deed;
import io.fci.core.reconcile.Result;
import io.fci.core.state.Dependencies;
import io.fci.guard.protocol.GroupTerms;
import io.fci.resource.Agent;
import io.fci.resource.AgentFailed;
import io.fci.resource.logs.Printed;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.ProcessQuery;
import io.fci.transport.guard.ResourceStart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Opens an epoch and performs its [Deed.Open#starts] with one request to the guard.
///
/// @param agents one for each start
record GroupStart(Deed.Open open, GroupTerms terms, List<Agent> agents, StartCheck check, Hands hands,
        Printed printed) {
    private static final ResourceStart.Outcome NO_REQUEST = new ResourceStart.Outcome(0, Optional.empty(), 0);

    /// The steps' numbers, in the order of the results.
    List<Long> numbers() {
        var numbers = new ArrayList<>(List.of(open.number()));
        open.starts().forEach(start -> numbers.add(start.number()));
        return numbers;
    }

    /// @return the result of the opening, then one for each start
    List<Work.Timed> run() {
        var claim = Residents.claim(open.step());
        var prepared = withoutSlowProbes(prepare());
        var requests = prepared.stream().flatMap(Optional::stream).toList();
        requests.stream().filter(ResourceStart.OfProcess.class::isInstance)
                .forEach(request -> printed.starts(claim.group(), request.resource()));
        var results = new ArrayList<Work.Timed>();
        Result remaining = new Result.Deferred(false);
        try {
            var outcomes = hands.openAndStart(claim, terms, requests, searches(prepared.size())).iterator();
            results.add(new Work.Timed(Result.done(), 0));
            for (int i = 0; i < prepared.size() && (prepared.get(i).isEmpty() || outcomes.hasNext()); i++) {
                var outcome = prepared.get(i).isPresent() ? outcomes.next() : NO_REQUEST;
                results.add(new Work.Timed(finish(agents.get(i), prepared.get(i), outcome), outcome.millis()));
                if (outcome.refusal().isPresent()) {
                    break;
                }
            }
        } catch (HandsRefused e) {
            results.add(new Work.Timed(Refusals.of(e.reason(), e.getMessage()), 0));
            if (e.reason().isUncertain()) {
                // Any of them may be running, so each is stopped. It is not known which one to blame.
                remaining = Refusals.of(HandsRefused.Reason.UNREACHABLE, e.getMessage());
            }
        }
        while (results.size() <= agents.size()) {
            results.add(new Work.Timed(remaining, 0));
        }
        return results;
    }

    /// Ends before a resource that cannot start. Its own step then reports why.
    private List<Optional<ResourceStart>> prepare() {
        var prepared = new ArrayList<Optional<ResourceStart>>();
        for (var agent : agents) {
            try {
                prepared.add(agent.prepareStart());
            } catch (AgentFailed e) {
                return prepared;
            }
        }
        return prepared;
    }

    /// The guard runs them, because in a large failover this daemon gets too little CPU time for a request per process.
    private List<ProcessQuery> searches(int starts) {
        return open.starts().stream().limit(starts).map(start -> start.step())
                .flatMap(step -> check.search(Residents.claim(step), step.resource()).stream()).toList();
    }

    /// A conflict probe takes 50 ms. It ends the request unless all other resources have to wait for it anyway.
    private List<Optional<ResourceStart>> withoutSlowProbes(List<Optional<ResourceStart>> prepared) {
        return IntStream.range(0, prepared.size()).takeWhile(i -> !probes(prepared.get(i)) || providesForAll(i))
                .mapToObj(prepared::get).toList();
    }

    private boolean providesForAll(int index) {
        var start = open.starts().get(index);
        var name = start.step().resource().name();
        var resources = start.group().resources();
        var dependants = Dependencies.of(resources).lostWith(new TreeSet<>(List.of(name)));
        return resources.stream().allMatch(other -> other.name().equals(name) || dependants.contains(other.name()));
    }

    private static boolean probes(Optional<ResourceStart> request) {
        return request.orElse(null) instanceof ResourceStart.OfAddress(_, var address) && address.probe();
    }

    private static Result finish(Agent agent, Optional<ResourceStart> request, ResourceStart.Outcome outcome) {
        if (outcome.refusal().isPresent()) {
            var refusal = outcome.refusal().get();
            boolean address = request.orElseThrow() instanceof ResourceStart.OfAddress;
            // A step of its own waits for slow files, a conflict or a link fault, and explains one that lasts.
            return refusal.reason() == HandsRefused.Reason.BUSY || (address && !refusal.reason().isUncertain())
                    ? new Result.Deferred(true)
                    : Refusals.of(refusal.reason(), refusal.getMessage());
        }
        return Work.result(request.map(ResourceStart::resource).orElse("a name"), () -> {
            agent.finishStart(outcome.pid());
            return new Result.Done(agent.leavesDoubt(), Optional.empty());
        });
    }
}
