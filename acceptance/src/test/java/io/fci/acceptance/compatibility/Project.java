package io.fci.acceptance.compatibility;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A user's Maven project: one row of the dependency matrix. Artifacts are written `group:artifact[:version]`.
///
/// @param boms the imported BOMs, in order
/// @param dependencies the declared dependencies, in order; `io.fci` artifacts get the version under test
/// @param expected prefixes of jar names that Maven must select, so that the row tests what its name says
record Project(String name, Program program, List<String> boms, List<String> dependencies, List<String> expected) {
    /// What a project runs. The sources are in the resource directory `compatibility`.
    enum Program {
        PLAIN(17, "app.Probe", "app/Probe.java"), MODULAR(17, "app.Probe", "app/Probe.java",
                "module-info.java"), SPRING(17, "app.SpringProbe", "app/Probe.java",
                        "app/SpringProbe.java"), OWN_MESSAGES(17, "app.OwnMessagesProbe", "app/Probe.java",
                                "app/OwnMessagesProbe.java", "report.proto"), KIT_TEST(25, "app.KitProbe",
                                        "app/KitProbe.java"), KIT_SERVER(25, "app.KitServer", "app/KitServer.java");

        final int release;
        final String mainClass;
        final List<String> sources;

        Program(int release, String mainClass, String... sources) {
            this.release = release;
            this.mainClass = mainClass;
            this.sources = List.of(sources);
        }
    }

    private static final String PLAIN_NETTY = "io.grpc:grpc-netty";
    private static final String PROTOC = """
            <plugin>
              <groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId>
              <version>5.1.14</version>
              <configuration>
                <protoc>4.37.1</protoc>
                <sourceDirectories><directory>src</directory></sourceDirectories>
              </configuration>
              <executions><execution><goals><goal>generate</goal></goals></execution></executions>
            </plugin>
            """;

    static Project named(String name) {
        return new Project(name, Program.PLAIN, List.of(), List.of("io.fci:fci-client"), List.of());
    }

    Project running(Program other) {
        return new Project(name, other, boms, dependencies, expected);
    }

    Project importing(String... artifacts) {
        return new Project(name, program, List.of(artifacts), dependencies, expected);
    }

    /// Declares dependencies before `fci-client`, where they win Maven's ties.
    Project declaringFirst(String... artifacts) {
        return new Project(name, program, boms, Stream.concat(Stream.of(artifacts), dependencies.stream()).toList(),
                expected);
    }

    Project selecting(String... jars) {
        return new Project(name, program, boms, dependencies, List.of(jars));
    }

    String pom(String fciVersion) {
        return """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>org.example</groupId><artifactId>%s</artifactId><version>1</version>
                  <properties>
                    <maven.compiler.release>%d</maven.compiler.release>
                    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
                  </properties>
                  <dependencyManagement><dependencies>%s</dependencies></dependencyManagement>
                  <dependencies>%s</dependencies>
                  <build>
                    <sourceDirectory>src</sourceDirectory>
                    <plugins>
                      <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
                      <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
                      %s
                    </plugins>
                  </build>
                </project>
                """.formatted(name, program.release,
                boms.stream().map(bom -> dependency(bom, fciVersion, "<type>pom</type><scope>import</scope>"))
                        .collect(Collectors.joining()),
                dependencies.stream().map(artifact -> dependency(artifact, fciVersion, exclusions(artifact)))
                        .collect(Collectors.joining()),
                program == Program.OWN_MESSAGES ? PROTOC : "");
    }

    /// A project with plain Netty excludes the default transport, as the manual says.
    private String exclusions(String artifact) {
        return artifact.equals("io.fci:fci-client") && dependencies.contains(PLAIN_NETTY)
                ? "<exclusions><exclusion><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></exclusion></exclusions>"
                : "";
    }

    private static String dependency(String artifact, String fciVersion, String more) {
        var parts = (artifact.startsWith("io.fci:") ? artifact + ":" + fciVersion : artifact).split(":");
        return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId>%s%s</dependency>\n".formatted(parts[0],
                parts[1], parts.length > 2 ? "<version>" + parts[2] + "</version>" : "", more);
    }
}
