package io.fci;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.fci.guard.containment.GroupSlices;
import io.fci.guard.crypto.GuardKey;
import io.fci.guard.crypto.KeyException;
import io.fci.guard.executor.probe.ScriptArgument;
import io.fci.guard.linux.ListenQueues;
import io.fci.guard.linux.TcpConnections;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.GroupTerms;
import io.fci.guard.protocol.GuardRoster;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.LeaseHealth;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.LeasePlaneStatus;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.SecretNames;
import io.fci.guard.protocol.Standing;
import io.fci.guard.protocol.Steering;
import io.fci.guard.protocol.ToDaemon;
import io.fci.guard.protocol.ToGuard;
import io.fci.guard.protocol.Tunnelled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Who may import whom, and why. A change that breaks an arrow is either in the wrong place or changes the architecture:
/// then change it here, with the reason.
@Tag("thorough")
class ArchitectureTest {
    private static final Path SOURCES = Path.of("src/main/java");
    private static final JavaClasses CLASSES = new ClassFileImporter().importPaths("target/classes",
            "../fci-core/target/classes", "../fci-copy/target/classes");

    /// Packages are written without `io.fci.`; a trailing `..` includes subpackages.
    ///
    /// @param may the project's packages that `of` may use besides itself, separated by spaces
    private record Arrow(String of, String may, String because) {
        ArchRule rule() {
            return classes().that()
                    .resideInAPackage("io.fci." + of)
                    .should()
                    .onlyDependOnClassesThat(
                            not(resideInAPackage("io.fci..")).or(resideInAnyPackage(ours(of + " " + may))))
                    .because(because);
        }
    }

    /// Every top-level package has one rule here, lowest layer first.
    private static final List<Arrow> SUBSYSTEMS = List.of(
            new Arrow("core..", "", "decisions must not depend on how they are stored, requested or carried out"),
            new Arrow("time..", "", "every subsystem may use the clock and the task runner"),
            new Arrow("copy..", "core.state core.replication core.wording",
                    "a copy runs in its own process, which knows only its goal and masks its own secrets"),
            new Arrow("config..", "core.. time guard.protocol",
                    "the configuration file is read before anything starts"),
            new Arrow("transport..", "core.state config time guard.protocol",
                    "a connection does not depend on what it carries"),
            new Arrow("consensus..",
                    "core.. config time transport transport.tls guard.protocol proto.. journal.v1.. v1..",
                    "the log carries commands and does not act on them"),
            new Arrow("resource..", "core.. time transport transport.guard guard.protocol proto..",
                    "a resource agent knows its resource and nothing of the cluster"),
            new Arrow("network..",
                    "core.. config time consensus transport transport.tls transport.guard guard.linux guard.protocol"
                            + " proto..",
                    "network observations are exchanged and recorded; they decide nothing"),
            new Arrow("dns..", "core.. config time consensus", "names follow the applied state and nothing else"),
            new Arrow("cluster..", "core.. time consensus transport.guard resource.exec",
                    "evidence is collected and proposed; the core decides what follows"),
            new Arrow("node..",
                    "core.. time consensus consensus.codec transport transport.guard resource.. guard.protocol"
                            + " guard.linux guard.containment guard.executor.probe proto.. copy.wire",
                    "a node follows its orders, whoever requested them"),
            new Arrow("notify..", "core.. time consensus resource.exec", "notifications follow the applied state"),
            new Arrow("api..",
                    "core.. config time consensus consensus.codec transport transport.tls resource.logs resource.ocf resource.exec"
                            + " notify guard.protocol v1.. proto.. journal.v1..",
                    "every change goes through the log"),
            new Arrow("audit..", "core.. config time consensus transport api.call proto..",
                    "the audit log observes the log and the API, and neither waits for it"),
            new Arrow("http..", "core.state core.status config time consensus transport transport.tls api.. v1",
                    "HTTP is another transport for the API, and has no access to the cluster of its own"),
            new Arrow("validate..",
                    "core.. config time consensus consensus.ratis.settings consensus.ratis.storage transport"
                            + " transport.tls cluster.fencing dns.server api.codec api.validation guard.protocol v1.."
                            + " proto..",
                    "validation observes the other subsystems, and none of them depends on it"),
            new Arrow("metrics..",
                    "core.. config time consensus transport.tls api.call audit http validate guard.protocol",
                    "metrics observe the other subsystems, and none of them depends on the metrics"),
            new Arrow("setup..",
                    "core.. config time consensus consensus.ratis.settings consensus.ratis.storage"
                            + " consensus.ratis.support transport transport.tls api.call api.codec validate"
                            + " consensus.codec consensus.ratis.recovery guard.protocol guard.crypto proto.. v1",
                    "setting up a node prepares the files of the other subsystems, and none of them depends on it"));

