<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.fci</groupId><artifactId>fci-parent</artifactId><version>${revision}</version></parent>
  <artifactId>fci-core</artifactId>
  <properties>
    <module.name>io.fci.core</module.name>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <!-- These tests never wait, so more JVMs would only repeat the warm-up. -->
    <test.moduleForks>1</test.moduleForks>
  </properties>
  <dependencies>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>io.fci</groupId><artifactId>fci-test-support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- The daemon's tests use the generators and the scenario language. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>mutate</id>
      <properties><mutate.tests>io.fci.core.ScenarioTest</mutate.tests></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <configuration>
              <targetClasses><param>io.fci.core.rules.*</param><param>io.fci.core.placement.*</param><param>io.fci.core.status.*</param><param>io.fci.core.explain.*</param><param>io.fci.core.reconcile.Reconcile*</param><param>io.fci.core.reconcile.Orders*</param></targetClasses>
              <targetTests><param>${mutate.tests}</param><param>io.fci.core.EveryRefusalTest</param><param>io.fci.core.reconcile.*</param><param>io.fci.core.placement.*</param><param>io.fci.core.rules.*</param></targetTests>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
