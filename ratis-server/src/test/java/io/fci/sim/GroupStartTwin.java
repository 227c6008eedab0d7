package io.fci.sim;

import io.fci.core.reconcile.Deed;
import io.fci.core.reconcile.Result;
import io.fci.guard.protocol.GroupTerms;
import io.fci.guard.protocol.HandsReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/// One request that opens an epoch and starts resources. Its own result is that of the opening. After an interrupt, the
/// guard goes on with the remaining steps.
final class GroupStartTwin extends AgentTwin.Doing {
    private record Answer(Optional<HandsReason> refused, Optional<Kernel.Process> process) {}

    private final DaemonTwin daemon;
    private final Deed.Open open;
    private final GroupTerms terms;
    private final List<AgentTwin> agents;
    private final List<Answer> answers = new ArrayList<>();
    private boolean answered;

    GroupStartTwin(DaemonTwin daemon, Deed.Open open, GroupTerms terms, List<AgentTwin> agents) {
        this.daemon = daemon;
        this.open = open;
        this.terms = terms;
        this.agents = agents;
    }

    @Override
    void run() {
        AgentTwin.call(daemon, this::perform, (refused, _) -> {
            answered |= goesOn();
            end(AgentTwin.result(refused));
        }, () -> end(AgentTwin.UNREACHABLE));
    }

    /// The result of a start, once this has ended.
    Result resultOf(int start) {
        if (!answered) {
            return AgentTwin.UNREACHABLE;
        }
        return start < answers.size()
                ? agents.get(start).finishStart(answers.get(start).refused(), answers.get(start).process())
                : new Result.Deferred(false);
    }

    private void perform(HandsTwin hands, HandsTwin.Reply reply) {
        var step = open.step();
        var starts = agents.stream().map(agent -> agent.prepareStart(hands)).toList();
        var arrivals = open.starts().stream()
                .map(start -> hands.arrived(step.incarnation(), step.owned(), start.step().resource().name())).toList();
        HandsTwin.Reply last = (refused, process) -> {
            arrivals.forEach(arrival -> arrival.registration().answered());
            reply.accept(refused, process);
        };
        hands.open(step.incarnation(), step.owned(), terms,
                (refused, _) -> refused.ifPresentOrElse(last::no, () -> next(starts, arrivals, last)));
    }

    private void next(List<BiConsumer<HandsTwin.Arrival, HandsTwin.Reply>> starts, List<HandsTwin.Arrival> arrivals,
            HandsTwin.Reply last) {
        int index = answers.size();
        if (index == starts.size() || (index > 0 && answers.getLast().refused().isPresent())) {
            last.done();
            return;
        }
        starts.get(index).accept(arrivals.get(index), (refused, process) -> {
            answers.add(new Answer(refused, process));
            next(starts, arrivals, last);
        });
    }
}
