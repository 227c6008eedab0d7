package io.fci.acceptance.ci;

import static io.fci.acceptance.ci.RotationPlan.SAFETY_SET;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.AnnotationSupport.findRepeatableAnnotations;

import io.fci.acceptance.ci.RotationPlan.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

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
    void theSafetySetComesFirstAndIsNeverLeftOut() {
        assertThat(SAFETY_SET).contains("OwnershipIT", "SafetyIT", "StallsIT", "UpgradeIT", "ReplicatedUpgradeIT",
                "RandomDatabaseFaultsIT");
        var plan = new RotationPlan(RotationPlan.table(), List.of("io/fci/guard/mount/Disk.java"), "c0ffee");
        assertThat(SAFETY_SET).allMatch(name -> plan.position(name) < SAFETY_SET.size())
                .allMatch(name -> plan.mayStart(name, ofMinutes(89)));
    }

    @Test
    void everyOtherClassFollowsTheSafetySetForSomeCommit() {
        var table = RotationPlan.table();
        var plans = IntStream.range(0, 2_000).mapToObj(i -> new RotationPlan(table, List.of(), "commit" + i)).toList();
        assertThat(table).map(Entry::name).filteredOn(name -> !SAFETY_SET.contains(name))
                .allMatch(name -> plans.stream().anyMatch(plan -> plan.position(name) == SAFETY_SET.size()));
    }

    @Test
    void theTableListsEveryClass() throws IOException {
        assertThat(RotationPlan.table()).map(Entry::name)
                .containsExactlyInAnyOrderElementsOf(endToEndClasses().map(Class::getSimpleName).toList());
    }

    @Test
    void aClassThatCiRunsCoversEachSourceFile() throws IOException {
        var inCi = endToEndClasses().filter(type -> findRepeatableAnnotations(type, Tag.class).stream()
                .noneMatch(tag -> tag.value().equals("full"))).map(Class::getSimpleName).toList();
        var table = RotationPlan.table().stream().filter(entry -> inCi.contains(entry.name())).toList();
        assertThat(productSources()).isNotEmpty()
                .filteredOn(file -> table.stream().noneMatch(entry -> entry.covers(file))).isEmpty();
    }

    @Test
    void noPatternCoversANewPackage() throws IOException {
        var table = RotationPlan.table();
        assertThat(productSources().filter(file -> file.endsWith(".java"))
                .map(file -> Path.of(file).resolveSibling("added/Added.java").toString()).distinct()).isNotEmpty()
                .noneMatch(file -> table.stream().anyMatch(entry -> entry.covers(file)));
    }

    private static Stream<Class<?>> endToEndClasses() throws IOException {
        return files("acceptance/src/test/java").stream().filter(file -> file.endsWith("IT.java"))
                .map(file -> file.replaceFirst(".*/java/(.*)\\.java", "$1").replace('/', '.'))
                .map(name -> ReflectionSupport.tryToLoadClass(name).getOrThrow(IllegalStateException::new));
    }

    private static Stream<String> productSources() throws IOException {
        try (var modules = Files.list(ROOT)) {
            return files(modules.filter(module -> !module.endsWith("test-support"))
                    .map(module -> module.resolve("src/main")).filter(Files::isDirectory).map(Path::toString)
                    .toArray(String[]::new)).stream()
                    .filter(file -> !file.endsWith("/package-info.java") && !file.contains("/resources/"));
        }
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
