package io.fci.acceptance.ci;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.ci.RotationPlan.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RotationPlanTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final List<Entry> ENTRIES = List.of(new Entry("AIT", ofMinutes(1), List.of("guard/lease/")),
            new Entry("BIT", ofMinutes(10), List.of("guard/mount/")), new Entry("CIT", ofMinutes(10), List.of("dns/")),
            new Entry("DIT", ofMinutes(1), List.of("http/")));

    @Test
    void aChangeRequiresTheClassesOfItsPackageAndAChangedClassItself() {
        var plan = new RotationPlan(ENTRIES, List.of("io/fci/guard/mount/Disk.java", "acceptance/DIT.java"), "c0ffee");
        assertThat(List.of(plan.position("BIT"), plan.position("DIT"))).containsExactlyInAnyOrder(0, 1);
        assertThat(plan.mayStart("DIT", ofMinutes(75))).isTrue();
        assertThat(plan.mayStart("DIT", ofMinutes(76))).isFalse();
        assertThat(plan.mayStart("BIT", ofMinutes(70))).isTrue();
        assertThat(plan.mayStart("BIT", ofMinutes(71))).isFalse();
    }

    @Test
    void anotherClassStartsOnlyIfItFits() {
        var plan = new RotationPlan(ENTRIES, List.of(), "c0ffee");
        assertThat(plan.mayStart("BIT", ofMinutes(55))).isTrue();
        assertThat(plan.mayStart("BIT", ofMinutes(56))).isFalse();
        assertThat(plan.mayStart("AIT", ofMinutes(56))).isTrue();
    }

    @Test
    void everyClassComesFirstForSomeCommit() {
        var table = RotationPlan.table();
        var plans = IntStream.range(0, 2_000).mapToObj(i -> new RotationPlan(table, List.of(), "commit" + i)).toList();
        assertThat(table).allMatch(entry -> plans.stream().anyMatch(plan -> plan.position(entry.name()) == 0));
    }

    @Test
    void theTableListsEveryClassAndCoversEveryPackage() throws IOException {
        var table = RotationPlan.table();
        assertThat(table.stream().map(entry -> entry.name() + ".java")).containsExactlyInAnyOrderElementsOf(
                files("acceptance/src/test/java").stream().map(file -> file.substring(file.lastIndexOf('/') + 1))
                        .filter(name -> name.endsWith("IT.java")).toList());
        var sources = files("fci-cli/src/main", "fci-client/src/main", "fci-guard/src/main", "fci-testkit/src/main",
                "proto/src/main", "ratis-server/src/main/java");
        assertThat(sources.stream().filter(file -> !file.endsWith("/package-info.java") && !file.contains("/resources/")
                && table.stream().noneMatch(entry -> entry.covers(file)))).as("files without a class").isEmpty();
    }

    private static List<String> files(String... directories) throws IOException {
        var found = new ArrayList<String>();
        for (var directory : directories) {
            try (var files = Files.walk(ROOT.resolve(directory))) {
                files.filter(Files::isRegularFile).forEach(file -> found.add(ROOT.relativize(file).toString()));
            }
        }
        return found;
    }
}
