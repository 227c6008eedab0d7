<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.fci</groupId><artifactId>fci-parent</artifactId><version>${revision}</version></parent>
  <artifactId>fci-testkit</artifactId>
  <properties>
    <module.name>io.fci.testkit</module.name>
    <test.moduleForks>1</test.moduleForks>
  </properties>
  <dependencies>
    <dependency><groupId>io.fci</groupId><artifactId>fci-client</artifactId></dependency>
    <!-- The daemon's libraries stay off the user's class path. The few that the kit needs follow. -->
    <dependency>
      <groupId>io.fci</groupId><artifactId>fci-server</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.fci</groupId><artifactId>fci-core</artifactId></dependency>
    <dependency><groupId>io.fci</groupId><artifactId>fci-copy</artifactId></dependency>
    <dependency><groupId>io.fci</groupId><artifactId>fci-guard</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-services</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <!-- Only for the compiler: signatures of the daemon name Netty's SslContext. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId><scope>provided</scope></dependency>
    <!-- Only FciExtension needs JUnit, and users bring their own release. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik-engine</artifactId><scope>test</scope></dependency>
    <!-- For the tests of "fci apply" against the real rules. In fci-cli they would make that module wait for the daemon's build. -->
    <dependency>
      <groupId>io.fci</groupId><artifactId>fci-cli</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.fci</groupId><artifactId>fci-test-support</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
