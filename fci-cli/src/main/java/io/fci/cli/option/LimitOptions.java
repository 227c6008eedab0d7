package io.fci.cli.option;

import io.fci.v1.Process;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/// How much each process of a new instance may take.
public final class LimitOptions {
    @Option(names = "--limit", paramLabel = "NAME=LIMIT", description = "Limit of each process, as systemd has it: nofile=65536, core=infinity, memlock=64M:1G. May be given again.")
    private Map<String, String> limits = new TreeMap<>();

    @Option(names = "--nice", paramLabel = "N", description = "How far they let others go first: -20 to 19. Default: 0.")
    private Integer nice;

    @Option(names = "--memory-max", paramLabel = "BYTES", description = "Memory that each of them may have with all that it starts, like 2G.")
    private String memoryMax = "";

    @Option(names = "--pids-max", paramLabel = "N", description = "How many processes and threads each of them may be.")
    private Integer pidsMax;

    void addTo(Process.Builder process) {
        process.putAllLimits(limits).setMemoryMax(memoryMax);
        if (nice != null) {
            process.setNice(nice);
        }
        if (pidsMax != null) {
            process.setPidsMax(pidsMax);
        }
    }
}
