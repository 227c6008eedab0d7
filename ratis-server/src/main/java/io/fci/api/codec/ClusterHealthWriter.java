package io.fci.api.codec;

import io.fci.core.health.ClusterHealth;
import io.fci.core.health.Problem;
import io.fci.v1.ClusterHealth.Verdict;
import io.fci.v1.Problem.Severity;

/// The cluster's health as the API shows it.
public final class ClusterHealthWriter {
    private static final int MAX_PROBLEMS = 500;
    private static final int MAX_BYTES = 512 << 10;

    private ClusterHealthWriter() {}

    public static io.fci.v1.ClusterHealth write(ClusterHealth health) {
        var out = io.fci.v1.ClusterHealth.newBuilder()
                .setVerdict(Verdict.valueOf("VERDICT_" + health.verdict().name()));
        health.problems().stream().findFirst().map(ClusterHealthWriter::severity).ifPresent(out::setSeverity);
        long bytes = 0;
        for (var problem : health.problems()) {
            var written = write(problem);
            bytes += written.getSerializedSize();
            if (bytes > MAX_BYTES || out.getProblemsCount() == MAX_PROBLEMS) {
                break;
            }
            out.addProblems(written);
        }
        return out.setOmittedProblems(health.problems().size() - out.getProblemsCount()).build();
    }

    private static io.fci.v1.Problem write(Problem problem) {
        var out = io.fci.v1.Problem.newBuilder().setCode(problem.code().name()).setSeverity(severity(problem))
                .setSubject(problem.subject().name()).setMessage(problem.message()).setRemedy(problem.remedy());
        return (problem.sinceWall() > Problem.UNKNOWN ? out.setStartTime(Timestamps.of(problem.sinceWall())) : out)
                .build();
    }

    private static Severity severity(Problem problem) {
        return Severity.valueOf("SEVERITY_" + problem.code().severity().name());
    }
}
