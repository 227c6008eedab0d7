<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.fci</groupId><artifactId>fci-parent</artifactId><version>${revision}</version></parent>
  <artifactId>fci-guard</artifactId>
  <properties>
    <module.name>io.fci.guard</module.name>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <!-- These tests run while the protobuf classes are compiled, for which all other modules wait. -->
    <test.moduleForks>2</test.moduleForks>
  </properties>
  <!-- Nothing at run time but the JDK: what keeps a node's lease must not depend on anybody's release. -->
  <dependencies>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest><mainClass>io.fci.guard.Guard</mainClass></manifest>
            <!-- Holds for the jar given to java -jar only; it is what keeps the start free of warnings. -->
            <manifestEntries><Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access></manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
