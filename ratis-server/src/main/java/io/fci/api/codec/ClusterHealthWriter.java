package io.fci.api.codec;

import io.fci.core.health.ClusterHealth;
import io.fci.core.health.Problem;
import io.fci.core.health.ProblemCode;
import io.fci.v1.ClusterHealth.Verdict;
import io.fci.v1.Problem.Severity;
import java.util.List;
import java.util.Set;

/// The cluster's health as the API shows it.
public final class ClusterHealthWriter {
    private static final int MAX_PROBLEMS = 500;
    private static final int MAX_BYTES = 512 << 10;
    private static final Set<ProblemCode> OBSERVED_LOCALLY = Set.of(ProblemCode.NO_QUORUM, ProblemCode.LEASE_SUSPENDED,
            ProblemCode.LOG_CONTRADICTED);

    private ClusterHealthWriter() {}

    public static io.fci.v1.ClusterHealth write(ClusterHealth health) {
        var out = io.fci.v1.ClusterHealth.newBuilder()
                .setVerdict(Verdict.valueOf("VERDICT_" + health.verdict().name()));
        var problems = present(health);
        problems.stream().findFirst().map(ClusterHealthWriter::severity).ifPresent(out::setSeverity);
        long bytes = 0;
        for (var problem : problems) {
            var written = write(problem);
            bytes += written.getSerializedSize();
            if (bytes > MAX_BYTES || out.getProblemsCount() == MAX_PROBLEMS) {
                break;
            }
            out.addProblems(written);
        }
        health.reminders().forEach(reminder -> out.addRemindersBuilder().setCode(reminder.code())
                .setSubject(reminder.subject()).setMessage(reminder.message()).setRemedy(reminder.remedy()));
        return out.setOmittedProblems(problems.size() - out.getProblemsCount()).build();
    }

    /// The other problems follow from the replicated state, which is out of date on a node that is cut off.
    private static List<Problem> present(ClusterHealth health) {
        boolean cutOff = health.verdict() == ClusterHealth.Verdict.NO_QUORUM
                || (health.verdict() == ClusterHealth.Verdict.UNKNOWN
                        && health.problems().stream().anyMatch(each -> each.code() == ProblemCode.LEASE_SUSPENDED));
        // Such a voter runs, so the cause and the remedy of its NODE_DOWN are wrong.
        var contradicted = health.problems().stream().filter(each -> each.code() == ProblemCode.LOG_CONTRADICTED)
                .map(Problem::subject).toList();
        return health.problems().stream().filter(each -> !cutOff || OBSERVED_LOCALLY.contains(each.code()))
                .filter(each -> each.code() != ProblemCode.NODE_DOWN || !contradicted.contains(each.subject()))
                .toList();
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
