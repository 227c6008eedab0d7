package io.fci.acceptance.workloads;

import io.fci.acceptance.Lab;
import io.fci.acceptance.Tool;
import java.util.ArrayList;
import java.util.List;

/// Keeps every CPU busy with work at normal priority. It runs outside the nodes, so no fault stops it.
final class BusyCpus implements AutoCloseable {
    private final List<Tool> loops = new ArrayList<>();

    BusyCpus(Lab lab) {
        var command = List.of(Tool.python(), lab.bring("workloads/busy_cpu.py").toString());
        try {
            for (int cpu = 0; cpu < Runtime.getRuntime().availableProcessors(); cpu++) {
                loops.add(Background.load(command));
            }
            loops.forEach(Tool::line);
        } catch (Throwable e) {
            close();
            throw e;
        }
    }

    @Override
    public void close() {
        loops.forEach(Tool::close);
    }
}
