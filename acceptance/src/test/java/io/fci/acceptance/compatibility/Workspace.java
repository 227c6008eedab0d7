package io.fci.acceptance.compatibility;

import io.fci.acceptance.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A directory outside the checkout in which users' projects are built against the libraries as they are published.
final class Workspace implements AutoCloseable {
    private static final Path ROOT = Path.of(System.getProperty("fci.root")).normalize();
    private static final Path SHARED_REPOSITORY = Path
            .of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));
    /// Groups that only the projects need. Without a directory in the shared repository, each run would download them.
    private static final List<String> PROJECT_GROUPS = List.of("jakarta", "tools", "commons-logging", "io/micrometer",
            "io/projectreactor");
    private static final Map<String, String> MODULES = Map.of("fci-bom", "fci-bom", "fci-proto", "proto", "fci-client",
            "fci-client", "fci-guard", "fci-guard", "fci-server", "ratis-server", "fci-testkit", "fci-testkit",
            "fci-core", "fci-core", "fci-copy", "fci-copy");
    private static final Duration MAVEN_TIMEOUT = Duration.ofMinutes(15);

    private final Path directory;
    private final Path repository;
    private final String version;
    private final List<Path> links = new ArrayList<>();
    private String mavenOutput = "";

    Workspace(Path directory) throws IOException {
        this.directory = directory;
        this.repository = directory.resolve("repository");
        this.version = Files.readString(ROOT.resolve("pom.xml")).split("</?revision>")[1];
        linkRepository();
        publish();
    }

    /// Compiles all projects in one run of Maven. A project that fails does not stop the others.
    void build(List<Project> projects) throws IOException {
        for (var project : projects) {
            var sources = Files.createDirectories(directory.resolve(project.name()).resolve("src/app")).getParent();
            Files.writeString(sources.resolveSibling("pom.xml"), project.pom(version));
            for (var source : project.program().sources) {
                try (var in = Workspace.class.getResourceAsStream("/compatibility/" + source)) {
                    Files.copy(in, sources.resolve(source));
                }
            }
        }
        Files.writeString(directory.resolve("pom.xml"),
                """
                        <project>
                          <modelVersion>4.0.0</modelVersion>
                          <groupId>org.example</groupId><artifactId>all</artifactId><version>1</version><packaging>pom</packaging>
                          <modules>%s</modules>
                        </project>
                        """
                        .formatted(projects.stream().map(project -> "<module>" + project.name() + "</module>")
                                .collect(Collectors.joining())));
        var ran = maven(directory, "--fail-at-end", "-Dmaven.repo.local=" + repository, "compile",
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
                "-Dmdep.outputFile=target/jars");
        mavenOutput = ran.out() + ran.err();
    }

    /// Runs `mvn package` in a copy of a project in the checkout, and returns the copy.
    Path packageCopyOf(String project) throws IOException {
        var copy = Files.createDirectory(directory.resolve(Path.of(project).getFileName()));
        for (var part : List.of("pom.xml", "src")) {
            copy(ROOT.resolve(project).resolve(part), copy.resolve(part));
        }
        maven(copy, "-Dmaven.repo.local=" + repository, "package").orFail();
        return copy;
    }

    static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    /// The jars that Maven selected for a project, in its order.
    List<Path> jars(Project project) throws IOException {
        var file = classes(project).resolveSibling("jars");
        if (!Files.exists(file)) {
            throw new AssertionError("Maven could not build " + project.name() + ":\n" + mavenOutput);
        }
        return Stream.of(Files.readString(file).split(":")).map(Path::of).toList();
    }

    Path classes(Project project) {
        return directory.resolve(project.name()).resolve("target/classes");
    }

    /// Removes the links, so that deleting the directory cannot reach the user's repository.
    @Override
    public void close() throws IOException {
        for (var link : links) {
            Files.delete(link);
        }
    }

    /// Links everything in the user's local repository but `io.fci`: downloads are shared, FCI's artifacts are not.
    private void linkRepository() throws IOException {
        for (var group : PROJECT_GROUPS) {
            Files.createDirectories(SHARED_REPOSITORY.resolve(group));
        }
        Files.createDirectories(repository.resolve("io/fci"));
        for (var parent : List.of("", "io")) {
            try (var groups = Files.list(SHARED_REPOSITORY.resolve(parent))) {
                for (var group : groups.filter(Files::isDirectory).toList()) {
                    var link = repository.resolve(SHARED_REPOSITORY.relativize(group));
                    if (!Files.exists(link)) {
                        links.add(Files.createSymbolicLink(link, group));
                    }
                }
            }
        }
    }

    /// Copies what `mvn install` would. Running that here would rebuild the jars that the other tests are using.
    private void publish() throws IOException {
        maven(ROOT, "-Dmaven.repo.local=" + SHARED_REPOSITORY, "--projects", String.join(",", MODULES.values()),
                "org.codehaus.mojo:flatten-maven-plugin:flatten").orFail();
        for (var module : MODULES.entrySet()) {
            var target = ROOT.resolve(module.getValue()).resolve("target");
            var name = module.getKey() + "-" + version;
            var published = Files.createDirectories(repository.resolve("io/fci", module.getKey(), version));
            Files.copy(target.resolve(".flattened-pom.xml"), published.resolve(name + ".pom"));
            if (!module.getKey().equals("fci-bom")) {
                Files.copy(target.resolve(name + ".jar"), published.resolve(name + ".jar"));
            }
        }
    }

    private static Shell.Ran maven(Path project, String... arguments) {
        var command = new ArrayList<>(
                List.of("mvn", "--batch-mode", "--quiet", "--file", project.resolve("pom.xml").toString()));
        command.addAll(List.of(arguments));
        return Shell.run(Map.of("JAVA_HOME", System.getProperty("java.home"), "MAVEN_OPTS",
                "-XX:TieredStopAtLevel=1"), MAVEN_TIMEOUT, command);
    }
}
