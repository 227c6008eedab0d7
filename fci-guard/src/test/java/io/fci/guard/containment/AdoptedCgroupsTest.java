package io.fci.guard.containment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Plain files stand in for those of a cgroup.
class AdoptedCgroupsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScopeThatWasThawedBeforeItsReleaseVoidsTheScan(boolean thawed, @TempDir Path directory) throws IOException {
        var scope = Files.createDirectory(directory.resolve("scope"));
        Files.writeString(scope.resolve("cgroup.events"), "populated 1\n");
        Files.createFile(scope.resolve("cgroup.kill"));
        Files.createFile(scope.resolve("cgroup.freeze"));
        var origin = new OriginCgroup(directory, 1, 1, _ -> {});
        var cgroups = new AdoptedCgroups(directory, origin);
        cgroups.adopt(scope, origin);
        var adopted = cgroups.covering(scope).orElseThrow();
        adopted.freeze();
        Cgroups.setFrozen(scope, !thawed);
        long before = origin.recaptures.get();
        cgroups.release(adopted);
        assertThat(origin.recaptures.get() > before).isEqualTo(thawed);
    }
}