    private static final List<Arrow> PACKAGES = List.of(
            new Arrow("core.state", "", "the state does not depend on what is done with it"),
            new Arrow("core.command", "core.state", "a command is a request, not its consequences"),
            new Arrow("core.status", "core.state", "derived facts only read the state"),
            new Arrow("core.placement", "core.state core.status", "placement only reads the state"),
            new Arrow("core.input", "", "the command loads it without the rest of the core"),
            new Arrow("core.wording", "core.state", "wording only renders messages"),
            new Arrow("core.explain",
                    "core.state core.status core.placement core.fencing core.wording core.replication",
                    "explanations use the same functions as decisions"),
            new Arrow("core.health", "core.state core.status core.placement core.explain core.membership core.wording",
                    "the health follows from the state and its explanations"),
            new Arrow("core.replication", "core.state core.command core.status core.placement core.wording",
                    "the set follows from the state and from the copies, and a primary yields only to a successor"),
            new Arrow("core.fencing", "core.state core.command", "fencing follows from the state and from results"),
            new Arrow("core.liveness", "core.state core.command core.status core.placement core.explain",
                    "failure detection follows from the state and from heartbeats"),
            new Arrow("core.pacing", "core.state", "pacing only reads the state"),
            new Arrow("core.preflight", "core.state core.command core.placement core.pacing",
                    "checks are scheduled from the state"),
            new Arrow("core.validate", "core.state core.status core.placement core.wording",
                    "validation judges by the same functions as decisions"),
            new Arrow("core.reconcile", "core.state core.command core.pacing",
                    "a node follows the state and reports results"),
            new Arrow("core.membership", "core.state core.command core.placement", "a plan follows from the state"),
            new Arrow("core.rules",
                    "core.state core.command core.status core.placement core.explain core.fencing core.membership",
                    "a rule changes the state and does not know who applies it"),
            new Arrow("consensus", "core.. time", "the interface must not depend on its implementation"),
            new Arrow("consensus.codec", "core.. proto.. journal.v1.. v1..", "a codec only translates"),
            new Arrow("consensus.ratis.workaround",
                    "consensus.ratis.support config transport transport.tls time core.state core.placement",
                    "a workaround can be removed without touching the state machine"),
            new Arrow("api.codec", "core.. v1.. proto..", "a codec only translates"),
            new Arrow("transport", "core.state config transport.tls",
                    "how a node is reached does not depend on the request"),
            new Arrow("transport.guard", "time guard.protocol",
                    "the guard is reached by messages only, so that it can be replaced on its own"),
            new Arrow("resource", "core.. time transport.guard guard.protocol resource.health",
                    "every effect goes through the guard"),
            new Arrow("resource.exec", "", "how a program is run does not depend on the caller"),
            new Arrow("resource.health", "core.state", "a health check follows from its specification"),
            new Arrow("resource.systemd", "", "unit states do not depend on the caller"),
            new Arrow("cluster.leader", "core.. time consensus", "the core decides which node should lead"),
            new Arrow("cluster.fencing", "core.. time consensus resource.exec",
                    "fencing must work without the local guard"),
            new Arrow("server.warmup",
                    "core.. time node consensus consensus.codec transport.guard resource.logs guard.protocol",
                    "the warm-up runs the real code without a log or a machine"));

    private static String[] ours(String packages) {
        return Stream.of(packages.split(" ")).map(name -> "io.fci." + name).toArray(String[]::new);
    }

