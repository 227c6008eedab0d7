package io.fci.guard.executor;

import io.fci.guard.protocol.HandsAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Submits each step when the previous one has succeeded, and answers once for all. It has no thread of its own.
final class StepSequence {
    /// Does not block, and answers on any thread.
    interface Step {
        void submit(Consumer<HandsAnswer> reply);
    }

    private final List<Step> steps;
    private final LongSupplier clock;
    private final Consumer<HandsAnswer> reply;
    private final List<HandsAnswer.Step> answers = new ArrayList<>();

    private StepSequence(List<Step> steps, LongSupplier clock, Consumer<HandsAnswer> reply) {
        this.steps = steps;
        this.clock = clock;
        this.reply = reply;
    }

    /// @param clock in nanoseconds
    static void run(List<Step> steps, LongSupplier clock, Consumer<HandsAnswer> reply) {
        new StepSequence(steps, clock, reply).submit(0);
    }

    private void submit(int index) {
        long began = clock.getAsLong();
        steps.get(index).submit(answer -> {
            if (!record(index, new HandsAnswer.Step(answer, (clock.getAsLong() - began) / 1_000_000))) {
                return;
            }
            if (answer instanceof HandsAnswer.Refused || index + 1 == steps.size()) {
                reply.accept(new HandsAnswer.Steps(answers));
            } else {
                submit(index + 1);
            }
        });
    }

    /// A step that throws after its answer is answered a second time. Only the first counts, as for a single request.
    private synchronized boolean record(int index, HandsAnswer.Step answer) {
        return answers.size() == index && answers.add(answer);
    }
}
