package io.fci.guard.executor.process;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.linux.Child;
import io.fci.guard.linux.Launch;
import io.fci.guard.linux.News;
import io.fci.guard.linux.Wakeup;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReaperTest {
    private static final long FORGOTTEN = -1;

    @Test
    void newsOfAChildThatIsForgottenDoNotEndTheWatchOverOthers() throws Exception {
        var news = new News();
        var stale = new Wakeup();
        stale.wake();
        news.add(stale.descriptor(), FORGOTTEN);
        try {
            var ended = new CompletableFuture<Child.Ending>();
            new Reaper(news, _ -> {}).watch(new Launch(List.of("/bin/sh", "-c", "exit 3"), List.of(),
                    Optional.of(Path.of("/dev/null")), Optional.empty()).start(), ended::complete);
            assertThat(ended.get(scaled(20), TimeUnit.SECONDS)).isEqualTo(new Child.Ending(3, 0));
        } finally {
            news.remove(stale.descriptor());
            stale.descriptor().close();
        }
    }
}