    @TestFactory
    Stream<DynamicTest> arrows() {
        return Stream.concat(SUBSYSTEMS.stream(), PACKAGES.stream())
                .map(a -> DynamicTest.dynamicTest(a.of() + " uses only " + a.may(), () -> a.rule().check(CLASSES)));
    }

    @Test
    void everySubsystemHasARule() {
        var ruled = Stream.concat(SUBSYSTEMS.stream().map(arrow -> arrow.of().replace("..", "")), Stream.of("server"));
        assertThat(CLASSES.stream().map(type -> type.getName().split("\\.")[2]).distinct())
                .containsExactlyInAnyOrderElementsOf(ruled.toList());
    }

    @TestFactory
    Stream<DynamicTest> librariesHaveOneHome() {
        var peerServices = " network.connections network.arp network.members resource.logs resource.ocf node.preflight validate"
                + " setup setup.daemon node.copy audit";
        return Stream.of(
                only("org.apache.ratis..", "consensus.ratis..", "all other code uses the interface to the log"),
                only("io.grpc..",
                        "transport transport.tls api.. http consensus.ratis.transport resource.health" + peerServices,
                        "only RPCs need gRPC"),
                only("com.google..", "notify api.. http consensus.codec consensus.ratis.." + peerServices,
                        "records inside, protobuf at the edges"),
                only("io.prometheus..", "metrics", "a node that nobody scrapes does not load it"),
                only("org.xbill..", "dns..", "only the DNS subsystem reads DNS messages"),
                only("io.netty..", "transport transport.tls dns.server api.. http consensus.ratis.." + peerServices,
                        "sockets belong to the edges"),
                only("org.freedesktop..", "resource.systemd", "a node without units does not load D-Bus"),
                only("org.bouncycastle..", "transport.tls setup.ca", "a node without TLS does not load it"),
                only("ch.qos.logback..", "server", "all other code logs through SLF4J"),
                only("javax.xml..", "resource.exec", "only agents describe themselves in XML"),
                only("org.snakeyaml..", "config", "only the configuration file is YAML"))
                .map(rule -> DynamicTest.dynamicTest(rule.getDescription(), () -> rule.check(CLASSES)));
    }

