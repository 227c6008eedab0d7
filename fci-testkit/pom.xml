<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.fci</groupId><artifactId>fci-parent</artifactId><version>${revision}</version></parent>
  <artifactId>fci-testkit</artifactId>
  <dependencies>
    <dependency><groupId>io.fci</groupId><artifactId>fci-client</artifactId></dependency>
    <dependency><groupId>io.fci</groupId><artifactId>fci-server</artifactId></dependency>
  </dependencies>
</project>
