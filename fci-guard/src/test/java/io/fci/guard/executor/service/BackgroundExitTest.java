package io.fci.guard.executor.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.linux.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackgroundExitTest {
    private static final int MAIN = Math.toIntExact(ProcessHandle.current().pid());
    private static final int WORKER = MAIN + 1;

    /// A resource in which no time passes: only what is due at once runs.
    private static final class StoppedTime implements Kin {
        private Set<Integer> members = Set.of(MAIN, WORKER);
        private Runnable killMain = () -> {};

        @Override
        public Set<Integer> members() {
            return members;
        }

        @Override
        public void watch(Child process, Consumer<Child.Ending> ended) {
            process.close();
            killMain = () -> {
                members = Set.of(WORKER);
                ended.accept(new Child.Ending(0, 9));
            };
        }

        @Override
        public void handedOver() {
            throw new AssertionError("there is no successor");
        }

        @Override
        public Future<?> after(int millis, Runnable what) {
            if (millis == 0) {
                what.run();
            }
            return new CompletableFuture<>();
        }

        @Override
        public long timerNanos() {
            return 0;
        }

        @Override
        public Future<?> timeout(int millis, Runnable what) {
            return after(millis, what);
        }

        @Override
        public void warn(String message, String key, Object value) {
            throw new AssertionError(message + ": " + value);
        }
    }

    @Test
    void noSuccessorIsAwaitedWhileThePidFileNamesTheProcessThatEnded(@TempDir Path home) throws IOException {
        var resource = new StoppedTime();
        List<Child.Ending> endings = new ArrayList<>();
        var service = new Background(resource, Optional.of(Files.writeString(home.resolve("pid"), MAIN + "\n")),
                (_, ending) -> endings.add(ending));
        service.started(new Child.Ending(0, 0));
        assertThat(endings).isEmpty();

        resource.killMain.run();

        assertThat(endings).containsExactly(new Child.Ending(0, 9));
    }
}
