package io.fci.copy.postgresql;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.driver.CopyFailure;
import io.fci.core.replication.CopyGoal;
import java.io.IOException;
import java.util.Optional;

/// Asks a primary in the background, one question at a time, and at most every two seconds.
final class PgQuestions {
    static final long INTERVAL_MILLIS = 2_000;

    private final PgDriver driver;
    private Optional<Question> question = Optional.empty();
    private long askedAt = Long.MIN_VALUE / 2;

    private record Question(CopyGoal.Follow primary, String column, BackgroundJob<String> answer) {}

    PgQuestions(PgDriver driver) {
        this.driver = driver;
    }

    /// Empty until the primary has answered.
    ///
    /// @throws IOException if it cannot be reached
    Optional<String> ask(CopyGoal.Follow primary, String column, long now)
            throws IOException, InterruptedException, CopyFailure {
        if (question.filter(each -> !each.primary().equals(primary) || !each.column().equals(column)).isPresent()) {
            cancel();
        }
        if (question.isEmpty() && now - askedAt >= INTERVAL_MILLIS) {
            askedAt = now;
            question = Optional.of(new Question(primary, column,
                    new BackgroundJob<>(() -> driver.access(primary).ask(column, PgLayout.TOOL_TIMEOUT), driver.wake)));
        }
        var done = question.map(Question::answer).filter(BackgroundJob::isDone);
        if (done.isEmpty()) {
            return Optional.empty();
        }
        question = Optional.empty();
        return Optional.of(done.get().result());
    }

    void cancel() throws InterruptedException {
        if (question.isPresent()) {
            question.get().answer().cancel();
            question = Optional.empty();
        }
    }
}
