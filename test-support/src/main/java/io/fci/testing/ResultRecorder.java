package io.fci.testing;

import io.fci.testing.ResultLog.Counts;
import io.fci.testing.ResultLog.State;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/// Records each class's result as soon as it is known, in the directory that the property `test.record` names.
public final class ResultRecorder implements TestExecutionListener {
    private static final int MAX_FAILURE_CHARS = 20_000;

    private final Optional<ResultLog> log;
    private final Map<String, Counts> counts = new ConcurrentHashMap<>();
    private final Map<String, Long> startNanos = new ConcurrentHashMap<>();
    /// Ctrl-C also ends the programs that a test has started. The failure that follows is not a result.
    private volatile boolean exiting;

    public ResultRecorder() {
        this(ResultLog.fromProperty("test.record"));
    }

    ResultRecorder(Optional<ResultLog> log) {
        this.log = log;
    }

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        log.ifPresent(results -> {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> exiting = true));
            plan.getRoots().stream().flatMap(engine -> plan.getChildren(engine).stream())
                    .forEach(type -> results.add(key(type), State.PENDING, Counts.NONE, Duration.ZERO));
        });
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (isClass(test)) {
            startNanos.put(key(test), System.nanoTime());
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        count(test, new Counts(0, 0, 1));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.FAILED && !exiting) {
            log.ifPresent(results -> results.addFailure(describe(test, result)));
        }
        count(test, switch (result.getStatus()) {
            case SUCCESSFUL -> new Counts(test.isTest() ? 1 : 0, 0, 0);
            case FAILED -> new Counts(0, 1, 0);
            case ABORTED -> new Counts(0, 0, 1);
        });
    }

    private void count(TestIdentifier test, Counts added) {
        if (log.isEmpty() || exiting || test.getParentId().isEmpty()) {
            return;
        }
        var key = key(test);
        var total = counts.merge(key, added, Counts::plus);
        long now = System.nanoTime();
        // A failure is recorded at once, so that an interruption of its class cannot hide it.
        if (isClass(test) || added.failed() > 0) {
            log.get().add(key, total.state(), total, Duration.ofNanos(now - startNanos.getOrDefault(key, now)));
        }
    }

    private static String describe(TestIdentifier test, TestExecutionResult result) {
        var text = new StringWriter().append(test.getUniqueId()).append('\n');
        result.getThrowable().ifPresent(failure -> failure.printStackTrace(new PrintWriter(text)));
        return text.getBuffer().substring(0, Math.min(text.getBuffer().length(), MAX_FAILURE_CHARS));
    }

    private static boolean isClass(TestIdentifier test) {
        return test.getUniqueIdObject().getSegments().size() == 2;
    }

    private static String key(TestIdentifier test) {
        return ResultLog.classKey(test.getUniqueIdObject()).orElseThrow();
    }
}
