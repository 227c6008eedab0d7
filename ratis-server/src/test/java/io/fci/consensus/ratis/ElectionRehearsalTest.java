package io.fci.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.Cluster;
import io.fci.core.command.Command;
import io.fci.time.SystemClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectionRehearsalTest {
    @TempDir
    Path data;

    @Test
    @Tag("thorough")
    void entriesAreDecidedAndNothingOfItStays() throws Exception {
        var barriers = new AtomicInteger();
        var scratch = data.resolve("rehearsal");
        Files.createDirectories(scratch.resolve("left by one that was killed"));
        // An election that nobody asked for ends it early, and a machine that stands still for a moment has one.
        for (int tries = 0; tries < 3 && barriers.get() == 0; tries++) {
            ElectionRehearsal.run((state, entry) -> {
                entry.proposals().stream().filter(p -> p.command() instanceof Command.Barrier)
                        .forEach(p -> barriers.incrementAndGet());
                return Cluster.apply(state, entry);
            }, new SystemClock(), scratch, Duration.ofSeconds(30));
            Lab.await("an empty place", () -> !Files.exists(scratch));
        }
        assertThat(barriers).hasPositiveValue();
        // The real log is opened beside it, and knows nothing of it.
        try (var lab = Lab.alone(data.resolve("real"), 20_000)) {
            assertThat(lab.node(lab.leader()).state().nodes()).hasSize(1);
            assertThat(lab.fatal).isEmpty();
        }
    }

    @Test
    void whereItCannotBeHeldTheDaemonStartsAllTheSame() throws Exception {
        var file = Files.createFile(data.resolve("a file"));
        ElectionRehearsal.run(Cluster::apply, new SystemClock(), file.resolve("below"), Duration.ofSeconds(30));
        assertThat(file).exists();
    }
}
