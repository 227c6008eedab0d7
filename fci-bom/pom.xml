<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.fci</groupId><artifactId>fci-parent</artifactId><version>${revision}</version></parent>
  <artifactId>fci-bom</artifactId>
  <packaging>pom</packaging>
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.fci</groupId><artifactId>fci-proto</artifactId><version>${revision}</version></dependency>
      <dependency><groupId>io.fci</groupId><artifactId>fci-client</artifactId><version>${revision}</version></dependency>
      <dependency><groupId>io.fci</groupId><artifactId>fci-testkit</artifactId><version>${revision}</version></dependency>
      <!-- gRPC's jars work together only if they have one version. -->
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>
  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <!-- Only the entries above, not those of the parent. -->
        <configuration><pomElements><dependencyManagement>extended_interpolate</dependencyManagement></pomElements></configuration>
      </plugin>
    </plugins>
  </build>
</project>
