package io.fci.acceptance.servers;

import java.time.LocalTime;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/// Prints when each test ended and how, so that the logs of a shared cluster can be matched with its tests.
final class Outcomes implements TestWatcher {
    private boolean failed;

    @Override
    public void testSuccessful(ExtensionContext test) {
        print(test, "passed");
    }

    @Override
    public void testFailed(ExtensionContext test, @Nullable Throwable cause) {
        failed = true;
        print(test, "failed: " + cause);
    }

    void ifAnyFailed(Runnable action) {
        if (failed) {
            action.run();
        }
    }

    private static void print(ExtensionContext test, String outcome) {
        System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + test.getDisplayName() + " " + outcome);
    }
}
