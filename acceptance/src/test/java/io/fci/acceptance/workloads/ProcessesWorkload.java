package io.fci.acceptance.workloads;

import static io.fci.acceptance.Eventually.eventually;

import io.fci.acceptance.Lab;
import io.fci.acceptance.Places;
import java.util.List;

/// A server with 200 worker processes that never sleep.
final class ProcessesWorkload extends StatelessWorkload {
    private static final String GROUP = "processes";
    private static final int WORKERS = 200;

    ProcessesWorkload(Lab lab) {
        super(lab, List.of(new Endpoint(GROUP, lab.plan.host(50), PORT)));
    }

    @Override
    List<String> extraArguments() {
        return List.of("" + WORKERS);
    }

    @Override
    public void prepare() {
        eventually("the server has all its workers", Administrator.LIMIT,
                () -> lab.plan.nodes().stream().map(node -> Places.ofGroup(node, GROUP).size()).toList(),
                counts -> counts.stream().anyMatch(count -> count > WORKERS));
    }
}