    private static ArchRule only(String library, String homes, String because) {
        assertThat(CLASSES.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream()))
                .as("uses of %s", library).anyMatch(use -> resideInAPackage(library).test(use.getTargetClass()));
        return noClasses().that(not(resideInAnyPackage(ours(homes))))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library)
                .because(because);
    }

    @Test
    void periodicWorkUsesTheTaskRunner() {
        noClasses().that().haveSimpleNameNotEndingWith("JournalScheduler").should()
                .callMethodWhere(target(nameMatching("scheduleWithFixedDelay|scheduleAtFixedRate")))
                .because("an executor silently ends a task that throws; only the log's tasks must share threads")
                .check(CLASSES);
    }

    @Test
    void packagesFormNoCycle() {
        slices().matching("io.fci.(**)").should().beFreeOfCycles()
                .because("a package that cannot be understood without another one is a part of it").check(CLASSES);
    }

    /// By name, because the guard's classes are not imported and so have no enclosing class here.
    private static DescribedPredicate<JavaClass> isOrIsNestedIn(Class<?>... types) {
        var names = Stream.of(types).map(Class::getName).toList();
        return DescribedPredicate.describe("one of " + names, type -> names.contains(type.getName().split("\\$")[0]));
    }

    @Test
    void onlyTheHandsTalkToTheGuard() {
        noClasses()
                .that(resideOutsideOfPackage("io.fci.transport.guard").and(resideOutsideOfPackage("io.fci.server..")))
                .should()
                .dependOnClassesThat(resideInAPackage("io.fci.guard..").and(not(equivalentTo(Profile.class)))
                        .and(not(equivalentTo(SecretNames.class))) // A pure predicate with no effect.
                        .and(not(equivalentTo(GuardKey.class))) // The key file, which setup creates.
                        .and(not(equivalentTo(KeyException.class)))
                        .and(not(equivalentTo(Steering.class))) // Pure arithmetic.
                        .and(not(equivalentTo(LeaseHealth.class)))
                        // These only read, without privileges.
                        .and(not(isOrIsNestedIn(TcpConnections.class, ListenQueues.class)))
                        .and(not(isOrIsNestedIn(GroupSlices.class, ScriptArgument.class))) // They parse names.
                        .and(not(isOrIsNestedIn(GuardRoster.class, Standing.class, LeasePlaneStatus.class))) // Plain values.
                        // Messages are values too: only the link can encode and send one.
                        .and(not(isOrIsNestedIn(ToDaemon.class, ToGuard.class, HandsRequest.class, HandsAnswer.class,
                                Claim.class, GroupTerms.class, LeaseLossReason.class, GroupStopReason.class,
                                Tunnelled.class)))
                        .and(not(equivalentTo(LeaseHealth.Peer.class))))
                .because("an effect on the machine that does not go through the hands is not checked against the lease;"
                        + " the exceptions are values without an effect")
                .check(CLASSES);
    }

    @Test
    void rulesAreReachedThroughTheClusterOnly() {
        noClasses().that(resideOutsideOfPackage("io.fci.core.."))
                .should().dependOnClassesThat().resideInAPackage("io.fci.core.rules..")
                .because("the state changes by applying entries, and by nothing else").check(CLASSES);
    }

    @Test
    void nothingDependsOnTheWiring() {
        noClasses().that(resideOutsideOfPackage("io.fci.server..")).should().dependOnClassesThat()
                .resideInAPackage("io.fci.server..")
                .because("the wiring knows the parts, the parts do not know the wiring").check(CLASSES);
    }

    /// A dry run stamps itself and watchers are paced in the API: nothing is decided by either.
    @Test
    void clocksAreReadInOnePackage() {
        noClasses().that(not(resideInAnyPackage("io.fci.time", "io.fci.api..")))
                .should().callMethod(System.class, "nanoTime")
                .orShould().callMethod(System.class, "currentTimeMillis")
                .orShould().callMethod(java.time.Instant.class, "now")
                .orShould().dependOnClassesThat().areAssignableTo(java.time.Clock.class)
                .because("a test and the simulator must be able to say what time it is").check(CLASSES);
    }

    @Test
    void theReaderUnderstandsOurClassFiles() {
        assertThat(CLASSES.contain("io.fci.core.Cluster")).isTrue();
        assertThat(CLASSES.get("io.fci.core.Cluster").getMethods()).isNotEmpty();
        assertThat(CLASSES.get("io.fci.core.Cluster").getDirectDependenciesFromSelf()).hasSizeGreaterThan(20);
    }

    @Test
    void everyPackageSaysWhatItPromises() throws IOException {
        for (var folder : packages()) {
            assertThat(folder.resolve("package-info.java")).exists();
        }
    }

    @Test
    void theArchitecturePageNamesEveryPackage() throws IOException {
        var text = Files.readString(Path.of("../docs/ARCHITECTURE.md"));
        assertThat(packages()).map(Path::toString).map(folder -> folder.replaceFirst(".*/java/", "").replace('/', '.'))
                .filteredOn(name -> !text.contains("`" + name + "`")).isEmpty();
    }

    /// Where two of them need one, a reader has to look at the imports to know which is meant. Programs of users name the classes of the
    /// client, so those are called what users call the thing.
    @Test
    void noTwoClassesShareAName() throws IOException {
        var homes = new TreeMap<String, List<Path>>();
        for (var module : List.of("fci-core", "fci-copy", "ratis-server", "fci-guard", "fci-cli")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module).resolve(SOURCES))) {
                files.filter(file -> file.toString().endsWith(".java") && !file.endsWith("package-info.java"))
                        .forEach(file -> homes.computeIfAbsent(file.getFileName().toString(), _ -> new ArrayList<>())
                                .add(file));
            }
        }
        assertThat(homes).hasSizeGreaterThan(400).allSatisfy((_, files) -> assertThat(files).hasSize(1));
    }

    private static Set<Path> packages() throws IOException {
        var folders = new TreeSet<Path>();
        for (var module : List.of("fci-core", "fci-copy", "ratis-server", "fci-guard", "fci-client", "fci-cli")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module).resolve(SOURCES))) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(file -> folders.add(file.getParent()));
            }
        }
        return folders;
    }
}
