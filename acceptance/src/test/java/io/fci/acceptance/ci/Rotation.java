package io.fci.acceptance.ci;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Applies the [RotationPlan] to JUnit. `scripts/lib/suites.sh` enables it and supplies its input.
public final class Rotation implements ClassOrderer, ExecutionCondition {
    private final Path directory = Path.of(System.getProperty("fci.root"), "target", "rotation");
    private final Instant start = Instant.ofEpochSecond(Long.getLong("rotation.start"));
    private final RotationPlan plan;

    public Rotation() throws IOException {
        plan = new RotationPlan(RotationPlan.table(), Files.readAllLines(directory.resolve("changed")),
                System.getProperty("rotation.commit"));
    }

    @Override
    public void orderClasses(ClassOrdererContext context) {
        context.getClassDescriptors()
                .sort(Comparator.comparingInt(each -> plan.position(each.getTestClass().getSimpleName())));
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        var type = context.getRequiredTestClass();
        if (context.getTestMethod().isPresent()
                || plan.mayStart(type.getSimpleName(), Duration.between(start, Instant.now()))) {
            return ConditionEvaluationResult.enabled("there is time left");
        }
        try {
            Files.writeString(directory.resolve("left-out"),
                    type.getName() + (plan.isRequired(type.getSimpleName()) ? " required\n" : " optional\n"),
                    StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ConditionEvaluationResult.disabled("no time is left");
    }
}
